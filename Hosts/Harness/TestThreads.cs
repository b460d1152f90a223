namespace ActorUdp.Harness;

/// <summary>The variable <c>ACTORUDP_THREADS</c> sets <c>actor-udp.threads</c> for the nodes of specs, parity and soak.</summary>
public static class TestThreads
{
    /// <summary>That setting as HOCON; empty without the variable.</summary>
    public static string Settings { get; } =
        Environment.GetEnvironmentVariable("ACTORUDP_THREADS") is [_, ..] count ? $"actor-udp.threads = {count}" : "";
}
