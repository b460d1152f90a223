namespace ActorUdp.Judge.Runs;

/// <summary>Something that differs from the usual cluster. Akka alone ignores the settings of ActorUdp.</summary>
/// <param name="Name">Its name in a cell.</param>
/// <param name="Settings">HOCON for all nodes.</param>
/// <param name="MayLose">Whether an orderly event may lose more because of it.</param>
internal sealed record Circumstance(string Name, string Settings = "", bool MayLose = false)
{
    public static Circumstance Tcp { get; } = new("tcp", "actor-udp.path = tcp");

    public static Circumstance Secret { get; } = new("secret");

    /// <summary>The second worker runs Akka alone.</summary>
    public static Circumstance Mixed { get; } = new("mixed", MayLose: true);

    /// <summary>A round trip takes 160 ms instead of 1 ms.</summary>
    public static Circumstance Far { get; } = new("far", MayLose: true);

    /// <summary>Links lose 1 % of their packets.</summary>
    public static Circumstance Lossy { get; } = new("lossy");

    /// <summary>There are four workers instead of two.</summary>
    public static Circumstance Large { get; } = new("large");

    /// <summary>The seed draws which actor handles the next message.</summary>
    public static Circumstance Shuffled { get; } = new("shuffled");

    /// <summary>A node is killed 10 s after SIGTERM, instead of 30 s.</summary>
    public static Circumstance Docker { get; } = new("docker", "actor-udp.grace-period = 10 s", MayLose: true);

    public static Circumstance[] All { get; } =
    [
        Tcp, Secret, Mixed, Far, Lossy, Large, Shuffled, Docker,
        new("failover", "actor-udp.fast-failover = on"),
        new("traces", "actor-udp.traces = on"),
        new("remember", "akka.cluster.sharding.remember-entities = on"),
        new("stored", "akka.cluster.sharding { state-store-mode = persistence, remember-entities-store = eventsourced }"),
    ];
}
