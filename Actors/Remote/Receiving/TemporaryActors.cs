using System.Text;
using ActorUdp.Messaging;

namespace ActorUdp.Remote;

/// <summary>
/// Finds the actors that receive the answers to <c>Ask</c>. Each has a path of its own and is used once, so that Akka's caches don't help. Remembers the
/// node of the last one, which parses most of the path only once. Owned by a lane.
/// </summary>
internal sealed class TemporaryActors(UdpRemoting remoting)
{
    // The path of all such actors of a node, with a slash at the end.
    private EnvelopePart _container = new([], isLasting: true);
    private ActorPath? _containerPath;
    private bool _isLocal;

    /// <param name="path">The path in a record. Must not change.</param>
    /// <returns>Null if it isn't the path of such an actor, or if the actor has stopped.</returns>
    public IInternalActorRef? Find(byte[] path)
    {
        var length = path.AsSpan().LastIndexOf((byte)'/') + 1;
        ReadOnlySpan<byte> container = path.AsSpan(0, length);
        if (!container.EndsWith(RemotingInternals.TemporaryInPath) || path.AsSpan(length).Contains((byte)'#')
            || !(container.SequenceEqual(_container.Bytes) || TryRemember(container)))
        {
            return null;
        }
        var name = Encoding.UTF8.GetString(path, length, path.Length - length);
        if (_isLocal)
            return remoting.Provider.TempContainer.GetChild([name]) is IInternalActorRef actor and not Nobody ? actor : null;
        return new UdpActorRef(remoting, remoting.DefaultAddress, _containerPath! / name)
        {
            Encoded = new EnvelopePart(path, isLasting: false) { Container = _container },
        };
    }

    private bool TryRemember(ReadOnlySpan<byte> container)
    {
        if (!ActorPath.TryParse(Encoding.UTF8.GetString(container), out var path) || path.Parent is not RootActorPath)
            return false;
        _container = new EnvelopePart(container.ToArray(), isLasting: true);
        _containerPath = path;
        _isLocal = remoting.Provider.HasAddress(path.Address);
        return true;
    }
}
