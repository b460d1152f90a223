namespace ActorUdp.Workbench.Heaps;

/// <summary>Random messages that the nodes of one process send.</summary>
/// <param name="Targets">The addresses of the recipients' nodes.</param>
/// <param name="Seed">Determines the messages.</param>
/// <param name="Bytes">Their size together.</param>
/// <param name="Largest">The size of the largest one.</param>
/// <param name="AwaitsAnswers">Whether each one waits for the answer to the last one. Otherwise, they are one burst.</param>
internal sealed record HeapTraffic(string[] Targets, int Seed, long Bytes, int Largest, bool AwaitsAnswers = false)
{
    /// <summary>Whether the messages pass through group routers.</summary>
    public bool UsesRouters { get; init; }
}

/// <summary>A message whose object is much larger than its bytes.</summary>
public sealed record Histogram(long[] Counts);

/// <summary>A message whose recipient is slow.</summary>
public sealed record Job(int Milliseconds);

/// <summary>The answer to each message.</summary>
public sealed record Receipt;
