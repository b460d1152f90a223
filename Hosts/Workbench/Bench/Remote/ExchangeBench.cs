using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Report;
using Akka.Cluster.Sharding;
using Shop;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary><c>bench remote --peers</c>: what a record costs a node that exchanges records with several others.</summary>
/// <param name="Peers">The number of other nodes. They return each record.</param>
/// <param name="Rate">The records per second for each of them.</param>
/// <param name="Pool">The number of threads that the node's thread pool is made to start.</param>
internal sealed record ExchangeBench(int Peers, int Rate, int Pool)
{
    private const int TicksPerSecond = 1_000;
    private const int Entities = 1_000;

    public async Task<IBenchReport> RunAsync(BenchOptions options, CancellationToken cancelled)
    {
        options = options with { Rivals = [], Format = Records.MessageFormat.Default.Name };
        var actors = await MeasureAsync(options, cancelled);
        var regions = await MeasureAsync(options with { Entities = Entities }, cancelled);
        return new ColumnsReport(
            $"One node sends {Rate:#,0} records per second to each of {Peers} peers, which return them. "
                + $"Its processor time in µs for each record that it sends or receives; medians of {options.Runs} runs",
            new { Bench = "remote", Peers, Rate, actors, regions }, ("actors", actors), ("regions", regions));
    }

    /// <summary>Runs in the measured node. Completes when all records have returned.</summary>
    public static async Task ExchangeAsync(ActorSystem system, IActorRef[] targets, bool areRegions, JsonObject command)
    {
        await Task.Run(() => Grow((int)command["pool"]!));
        var (ticks, perTick, done) = ((long)command["count"]!, (int)command["perTick"]!, new TaskCompletionSource());
        var actor = system.ActorOf(Props.Create(() => new Exchanger(targets, areRegions, ticks * perTick, done)));
        command["start"] = Stopwatch.GetTimestamp();
        await Timetable.SendAsync(command, () => actor.Tell(perTick));
        await done.Task.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        system.Stop(actor);
    }

    // As after calls that block. Idle threads stay for 20 s.
    private static void Grow(int threads)
    {
        if (ThreadPool.ThreadCount >= threads)
            return;
        ThreadPool.GetMinThreads(out var before, out var ports);
        if (!ThreadPool.SetMinThreads(threads + 1, ports))
            throw new InvalidOperationException($"The thread pool refuses a minimum of {threads + 1} threads.");
        using var all = new Barrier(threads);
        Task.WaitAll([.. Enumerable.Range(0, threads).Select(_ => Task.Run(all.SignalAndWait))]);
        ThreadPool.SetMinThreads(before, ports);
    }

    private async Task<object> MeasureAsync(BenchOptions options, CancellationToken cancelled)
    {
        await using var pair = new SubjectPair(options.Main, cancelled, growsPool: Pool > 0);
        var addresses = await pair.ConnectAsync(options, Peers);
        var perTick = Peers * Math.Max(1, Rate / TicksPerSecond);
        List<ProcessUse> runs = [];
        await ExchangeAsync(TicksIn(options.WarmUp));
        while (runs.Count < options.Runs)
        {
            // The first exchange fills the thread pool again.
            await ExchangeAsync(1);
            await pair.AskBothAsync("begin");
            await ExchangeAsync(TicksIn(options.Time));
            runs.Add((await pair.EndRunAsync())[0]);
        }
        return new { Node = Each(run => run.Processor), BusiestTransportThread = Each(run => run.TransportThread) };

        double Each(Func<ProcessUse, TimeSpan> time) =>
            Median.Of(runs.Select(run => time(run).TotalMicroseconds)) / (2 * TicksIn(options.Time) * perTick);

        long TicksIn(TimeSpan time) => (long)Math.Max(1, time.TotalSeconds * Rate * Peers / perTick);

        Task ExchangeAsync(long ticks) => pair.AskAsync(
            pair.Sender, "exchange", ("addresses", string.Join(' ', addresses)), ("pool", Pool), ("perTick", perTick),
            ("rate", Rate * Peers / perTick), ("count", ticks));
    }

    private sealed class Exchanger(IActorRef[] targets, bool areRegions, long total, TaskCompletionSource done) : UntypedActor
    {
        private static readonly Query[] _entities = Query.ForAll(Entities, wantsList: false);

        private long _sent;
        private long _returned;

        protected override void OnReceive(object message)
        {
            for (var left = message as int? ?? 0; left > 0; left--, _sent++)
            {
                var order = Order.Create(Records.OrderNumber.Of(0));
                var entity = _entities[_sent % Entities].Entity;
                targets[_sent % targets.Length].Tell(areRegions ? new ShardingEnvelope(entity, order) : order);
            }
            if (message is Order && ++_returned == total)
                done.SetResult();
        }
    }
}
