using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>
/// Compares byte arrays between Akka's actors over ActorUdp with UDP, over ActorUdp with TCP, and over DotNetty.
/// </summary>
internal static class RemoteBench
{
    private const int Parts = 6;

    /// <summary>What <c>bench remote</c> measures without options.</summary>
    public static BenchOptions Defaults { get; } = new()
    {
        Kind = BenchKind.Throughput,
        Main = Subject.AkkaUdp,
        Rivals = [Subject.AkkaTcp, Subject.Akka],
        PingSize = 100,

        // After that, .NET has compiled the serializers with optimizations.
        WarmUp = TimeSpan.FromSeconds(3),
    };

    /// <summary>How many runs there are, for progress.</summary>
    public static int RunsOf(BenchOptions options) => options.Runs * options.Subjects.Count() * Parts;

    /// <exception cref="CommandException">A transport failed.</exception>
    public static async Task<RemoteReport> RunAsync(BenchRun bench, BenchOptions options) => new()
    {
        Options = options,
        PingPong =
        [
            await bench.MeasureAsync(options with { Kind = BenchKind.PingPong, Clients = 1, UnderWay = 1_000 }),
            await bench.MeasureAsync(
                options with { Kind = BenchKind.PingPong, Clients = RemoteReceiver.MaximumClients, UnderWay = 50 }),
        ],
        OneWay = await bench.MeasureAsync(options with { Tells = true }).ConfigureAwait(false),
        Region = await bench.MeasureAsync(options with { Kind = BenchKind.Region, Tells = true }).ConfigureAwait(false),
        Questions = await bench.MeasureAsync(options with { Kind = BenchKind.Latency }).ConfigureAwait(false),
        BesideLarge = await bench.MeasureAsync(options with
        {
            Kind = BenchKind.Hol,
            Size = 10_000_000,
            Interval = TimeSpan.FromMilliseconds(10),
        }).ConfigureAwait(false),
    };
}
