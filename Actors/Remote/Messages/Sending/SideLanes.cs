using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Moves a shard or a caller with a large message to another lane, so that the others don't wait. Regions and callers have their
/// home in the first half of the ordinary lanes. The second half are the side lanes. Thread-safe.
/// </summary>
/// <remarks>
/// At each change, a barrier lets the new lane wait at the receiver until the old one has delivered its messages. The order
/// depends only on that. Times and queue sizes only choose a moment at which a home lane probably needn't wait.
/// </remarks>
internal sealed class SideLanes(LocalNode local, RemotePeer peer, PeerQueues next)
{
    /// <summary>The size from which a message is large, in bytes.</summary>
    public const int LargeMessage = 64 << 10;

    // For each side lane.
    private const int MaximumSequences = 1_024;

    // Sequences return when their side lane has been idle for so long. By then, the receiver has deserialized their messages.
    private const long QuietTime = 5 * MonotonicNanos.PerSecond;

    private readonly Lock _lock = new();
    private readonly Dictionary<Sequence, Side> _moved = [];
    private volatile bool _isUsed;
    private long _checkedAt;
    private long _largeMessages;

    /// <summary>Whether any sequence is on a side lane.</summary>
    public bool IsUsed => _isUsed;

    private int Count => local.Protocol.OrdinaryLanes / 2;

    private Side[] Sides =>
        field ??= [.. Enumerable.Range(LaneIds.FirstOrdinary + Count, Count).Select(lane => new Side(lane))];

    /// <summary>Whether also a small message of a sequence must be passed to <see cref="Send"/>.</summary>
    public bool Concern(Sequence sequence)
    {
        lock (_lock)
        {
            ReturnQuiet();
            return sequence.Name is null || _moved.ContainsKey(sequence);
        }
    }

    /// <summary>Queues a record on the lane that its sequence has from now on.</summary>
    /// <returns>Why it isn't sent; null if it is.</returns>
    public Rejection? Send(in OutboundWireRecord record, Sequence sequence, int home)
    {
        // Until the record is queued, no other thread may put a barrier before it.
        lock (_lock)
        {
            if (sequence.Name is null)
            {
                foreach (var lane in _isUsed ? Sides : [])
                    Return(lane, moved => moved.Region == sequence.Region);
                return next.Queue(peer, record, home);
            }
            var isLarge = record.Payload.Length >= LargeMessage;
            if (!_moved.TryGetValue(sequence, out var side))
            {
                if (!isLarge || Count == 0 || peer.Snapshot.Parameters.Epoch == 0)
                    return next.Queue(peer, record, home);
                side = MoveToSideLane(sequence, home);
            }
            if (isLarge)
                (side.LastLarge, side.WasIdle) = (++_largeMessages, false);
            return next.Queue(peer, record, side.Lane);
        }
    }

    private Side MoveToSideLane(Sequence sequence, int home)
    {
        // Shards would wait for this message. Callers seldom get a second one.
        var side = Sides.MinBy(side => (LoadOf(side), side.HasShards, side.LastLarge))!;

        // Otherwise, the sequences share the lane. The peer may still be deserializing what it has confirmed.
        if (side.Sequences.Count >= MaximumSequences)
            Return(side, _ => true);
        Order(first: home, then: side.Lane);
        side.Sequences.Add((sequence, home));
        side.HasShards |= sequence.Region is not null;
        _isUsed = true;
        return _moved[sequence] = side;
    }

    private void ReturnQuiet()
    {
        var now = local.Clock.Now.Value;
        if (now - _checkedAt < QuietTime)
            return;
        _checkedAt = now;
        foreach (var side in Sides)
        {
            var isIdle = LoadOf(side) == 0;
            if (isIdle && side.WasIdle)
                Return(side, _ => true);
            side.WasIdle = isIdle;
        }
    }

    private void Return(Side side, Func<Sequence, bool> includes)
    {
        foreach (var home in side.Sequences.Where(moved => includes(moved.Sequence)).Select(moved => moved.Home).Distinct())
            Order(first: side.Lane, then: home);
        side.Sequences.RemoveAll(moved => includes(moved.Sequence) && _moved.Remove(moved.Sequence));
        side.HasShards = side.Sequences.Exists(moved => moved.Sequence.Region is not null);
        _isUsed = _moved.Count > 0;
    }

    /// <summary>Lets the later messages of one lane wait for the earlier ones of another.</summary>
    private void Order(int first, int then)
    {
        var barrier = new OutboundWireRecord { Kind = WireRecordKind.Barrier, Checkpoint = new Checkpoint { Lane = first } };
        next.Queue(peer, barrier, first);
        next.Queue(peer, barrier, then);
    }

    /// <summary>Grows with what the peer hasn't confirmed. 0: no large message is among that.</summary>
    private long LoadOf(Side side) =>
        peer.OverflowQueue.CountOf(side.Lane) + ((peer.Snapshot.Link?.Connection.QueuedBytes(side.Lane) ?? 0) / LargeMessage);

    private sealed class Side(int lane)
    {
        public int Lane => lane;

        public List<(Sequence Sequence, int Home)> Sequences { get; } = [];

        public bool HasShards { get; set; }

        /// <summary>The number of its last large message, among those of all lanes.</summary>
        public long LastLarge { get; set; }

        /// <summary>Whether it was idle at the last check, and has got no large message since.</summary>
        public bool WasIdle { get; set; }
    }
}
