namespace ActorUdp.Remote.Messages;

/// <summary>Creates references to actors of other nodes, and has what all of them share. Thread-safe.</summary>
internal sealed class RemoteRefs(LocalNode local, LaneChoice lanes)
{
    public LocalNode Local => local;

    public LaneChoice Lanes => lanes;

    public StartingRouters StartingRouters { get; } = new();

    public SerializerRule Serializers { get; } = new(
        local.System, () => local.Settings.ThreadSafeSerializers, serializer => MessageLimits.Apply(serializer, local));

    /// <summary>Akka passes each message for a reference to this object.</summary>
    public RemoteTransport Transport => field ??= ((IRemoteActorRefProvider)local.Provider).Transport;

    /// <summary>Null without a cluster. It is set before the first reference exists.</summary>
    public ISendFilter? Filter { get; set; }

    /// <summary>The actor with a known path at a node, for example its system guardian.</summary>
    public UdpActorRef ActorAt(Address address, params string[] path) =>
        new(this, Transport.LocalAddressForRemote(address), new RootActorPath(address) / path);
}
