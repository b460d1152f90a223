namespace ActorUdp.Cli.Demo;

/// <summary>What removes the node that the demo kills.</summary>
/// <param name="Title">The title of that step.</param>
/// <param name="Setting">The setting on which the length of the interruption depends.</param>
internal sealed record DemoCrash(string Title, string Setting)
{
    /// <summary>Windows resets the connections of a killed process, and a reset proves no crash.</summary>
    public static DemoCrash OfThisSystem { get; } = OperatingSystem.IsWindows()
        ? new(
            "Kill A. Fast failover can't act on Windows, so Akka removes A. With its default times, that would take nearly 50 s.",
            "akka.cluster.split-brain-resolver.stable-after = 2 s")
        : new(
            "Kill A (kill -9), with fast failover on. Without it, Akka would wait for nearly 50 s.",
            "actor-udp.fast-failover = on");
}
