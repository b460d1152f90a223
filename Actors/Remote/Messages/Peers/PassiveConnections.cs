using System.Collections.Immutable;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The connections that other systems have opened to Akka's own remoting. Akka answers over them, so those systems need no open
/// port. It isn't an actor, and therefore knows a connection before its first message arrives. Thread-safe.
/// </summary>
internal sealed class PassiveConnections : MinimalActorRef
{
    private readonly LocalNode _local;
    private readonly LifecycleEvents _events;

    // A restarted system connects before its last connection has ended.
    private ImmutableDictionary<Address, (int Count, bool HasTransport)> _open = [];

    public PassiveConnections(LocalNode local, LifecycleEvents events)
    {
        _local = local;
        _events = events;
        Path = local.Provider.RootPath / RemotingInternals.Guardian / "actor-udp-passive";
        if (local.Provider.RemoteSettings.UsePassiveConnections)
            events.OfTcp.Subscribe(this);
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider => _local.Provider;

    /// <summary>Whether a system is connected that may have no ActorUdp, and may be reached over its own connection.</summary>
    public bool Reaches(KnownPeer peer) => _open.TryGetValue(peer.Address, out var open) && !open.HasTransport;

    public bool IsOpen(Address system) => _open.ContainsKey(system);

    /// <summary>A system has answered that it has ActorUdp. It is dialed, or reached over its flow.</summary>
    public void OnTransportFound(Address system) => Change(system, open => (open.Count, true));

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (_events.IsOwn((AssociationEvent)message))
            return;
        if (message is AssociatedEvent { IsInbound: true } began)
            Change(began.RemoteAddress, open => (open.Count + 1, false));
        else if (message is DisassociatedEvent { IsInbound: true } ended)
            Change(ended.RemoteAddress, open => (open.Count - 1, open.HasTransport));
    }

    private void Change(Address system, Func<(int Count, bool HasTransport), (int Count, bool HasTransport)> change) =>
        ImmutableInterlocked.Update(
            ref _open,
            all => change(all.GetValueOrDefault(system)) is { Count: > 0 } next ? all.SetItem(system, next) : all.Remove(system));
}
