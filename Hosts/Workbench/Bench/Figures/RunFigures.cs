using System.Diagnostics;
using ActorUdp.Workbench.Bench.Subjects;

namespace ActorUdp.Workbench.Bench.Figures;

/// <summary>The result of a run. One-way messages or pings are null if there were none.</summary>
internal sealed record RunFigures(Traffic? Traffic, PingResult? Pings, ProcessUse Sender, ProcessUse Receiver)
{
    /// <summary>The number of received messages, or of pings. At least 1.</summary>
    public double Messages => Math.Max(1, Traffic?.Received ?? Pings!.Sent);

    /// <summary>
    /// The bytes in datagrams of both directions for each message, without its payload: headers, envelopes, acknowledgements and
    /// retransmissions, but not the headers of UDP and IP. Null: unknown.
    /// </summary>
    public double? WireOverhead => Traffic is { } t && Sender.Wire + Receiver.Wire is { } wire
        ? (double)(wire - (t.Received * t.Size)) / Math.Max(t.Received, 1)
        : null;
}

/// <summary>The one-way messages of a run.</summary>
/// <param name="Sent">How many were sent.</param>
/// <param name="Received">How many arrived.</param>
/// <param name="StartedAt">
/// When the first message was sent, on the clock of <see cref="Stopwatch"/>. It is the same for all processes of a machine.
/// </param>
/// <param name="LastAt">When the last message arrived.</param>
/// <param name="Size">The size of a message in bytes.</param>
internal sealed record Traffic(long Sent, long Received, long StartedAt, long LastAt, int Size)
{
    /// <summary>Received messages per second.</summary>
    public double MessagesPerSecond => Received / Math.Max(Stopwatch.GetElapsedTime(StartedAt, LastAt).TotalSeconds, 1e-9);

    /// <summary>Received megabytes (10⁶) per second.</summary>
    public double MegabytesPerSecond => MessagesPerSecond * Size / 1e6;
}
