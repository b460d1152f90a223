using System.Text;
using ActorUdp.Messaging;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Finds the actors that receive the answers to <c>Ask</c>. Each has a path of its own and is used once, so that Akka's caches don't help. Remembers the
/// node of the last one, which parses most of the path only once. Owned by a lane.
/// </summary>
/// <param name="remoting">The remoting.</param>
/// <param name="askerAt">Returns the process of the callers at an address; null if it isn't known.</param>
internal sealed class TemporaryActors(DirectRemoting remoting, Func<Address, Asker?> askerAt)
{
    private TemporaryParent? _last;

    /// <summary>Whether this can be the name of such an actor. Akka reads paths with other names.</summary>
    public static bool IsName(ReadOnlySpan<byte> name)
    {
        foreach (var letter in name)
        {
            if (letter is >= 0x80 or (byte)'/' or (byte)'#')
                return false;
        }
        return true;
    }

    /// <param name="path">The path in a record.</param>
    /// <returns>Null if it isn't the path of such an actor, or if the actor has stopped.</returns>
    public IInternalActorRef? Find(ReadOnlySpan<byte> path)
    {
        var name = path[(path.LastIndexOf((byte)'/') + 1)..];
        return IsName(name) ? ParentOf(path)?.Find(Encoding.ASCII.GetString(name)) : null;
    }

    /// <returns>Null if it isn't the path of such an actor.</returns>
    public TemporaryParent? ParentOf(ReadOnlySpan<byte> path)
    {
        var container = path[..(path.LastIndexOf((byte)'/') + 1)];
        if (!container.EndsWith(RemotingInternals.TemporaryInPath))
            return null;
        if (_last is not null && container.SequenceEqual(_last.Encoded.Bytes))
            return _last;
        return ActorPath.TryParse(Encoding.UTF8.GetString(container), out var parsed) && parsed.Parent is RootActorPath
            ? _last = new TemporaryParent(remoting, parsed, new(container.ToArray(), PartKind.Container), askerAt(parsed.Address))
            : null;
    }
}

/// <summary>The parent of a node's temporary actors. Owned by a lane.</summary>
/// <param name="remoting">The remoting.</param>
/// <param name="path">Its path.</param>
/// <param name="encoded">The same with a slash at the end.</param>
/// <param name="asker">Its process; null if it isn't known.</param>
internal sealed class TemporaryParent(DirectRemoting remoting, ActorPath path, EnvelopePart encoded, Asker? asker)
{
    private readonly IInternalActorRef? _local = remoting.Provider.HasAddress(path.Address) ? remoting.Provider.TempContainer : null;
    private readonly string[] _name = [""];

    public ActorPath Path => path;

    public EnvelopePart Encoded => encoded;

    /// <summary>The process of a caller whose question arrives now.</summary>
    public Asker Asker => asker ?? new(0, remoting.Core.Clock.Now.Value);

    /// <summary>The process that has sent the path, if it claims the address in it.</summary>
    public Claimant? Claimant { get; } = InboundPeer.Delivering?.Claimant is { } from && from.Claims(path.Address) ? from : null;

    public Address LocalAddress { get; } = remoting.DefaultAddress;

    /// <summary>Its node; null if nothing was sent to it yet.</summary>
    public WeakReference<RemotePeer>? Peer =>
        RemotePeer.Of(field) is null ? field = remoting.Peers.Find(path.Address)?.Handle : field;

    /// <returns>Null if the actor has stopped.</returns>
    public IInternalActorRef? Find(string name)
    {
        if (_local is null)
            return new UdpActorRef(remoting, this, name);
        _name[0] = name;
        return _local.GetChild(_name) is IInternalActorRef actor and not Nobody ? actor : null;
    }
}
