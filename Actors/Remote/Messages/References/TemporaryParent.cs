using ActorUdp.Messaging;

namespace ActorUdp.Remote.Messages;

/// <summary>The parent of a node's temporary actors. Owned by a lane.</summary>
/// <param name="refs">What references share.</param>
/// <param name="path">Its path.</param>
/// <param name="encoded">The same with a slash at the end.</param>
/// <param name="asker">Its process; null if it isn't known.</param>
internal sealed class TemporaryParent(RemoteRefs refs, ActorPath path, EnvelopePart encoded, Asker? asker)
{
    private readonly IInternalActorRef? _local =
        refs.Local.Provider.HasAddress(path.Address) ? refs.Local.Provider.TempContainer : null;

    private readonly string[] _name = [""];

    public ActorPath Path => path;

    public EnvelopePart Encoded => encoded;

    /// <summary>The process of a caller whose question arrives now.</summary>
    public Asker Asker => asker ?? new(0, refs.Local.Clock.Now.Value);

    /// <summary>The process that has sent the path, if the address in it is its own.</summary>
    public PeerProcess? Process { get; } = PeerProcess.Sending(path.Address);

    public Address LocalAddress { get; } = refs.Local.DefaultAddress;

    /// <summary>The <see cref="UdpActorRef.CachedPeer"/> of its last child. Any thread.</summary>
    public object? CachedPeer { get; set; }

    /// <returns>Null if the actor has stopped.</returns>
    public IInternalActorRef? Find(string name)
    {
        if (_local is null)
            return new UdpActorRef(refs, this, name);
        _name[0] = name;
        return _local.GetChild(_name) is IInternalActorRef actor and not Nobody ? actor : null;
    }
}
