namespace ActorUdp.TestKit.Comparisons;

/// <summary>
/// One fault with one column and one seed. It doesn't keep the network in memory. Times are seconds since the fault.
/// </summary>
internal sealed record RunResult(ComparedFault Fault, ComparisonColumn Column, int Seed)
{
    public required string[] Victims { get; init; }

    /// <summary>Only the outcomes that the fault has.</summary>
    public required Dictionary<ComparedOutcome, double> Figures { get; init; }

    public required double Duration { get; init; }

    public required (double At, string Text)[] Events { get; init; }

    public required EndedRequest[] Requests { get; init; }

    /// <summary>What a reader of the figures must know about this run.</summary>
    public required string[] Notes { get; init; }

    public required string[] Warnings { get; init; }
}

/// <param name="Name">What it has asked for.</param>
/// <param name="SentAt">Seconds since the fault.</param>
/// <param name="Wait">Seconds until its end.</param>
/// <param name="Failure">Null if it was answered.</param>
internal sealed record EndedRequest(string Name, double SentAt, double Wait, string? Failure);
