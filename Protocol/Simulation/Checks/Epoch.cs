using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Checks;

/// <summary>
/// The messages of one sender that belong together: they are all for the same connection to one incarnation of the peer, or for
/// none. An epoch ends when the sender drops its unacknowledged messages.
/// </summary>
internal sealed class Epoch
{
    public Epoch(long[] start, in OutboundStats stats)
    {
        Start = start;
        Next = (long[])start.Clone();
        AcknowledgedBefore = stats.MessagesAcknowledged;
    }

    /// <summary>Number of the first message of each lane.</summary>
    public long[] Start { get; }

    /// <summary>Number after the last message of each lane. Null until the epoch ends.</summary>
    public long[]? End { get; private set; }

    /// <summary>Number of the next message to deliver on each lane.</summary>
    public long[] Next { get; }

    /// <summary>The incarnation that receives the messages. Null while the sender is not connected.</summary>
    public SimulatedNode? Receiver { get; private set; }

    /// <summary>The connection ID that the receiver chose.</summary>
    public ulong RemoteConnectionId { get; private set; }

    public long Delivered { get; set; }

    public long Acknowledged { get; private set; }

    /// <summary>Messages that were accepted but not acknowledged. The sender has to report them.</summary>
    public long Dropped { get; private set; }

    private long AcknowledgedBefore { get; }

    public void Connect(SimulatedNode receiver, ulong remoteConnectionId)
    {
        Receiver = receiver;
        RemoteConnectionId = remoteConnectionId;
    }

    public void Finish(long[] end, in OutboundStats stats)
    {
        End = [.. end];
        Count(end, stats);
    }

    /// <summary>Updates <see cref="Acknowledged"/> and <see cref="Dropped"/>.</summary>
    public void Count(long[] end, in OutboundStats stats)
    {
        Acknowledged = stats.MessagesAcknowledged - AcknowledgedBefore;
        long accepted = 0;
        for (var i = 0; i < end.Length; i++)
            accepted += end[i] - Start[i];
        Dropped = accepted - Acknowledged;
    }
}
