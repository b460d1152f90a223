using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>
/// Compares byte arrays between Akka's actors over ActorUdp with UDP, over ActorUdp with TCP, and over DotNetty.
/// </summary>
internal static class RemoteBench
{
    /// <summary>The setting that gives loopback the datagrams of a real network.</summary>
    public const string Ethernet = "actor-udp.maximum-datagram-size = 1472 B\n";

    private const int RateParts = 4, LatencyParts = 2;

    /// <summary>What <c>bench remote</c> measures without options.</summary>
    public static BenchOptions Defaults { get; } = new()
    {
        Kind = BenchKind.Throughput,
        Main = Subject.AkkaUdp,
        Rivals = [Subject.AkkaTcp, Subject.Akka],
        PingSize = 100,

        // The speed of a machine changes within seconds.
        Runs = 50,
        Time = TimeSpan.FromSeconds(0.2),

        // After that, .NET has compiled the serializers with optimizations.
        WarmUp = TimeSpan.FromSeconds(3),
    };

    /// <summary>The runs for latencies. A percentile needs many messages in each run.</summary>
    public static (int Runs, TimeSpan Time) LongRuns { get; } = (5, TimeSpan.FromSeconds(2));

    /// <summary>How many runs there are, for progress.</summary>
    public static int RunsOf(BenchOptions options, BenchOptions latencies) =>
        options.Subjects.Count() * ((RateParts * options.Runs) + (LatencyParts * latencies.Runs));

    /// <param name="bench">Has the processes.</param>
    /// <param name="options">The options for rates.</param>
    /// <param name="latencies">Those for round trips.</param>
    /// <exception cref="CommandException">A transport failed.</exception>
    public static async Task<RemoteReport> RunAsync(BenchRun bench, BenchOptions options, BenchOptions latencies) => new()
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
        Questions = await bench.MeasureAsync(latencies with { Kind = BenchKind.Latency }).ConfigureAwait(false),
        BesideLarge = await bench.MeasureAsync(latencies with
        {
            Kind = BenchKind.Hol,
            Size = 10_000_000,
            Interval = TimeSpan.FromMilliseconds(10),
        }).ConfigureAwait(false),
    };
}
