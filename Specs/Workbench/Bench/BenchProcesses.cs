using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>
/// The specs of benches share their processes, because starting them and compiling their code takes most of the time.
/// </summary>
[CollectionDefinition(Collection)]
public sealed class BenchProcesses : IAsyncLifetime, ICollectionFixture<BenchProcesses>
{
    public const string Collection = "bench processes";

    /// <summary>
    /// A tiny run between Akka's actors. With the usual window, delivering the rest would take much longer than the run.
    /// </summary>
    internal static BenchOptions TinyRemote { get; } = RemoteBench.Defaults with
    {
        Runs = 1,
        Time = TimeSpan.FromMilliseconds(100),
        WarmUp = TimeSpan.FromMilliseconds(50),
        Window = 256,

        // Otherwise, it takes seconds to form a cluster and to leave it.
        Settings = """
            akka.cluster { periodic-tasks-initial-delay = 100 ms, gossip-interval = 100 ms, leader-actions-interval = 100 ms }
            akka.cluster { sharding.retry-interval = 200 ms, singleton.hand-over-retry-interval = 100 ms }
            """,
    };

    internal BenchRun Run { get; } = new(SilentProgress.Instance, CancellationToken.None)
    {
        KeepsProcesses = true,

        // Only transports that no spec compares with each other may have the same key.
        KeyOf = options => options.Main switch
        {
            Subject.AkkaUdp => Subject.ActorUdp,
            Subject.AkkaTcp => Subject.Plain,
            Subject.TcpTls => Subject.Tcp,
            Subject.Raw => Subject.Akka,
            _ => options.Main,
        },
    };

    /// <summary>
    /// Returns the part with fewer requests for each client, for the same reason as in <see cref="TinyRemote"/>.
    /// </summary>
    internal static RecordPart Tiny(RecordPart part) =>
        part with { Options = options => part.Options(options) with { UnderWay = 3 } };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Run.DisposeAsync().AsTask();
}
