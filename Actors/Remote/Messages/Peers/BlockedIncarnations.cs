using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The quarantined incarnations of nodes. A new entry replaces the oldest one when there are too many. Thread-safe.
/// </summary>
internal sealed class BlockedIncarnations
{
    private const int Maximum = 10_000;

    private readonly Lock _lock = new();
    private readonly HashSet<(PeerAddress Peer, AkkaUid Uid)> _entries = [];
    private readonly Queue<(PeerAddress Peer, AkkaUid Uid)> _byAge = new();
    private volatile bool _isEmpty = true;

    /// <returns>False if the incarnation was already blocked.</returns>
    public bool Add(PeerAddress peer, AkkaUid uid)
    {
        lock (_lock)
        {
            if (!_entries.Add((peer, uid)))
                return false;
            _isEmpty = false;
            _byAge.Enqueue((peer, uid));
            if (_byAge.Count > Maximum)
                _entries.Remove(_byAge.Dequeue());
            return true;
        }
    }

    /// <summary>Whether any incarnation at an address is blocked.</summary>
    public bool Contains(PeerAddress peer)
    {
        lock (_lock)
            return _byAge.Any(entry => entry.Peer == peer);
    }

    public bool Contains(PeerAddress peer, AkkaUid uid)
    {
        if (_isEmpty)
            return false;
        lock (_lock)
            return _entries.Contains((peer, uid));
    }
}
