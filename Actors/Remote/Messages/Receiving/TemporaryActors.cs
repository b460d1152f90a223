using System.Text;
using ActorUdp.Messaging;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Finds the actors that receive the answers to <c>Ask</c>. Each has a path of its own and is used once, so that Akka's caches
/// don't help. Remembers the node of the last one, which parses most of the path only once. Owned by a lane.
/// </summary>
/// <param name="refs">What references share.</param>
/// <param name="askerAt">Returns the process of the callers at an address; null if it isn't known.</param>
internal sealed class TemporaryActors(RemoteRefs refs, Func<Address, Asker?> askerAt)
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
            ? _last = new TemporaryParent(refs, parsed, new(container.ToArray(), PartKind.Container), askerAt(parsed.Address))
            : null;
    }
}
