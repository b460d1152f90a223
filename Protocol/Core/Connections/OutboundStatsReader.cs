using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>Collects the statistics of a connection. Any thread: each value is one aligned 64-bit word.</summary>
internal static class OutboundStatsReader
{
    public static OutboundStats Read(OutboundState state, SendSession? session, SendLanes lanes, OutboundCounters counters)
    {
        long ordinary = 0, accepted = 0, acknowledged = 0, retransmitted = 0;
        for (var i = 0; i < lanes.Count; i++)
        {
            var log = lanes[i].Log;
            if (i >= LaneIds.FirstOrdinary)
                ordinary += log.QueuedBytes;
            accepted += log.AcceptedMessages;
            acknowledged += log.AcknowledgedMessages;
            retransmitted += lanes[i].BytesRetransmitted;
        }
        var loss = session?.Loss;
        return new OutboundStats
        {
            State = state,
            Rtt = session is { Rtt.HasSample: true } ? Span(session.Rtt.Smoothed) : TimeSpan.Zero,
            MinimumRtt = session is { Rtt.HasSample: true } ? Span(session.Rtt.Minimum) : TimeSpan.Zero,
            PathDatagramSize = session?.Mtu.Size ?? 0,
            CongestionWindow = session?.CongestionWindow ?? 0,
            BytesInFlight = loss?.BytesInFlight ?? 0,
            ControlQueuedBytes = lanes[LaneIds.Control].Log.QueuedBytes,
            OrdinaryQueuedBytes = ordinary,
            BulkQueuedBytes = lanes[LaneIds.Bulk].Log.QueuedBytes,
            PacketsSent = Volatile.Read(ref counters.PacketsSent),
            BytesSent = Volatile.Read(ref counters.BytesSent),
            PacketsLost = Volatile.Read(ref counters.PacketsLost) + (loss?.PacketsLost ?? 0),
            PacketsSpuriouslyLost = Volatile.Read(ref counters.PacketsSpuriouslyLost) + (loss?.PacketsSpuriouslyLost ?? 0),
            BytesRetransmitted = retransmitted,
            PathProbes = Volatile.Read(ref counters.PathProbes) + (session?.Mtu.Probes ?? 0),
            ProbeTimeouts = Volatile.Read(ref counters.ProbeTimeouts) + (loss?.ProbeTimeouts ?? 0),
            MessagesAccepted = accepted,
            MessagesAcknowledged = acknowledged,
            MessagesUndelivered = Volatile.Read(ref counters.Undelivered),
            UnreliableSent = lanes.Unreliable.Sent,
        };
    }

    private static TimeSpan Span(long nanos) => new(nanos / 100);
}
