namespace ActorUdp.Remote.Messages;

/// <summary>
/// Lets one thread at a time serialize for another node, and one deserialize, as in Akka.Remote. It only concerns the messages
/// that the <see cref="SerializerRule"/> names. All peers and connections with the node's host and port share it. Thread-safe.
/// </summary>
/// <remarks>
/// Messages wait in the <see cref="Mailbox"/> and lanes in <see cref="Lanes"/>, without a thread. The locks are for the rare work
/// beside those: messages that are serialized again for another process, or only measured.
/// </remarks>
internal sealed class SerializerTurn
{
    private readonly Lock _writing = new();
    private KnownPeer? _postponed;

    public PeerMailbox Mailbox { get; } = new();

    public ReadingLanes Lanes { get; } = new();

    /// <summary>Taken while a message is deserialized.</summary>
    public Lock Reading { get; } = new();

    /// <summary>Waits until no other thread serializes. <see cref="EndWriting"/> must follow.</summary>
    public void BeginWriting() => _writing.Enter();

    /// <summary>Like <see cref="BeginWriting"/>, but it fails instead of waiting.</summary>
    public bool TryBeginWriting() => _writing.TryEnter();

    public void EndWriting()
    {
        _writing.Exit();
        Interlocked.Exchange(ref _postponed, null)?.Wake();
    }

    /// <summary>Whether another thread serializes. If so, the peer's sender gets a turn when that has ended.</summary>
    public bool Postpones(KnownPeer peer)
    {
        Interlocked.Exchange(ref _postponed, peer);
        if (!_writing.TryEnter())
            return true;
        _postponed = null;
        _writing.Exit();
        return false;
    }
}

/// <summary>The lane that may deserialize a node's messages, and those that wait for that. Thread-safe.</summary>
/// <remarks>A lane is represented by the action that schedules it.</remarks>
internal sealed class ReadingLanes
{
    private readonly Lock _lock = new();
    private readonly List<Action> _waiting = [];
    private volatile Action? _owner;
    private volatile bool _isWanted;

    /// <summary>Whether a lane waits.</summary>
    public bool IsWanted => _isWanted;

    public bool IsOwner(Action lane) => ReferenceEquals(_owner, lane);

    /// <summary>Gives a lane the turn. Otherwise, the lane is scheduled when it has got it.</summary>
    /// <param name="lane">The lane.</param>
    /// <param name="isUrgent">Whether it comes before the others that wait.</param>
    public bool TryEnter(Action lane, bool isUrgent)
    {
        lock (_lock)
        {
            _owner ??= lane;
            if (IsOwner(lane))
                return true;
            if (!_waiting.Contains(lane))
                _waiting.Insert(isUrgent ? 0 : _waiting.Count, lane);
            _isWanted = true;
            return false;
        }
    }

    /// <summary>Passes the turn to the next lane.</summary>
    public void Exit()
    {
        Action? next;
        lock (_lock)
        {
            next = _waiting.FirstOrDefault();
            if (next is not null)
                _waiting.RemoveAt(0);
            _owner = next;
            _isWanted = _waiting.Count > 0;
        }
        next?.Invoke();
    }
}

/// <summary>The <see cref="SerializerTurn"/> of each node, for as long as something uses it. Thread-safe.</summary>
internal sealed class SerializerTurns
{
    private const int SmallestCleanUp = 1_024;

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerAddress, WeakReference<SerializerTurn>> _turns = [];

    // The number of entries at which the unused ones are removed.
    private int _cleanUpAt = SmallestCleanUp;

    public SerializerTurn Of(PeerAddress node)
    {
        lock (_lock)
        {
            if (_turns.TryGetValue(node, out var known) && known.TryGetTarget(out var turn))
                return turn;
            if (_turns.Count >= _cleanUpAt)
                RemoveUnused();
            turn = new();
            _turns[node] = new(turn);
            return turn;
        }
    }

    public List<SerializerTurn> All()
    {
        List<SerializerTurn> all = [];
        lock (_lock)
        {
            foreach (var known in _turns.Values)
            {
                if (known.TryGetTarget(out var turn))
                    all.Add(turn);
            }
        }
        return all;
    }

    private void RemoveUnused()
    {
        foreach (var (node, known) in _turns)
        {
            if (!known.TryGetTarget(out _))
                _turns.Remove(node);
        }
        _cleanUpAt = Math.Max(SmallestCleanUp, 2 * _turns.Count);
    }
}
