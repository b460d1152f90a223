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

    /// <summary>The nodes run in containers, and are killed 10 s after SIGTERM instead of 30 s. No setting says so.</summary>
    public static Circumstance Docker { get; } = new("docker", MayLose: true);

    /// <summary>The actors of the application, and those of the <see cref="Service"/>, work two thirds of the time.</summary>
    public static Circumstance Busy { get; } = OfService("busy");

    /// <summary>An entity in each shard always has four open requests.</summary>
    public static Circumstance OpenRequests { get; } = OfService("open-requests");

    /// <summary>A second front node also has callers.</summary>
    public static Circumstance TwoFronts { get; } = OfService("two-fronts");

    /// <summary>A node outside the cluster also has callers. The front node forwards their requests.</summary>
    public static Circumstance Gateway { get; } = OfService("gateway");

    /// <summary>Callers repeat a request after a timeout, twice at most.</summary>
    public static Circumstance Retries { get; } = OfService("retries");

    /// <summary>The front node sends to the service's singleton with <c>AtLeastOnceDelivery</c>.</summary>
    public static Circumstance Redelivery { get; } = OfService("redelivery");

    /// <summary>Each request to the service's singleton has 100 KB.</summary>
    public static Circumstance Documents { get; } = OfService("documents");

    /// <summary>A leaving node waits for backlogs.</summary>
    public static Circumstance Waiting { get; } = new("waiting", "actor-udp.lossless-hand-off = on");

    /// <summary>
    /// Settings that help some applications and hurt others. Each is off by default, and has a table of its own.
    /// </summary>
    public static Circumstance[] Choices { get; } =
    [
        new("failover", "actor-udp.fast-failover = on"),
        new("holding", "actor-udp.hold-messages = on"),
        Waiting,
    ];

    /// <summary>With these, ActorUdp must not be worse than Akka alone.</summary>
    public static Circumstance[] Ordinary { get; } =
    [
        Tcp, Secret, Mixed, Far, Lossy, Large, Shuffled, Docker,
        new("traces", "actor-udp.traces = on"),
        new("remember", "akka.cluster.sharding.remember-entities = on"),
        new("stored", "akka.cluster.sharding { state-store-mode = persistence, remember-entities-store = eventsourced }"),
        Busy, OpenRequests, TwoFronts, Gateway, Retries, Redelivery, Documents,
        new("small-buffers", "akka.cluster { singleton-proxy.buffer-size = 2, sharding.buffer-size = 20 }", MayLose: true),
        WithTimeout(1), WithTimeout(2), WithTimeout(30),
    ];

    public static Circumstance[] All { get; } = [.. Ordinary, .. Choices];

    /// <summary>Whether the cluster runs the <see cref="Service"/> beside the application.</summary>
    public bool NeedsService { get; private init; }

    /// <summary>How long all callers wait for an answer; null: as usual.</summary>
    public TimeSpan? Timeout { get; private init; }

    private static Circumstance OfService(string name) => new(name, MayLose: true) { NeedsService = true };

    private static Circumstance WithTimeout(int seconds) => new($"timeout-{seconds}") { Timeout = TimeSpan.FromSeconds(seconds) };
}
