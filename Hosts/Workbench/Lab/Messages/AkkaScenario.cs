using ActorUdp.Workbench.Bench.Remote;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary>A path, and the traffic on it. The properties are keys of <c>--json</c>.</summary>
/// <param name="Path">The path. With a policer, it has no other rate limit.</param>
internal sealed record AkkaScenario(LabPath Path)
{
    /// <summary>The size of a large message in bytes.</summary>
    public const int LargeSize = 100_000;

    public const int AsksPerSecond = 500;

    public const int MaximumSenders = 8;

    public const string Requests = "requests", Answers = "answers";

    private const int MinimumWindow = 20;

    // As much as a send queue of ActorUdp holds by default.
    private const int MaximumWindow = 160;

    /// <summary>Polices the direction to the receiver. Null: there is none.</summary>
    public Policer? Policer { get; init; }

    /// <summary>The number of nodes that send large messages. The first one also asks.</summary>
    public int Senders { get; init; } = 1;

    /// <summary>Whether there are no large messages.</summary>
    public bool OnlyAsks { get; init; }

    /// <summary>
    /// Whether one sharded entity has large <see cref="Requests"/> or <see cref="Answers"/>, while those of other shards are
    /// asked. Null: the actors aren't sharded.
    /// </summary>
    public string? Sharded { get; init; }

    /// <summary>The size of this scenario's large messages in bytes.</summary>
    internal int Size => Sharded is null ? LargeSize : Transfer.Size;

    /// <summary>The number of competing TCP flows.</summary>
    public int Flows { get; init; }

    /// <summary>Whether the flows start with the messages. Otherwise, they start before the nodes connect.</summary>
    public bool FlowsStartLate { get; init; }

    /// <summary>The time from the end of the flows to a second measurement. Null: there is none.</summary>
    public double? AfterFlowsSeconds { get; init; }

    /// <summary>The receive buffer of ActorUdp's sockets. Null: as configured.</summary>
    public long? ReceiveBufferBytes { get; init; }

    /// <summary>The rate of the policer or the link, with headers. Null: there is no limit.</summary>
    public long? BytesPerSecond => Policer?.BytesPerSecond ?? (Path.BitsPerSecond > 0 ? Path.BitsPerSecond / 8 : null);

    /// <summary>
    /// How many large messages of a sender may be on their way: several times what the path and its queue hold, so that only the
    /// transport limits the rate.
    /// </summary>
    public int Window => BytesPerSecond is { } rate
        ? (int)Math.Clamp(4 * ((rate * Path.RttMs / 1_000) + Path.QueueBytes) / LargeSize, MinimumWindow, MaximumWindow)
        : MaximumWindow;

    public override string ToString() => string.Join(", ", ((string?[])
    [
        $"RTT {Path.RttMs} ms",
        Path.LossPercent > 0 ? $"loss {Path.LossPercent} %" : null,
        Path.BitsPerSecond > 0 ? $"{Path.BitsPerSecond / 1e6} Mbit/s, queue {Path.QueueBytes / 1e3:0.#} kB" : null,
        Policer?.ToString(),
        Flows > 0 ? $"{Flows} TCP {(Flows == 1 ? "flow" : "flows")}" : null,
        Senders > 1 ? $"{Senders} senders" : null,
        ReceiveBufferBytes is { } buffer ? $"receive buffers {buffer / 1024} KiB" : null,
        Sharded is null ? null : $"sharded, large {Sharded}",
        OnlyAsks ? "only Ask" : null,
    ]).OfType<string>());
}
