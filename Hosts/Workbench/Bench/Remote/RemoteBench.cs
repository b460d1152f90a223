using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>
/// Compares byte arrays between Akka's actors over ActorUdp with UDP, over ActorUdp with TCP, and over DotNetty.
/// </summary>
internal static class RemoteBench
{
    /// <summary>The clients of a ping-pong, and how many messages of each wait for an answer.</summary>
    private static readonly (int Clients, int UnderWay)[] _pingPongs = [(1, 1_000), (RemoteReceiver.MaximumClients, 50)];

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
    public static int RunsOf(BenchOptions options) => options.Runs * options.Subjects.Count() * (_pingPongs.Length + 4);

    /// <exception cref="CommandException">A transport failed.</exception>
    public static async Task<RemoteReport> RunAsync(BenchRun bench, BenchOptions options) => new()
    {
        Options = options,
        PingPong = await PingPongAsync(bench, options with { Kind = BenchKind.PingPong }).ConfigureAwait(false),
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

    private static async Task<IReadOnlyDictionary<(Subject Subject, int Clients), List<double>>> PingPongAsync(BenchRun bench, BenchOptions options)
    {
        var rates = options.Subjects.SelectMany(subject => _pingPongs.Select(p => (subject, p.Clients))).ToDictionary(key => key, _ => new List<double>());
        var pairs = new List<SubjectPair>();
        foreach (var subject in options.Subjects)
        {
            var pair = await bench.ConnectAsync(options with { Main = subject }).ConfigureAwait(false);
            pairs.Add(pair);
            foreach ((var clients, var underWay) in _pingPongs)
                await pair.PingPongAsync(clients, underWay, options.WarmUp).ConfigureAwait(false);
        }
        for (var run = 0; run < options.Runs; run++)
        {
            foreach ((var clients, var underWay) in _pingPongs)
            {
                foreach (var pair in pairs)
                {
                    await pair.AskBothAsync("begin").ConfigureAwait(false);
                    (var answered, var time) = await pair.PingPongAsync(clients, underWay, options.Time).ConfigureAwait(false);
                    await pair.AskBothAsync("end").ConfigureAwait(false);
                    rates[(pair.Subject, clients)].Add(2 * answered / time.TotalSeconds); // messages in both directions
                    bench.EndRun();
                }
            }
        }
        return rates;
    }
}
