using ActorUdp.Protocol;

namespace ActorUdp.Messaging;

/// <summary>
/// An outbound connection and the numbers assigned on its lanes. A message that uses numbers is valid only for the epoch in
/// which they were assigned, and is never sent on another connection. Thread-safe.
/// </summary>
/// <param name="connection">The connection.</param>
/// <param name="lanes">The number of reliable lanes.</param>
/// <param name="budget">That of the node.</param>
internal sealed class NumberedConnection(OutboundConnection connection, int lanes, NumberBudget budget)
{
    private readonly LaneNumbers?[] _byLane = new LaneNumbers?[lanes];

    public OutboundConnection Connection => connection;

    public IEnumerable<NumberTable> Tables =>
        _byLane.OfType<LaneNumbers>().SelectMany(lane => (NumberTable[])[lane.Headings, lane.Senders]);

    /// <summary>The numbers of a lane; null if the connection isn't established.</summary>
    public LaneNumbers? NumbersOf(int lane)
    {
        var epoch = connection.Epoch;
        if (epoch == 0)
            return null;
        var known = Volatile.Read(ref _byLane[lane]);
        return known?.Epoch == epoch ? known : Renew(lane);
    }

    /// <summary>The numbers of a lane on the last connection that used any.</summary>
    public LaneNumbers? LastOf(int lane) => Volatile.Read(ref _byLane[lane]);

    private LaneNumbers? Renew(int lane)
    {
        lock (_byLane)
        {
            // Read the epoch under the lock. Epochs never repeat, so a slow thread can't replace the numbers of a later epoch.
            var epoch = connection.Epoch;
            var known = _byLane[lane];
            if (epoch != 0 && known?.Epoch != epoch)
                Volatile.Write(ref _byLane[lane], known = new LaneNumbers(connection.QueueOf(lane), epoch, budget, lane));
            return epoch == 0 ? null : known;
        }
    }
}

/// <summary>The numbers of one lane of one connection.</summary>
internal sealed class LaneNumbers(ByteLog queue, ulong epoch, NumberBudget budget, int lane)
{
    public ulong Epoch => epoch;

    /// <summary>A message with the numbers of paths needs the value that this had before they were read.</summary>
    public long Revision => queue.Revision;

    public NumberTable Headings { get; } = new(queue, epoch, budget, lane);

    public NumberTable Senders { get; } = new(queue, epoch, budget, lane);
}
