using System.Collections.Concurrent;
using ActorUdp.Protocol;

namespace ActorUdp.Diagnostics;

/// <summary>What <see cref="TransportMetrics"/> reads of a transport that has an address. Thread-safe.</summary>
internal sealed class MeteredNode
{
    public required string Name { get; init; }

    public required string Address { get; init; }

    public required TransportCounters Counters { get; init; }

    /// <summary>Runs the application's listeners for measurements.</summary>
    public required EventQueue Events { get; init; }

    public required CallbackLog Callbacks { get; init; }

    /// <summary>The connections that the node has dialed, and what carries each: "udp", "tcp" or "unix".</summary>
    public required Func<IEnumerable<(OutboundStats Stats, string Transport)>> Peers { get; init; }

    /// <summary>The transport's threads, and for how many nanoseconds each has had work.</summary>
    public required Func<IEnumerable<(string Name, long Time)>> BusyThreads { get; init; }

    public required Func<long> InboundConnections { get; init; }

    /// <summary>The size of the messages that wait outside the send queues.</summary>
    public required Func<long> WaitingBytes { get; init; }

    public required Func<long> UnserializedMessages { get; init; }

    public required Func<long> HeldMessages { get; init; }

    public required Func<long> BusyPeers { get; init; }

    public required Func<MessageReport?> Statistics { get; init; }

    public required Func<Problem[]> Problems { get; init; }

    public required SecurityFigures Security { get; init; }

    public required string SystemName { get; init; }

    /// <summary>The addresses of the cluster's members.</summary>
    public required Func<IEnumerable<string>> Members { get; init; }

    public ProblemSeries ProblemSeries { get; } = new();

    public LabelValues CrashedMembers { get; } = new(maximum: 100);

    public LabelValues ShardTypes { get; } = new(maximum: 50);

    /// <summary>Each with its type.</summary>
    public LabelValues Shards { get; } = new(maximum: 100);

    /// <summary>The nanoseconds of all stalls that have ended.</summary>
    public ConcurrentDictionary<StallCause, long> Stalled { get; } = new();
}
