using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Failover;

/// <summary>Measures for how long entities don't answer after <c>kill -9</c>. Each run has a new cluster.</summary>
/// <param name="options">The number of runs, the rivals, and the settings of ActorUdp.</param>
/// <param name="cancelled">Ends the measurement early.</param>
internal sealed class FailoverBench(BenchOptions options, CancellationToken cancelled) : IBenchReport
{
    private const int Nodes = 4;
    private const int Entities = 200;

    // Code is compiled meanwhile.
    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan _afterLeave = TimeSpan.FromSeconds(5);

    private static readonly Crash[] _crashes =
    [
        new("node", "a node", Victim: 2),
        new("oldest", "the oldest node", Victim: 0),
        new("restart", "a node, which restarts at once", Victim: 2, Restarts: true),
        new("afterLeave", "the oldest node, 5 s after the one before it began to leave", Victim: 1, Leaver: 0),
        new("handOver", "a leaving node, while its singleton stops", Victim: 0, Leaver: 0),
    ];

    private readonly List<(Crash Crash, bool IsUdp, TimeSpan Time)> _results = [];

    public int Runs => options.Runs * _crashes.Length * (HasRival ? 2 : 1);

    private bool HasRival => options.Rivals.Count > 0;

    /// <summary>Kills one node that isn't the oldest. ActorUdp has <c>fast-failover</c>, DotNetty has Akka's defaults.</summary>
    /// <returns>The time until all entities answer again.</returns>
    public static Task<TimeSpan> MeasureCrashAsync(bool isUdp, TaskCompletionSource killed, CancellationToken cancelled) =>
        new FailoverBench(new BenchOptions { Kind = BenchKind.Region }, cancelled).MeasureAsync(_crashes[0], isUdp, killed);

    /// <summary>Like <see cref="MeasureCrashAsync"/>, but a new process starts at once at the same address.</summary>
    public static Task<TimeSpan> MeasureRestartAsync(bool isUdp, CancellationToken cancelled) =>
        new FailoverBench(new BenchOptions { Kind = BenchKind.Region }, cancelled)
            .MeasureAsync(_crashes.Single(crash => crash.Restarts), isUdp, new());

    public async Task<FailoverBench> RunAsync(IWorkProgress progress)
    {
        for (var run = 0; run < options.Runs; run++)
        {
            foreach (var crash in _crashes)
                _results.Add((crash, true, await MeasureAsync(crash, isUdp: true, new()).ConfigureAwait(false)));

            // A cluster that waits for Akka's timeouts is nearly idle, so the next one starts meanwhile.
            List<Task<TimeSpan>> waiting = [];
            foreach (var crash in HasRival ? _crashes : [])
            {
                var killed = new TaskCompletionSource();
                waiting.Add(MeasureAsync(crash, isUdp: false, killed));
                await Task.WhenAny(killed.Task, waiting[^1]).ConfigureAwait(false);
            }
            _results.AddRange(
                _crashes.Zip(await Task.WhenAll(waiting).ConfigureAwait(false), (crash, time) => (crash, false, time)));
            progress.Report(_results.Count);
        }
        return this;
    }

    public void Print()
    {
        System.Console.WriteLine(
            $"{Nodes} nodes in processes, {Entities} entities that are asked every 100 ms. "
            + $"Time until each answers again; medians of {options.Runs}");
        ResultTable.Print(
            ["kill -9 of", "ActorUdp", "longest", "DotNetty", "longest"],
            _crashes.Select(crash =>
                (string[])[crash.Title, .. Cells(TimesOf(crash, isUdp: true)), .. Cells(TimesOf(crash, isUdp: false))]));
    }

    public JsonObject ToJson() => new(_crashes.Select(crash => KeyValuePair.Create(crash.Name, (JsonNode?)new JsonObject
    {
        ["actorUdp"] = ToJson(TimesOf(crash, isUdp: true)),
        ["dotNetty"] = ToJson(TimesOf(crash, isUdp: false)),
    })));

    private static string[] Cells(double[] times) =>
        times is [] ? ["", ""] : [$"{Median.Of(times):0.00} s", $"{times.Max():0.00} s"];

    private static JsonObject? ToJson(double[] times) => times is [] ? null : new()
    {
        ["medianSeconds"] = Median.Of(times),
        ["seconds"] = new JsonArray([.. times.Select(time => (JsonNode)time)]),
    };

    private double[] TimesOf(Crash crash, bool isUdp) =>
        [.. _results.Where(result => result.Crash == crash && result.IsUdp == isUdp).Select(result => result.Time.TotalSeconds)];

    private async Task<TimeSpan> MeasureAsync(Crash crash, bool isUdp, TaskCompletionSource killed)
    {
        var settings = isUdp ? $"actor-udp.fast-failover = on\n{options.Settings}" : "";
        var service = new ServicePlan([Traffic.Queries], Entities, Shards: 30, HasSingleton: crash.IsDuringHandOver);
        using var cluster = new ProcessCluster(new(isUdp, settings, service) { SingletonHangs = true }, cancelled);
        var members = cluster.Add(Nodes);
        var (client, victim) = (members[^1], members[crash.Victim]);

        // The second one takes over from a node that leaves.
        var next = crash.Leaver is null ? 1 : 2;
        await cluster.StartAsync(members[..next]);
        await cluster.StartAsync(members[next..]);
        await client.DoAsync("regions", ("count", Nodes));
        await client.DoAsync("request");
        await client.DoAsync("check");
        await Task.Delay(_warmUp, cancelled);
        if ((await client.DoAsync("check"))["entities"]![victim.Name] is null)
            throw new CommandException("the node that was to be killed has no entities");
        if (crash.Leaver is { } leaver)
        {
            members[leaver].Process.Do("leave");
            await (crash.IsDuringHandOver ? victim.SeesAsync("HandOver") : Task.Delay(_afterLeave, cancelled));
        }

        var clock = Stopwatch.StartNew();
        cluster.Kill(victim);
        killed.SetResult();
        var answered = client.DoAsync("answers");
        var restarted = crash.Restarts ? victim.StartAsync(members[0]) : Task.CompletedTask;
        await answered;
        clock.Stop();
        await restarted;
        return clock.Elapsed;
    }

    private sealed record Crash(string Name, string Title, int Victim, bool Restarts = false, int? Leaver = null)
    {
        public bool IsDuringHandOver => Leaver == Victim;
    }
}
