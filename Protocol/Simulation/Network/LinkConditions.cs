namespace ActorUdp.Simulation.Network;

/// <summary>Properties of one direction of a link. Probabilities are 0 to 1, sizes are in bytes. Immutable.</summary>
public sealed record LinkConditions
{
    /// <summary>A link with a latency of 0.1 ms and no other effect.</summary>
    public static LinkConditions Perfect { get; } = new();

    /// <summary>A link that drops every datagram.</summary>
    public static LinkConditions Cut { get; } = new() { IsCut = true };

    /// <summary>One-way delay of every datagram.</summary>
    public TimeSpan Latency { get; init; } = TimeSpan.FromMilliseconds(0.1);

    /// <summary>The largest random addition to the latency. It is distributed uniformly.</summary>
    public TimeSpan Jitter { get; init; }

    /// <summary>Whether jitter keeps datagrams in order. <see cref="Reordering"/> applies in any case.</summary>
    public bool KeepsOrder { get; init; }

    /// <summary>Selects the datagrams that are lost.</summary>
    public LossModel Loss { get; init; } = LossModel.None;

    /// <summary>Probability that a datagram is duplicated.</summary>
    public double Duplication { get; init; }

    /// <summary>Probability that a datagram is delayed by <see cref="ReorderDelay"/>.</summary>
    public double Reordering { get; init; }

    /// <summary>Additional delay of reordered datagrams.</summary>
    public TimeSpan ReorderDelay { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>Probability that one bit of a datagram is flipped.</summary>
    public double Corruption { get; init; }

    /// <summary>Probability that a datagram is truncated.</summary>
    public double Truncation { get; init; }

    /// <summary>Probability that random bytes are appended to a datagram.</summary>
    public double Extension { get; init; }

    /// <summary>The largest datagram that the link carries. Larger ones are dropped without notice.</summary>
    public int Mtu { get; init; } = int.MaxValue;

    /// <summary>Bytes per second. 0 means unlimited.</summary>
    public long Bandwidth { get; init; }

    /// <summary>Capacity of the queue before the bottleneck. Not used if <see cref="Bandwidth"/> is 0.</summary>
    public long Queue { get; init; } = 128 << 10;

    /// <summary>Header bytes of lower layers that the bottleneck counts for each datagram.</summary>
    public int Overhead { get; init; }

    /// <summary>Whether every datagram is dropped.</summary>
    public bool IsCut { get; init; }

    /// <summary>A policer in front of the queue. What it drops counts as overflowed. Null: there is none.</summary>
    internal Policer? Policer { get; init; }
}
