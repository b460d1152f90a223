using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Failover;

/// <summary>Measures for how long entities don't answer after <c>kill -9</c>. Each run has a new cluster.</summary>
/// <param name="options">The number of runs, the rivals, and the settings of ActorUdp.</param>
/// <param name="cancelled">Ends the measurement early.</param>
internal sealed class FailoverBench(BenchOptions options, CancellationToken cancelled) : IBenchReport
{
    private const int Nodes = 4;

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
            $"{Nodes} nodes in processes, {FailoverNode.Entities} entities that are asked every 100 ms. "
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

    private static async Task<TimeSpan> AnswersAsync(FailoverMember client, long since)
    {
        await client.DoAsync("answers").ConfigureAwait(false);
        return Stopwatch.GetElapsedTime(since);
    }

    private double[] TimesOf(Crash crash, bool isUdp) =>
        [.. _results.Where(result => result.Crash == crash && result.IsUdp == isUdp).Select(result => result.Time.TotalSeconds)];

    private async Task<TimeSpan> MeasureAsync(Crash crash, bool isUdp, TaskCompletionSource killed)
    {
        var settings = isUdp ? $"{FailoverMember.WithActorUdp}actor-udp.fast-failover = on\n{options.Settings}" : "";
        List<FailoverMember> members = [.. Enumerable.Range(0, Nodes).Select(_ => new FailoverMember(cancelled))];
        try
        {
            var (oldest, client, victim) = (members[0], members[^1], members[crash.Victim]);
            await oldest.StartAsync(settings, seed: null).ConfigureAwait(false);
            await oldest.SeesAsync("MemberUp").ConfigureAwait(false);

            // The second one takes over from a node that leaves.
            var next = crash.Leaver is null ? 1 : 2;
            foreach (var second in members[1..next])
            {
                await second.StartAsync(settings, oldest).ConfigureAwait(false);
                await second.SeesAsync("MemberUp", second.Address).ConfigureAwait(false);
            }
            await Task.WhenAll(members[next..].Select(member => member.StartAsync(settings, oldest))).ConfigureAwait(false);
            await client.DoAsync("regions", ("count", Nodes)).ConfigureAwait(false);
            if (crash.IsDuringHandOver)
                await Task.WhenAll(members.Select(member => member.DoAsync("singleton"))).ConfigureAwait(false);
            await client.DoAsync("answers").ConfigureAwait(false);
            await Task.Delay(_warmUp, cancelled).ConfigureAwait(false);
            await client.DoAsync("answers").ConfigureAwait(false);
            if ((int)(await victim.DoAsync("entities").ConfigureAwait(false))["count"]! == 0)
                throw new CommandException("the node that was to be killed has no entities");
            if (crash.Leaver is { } leaver)
            {
                await members[leaver].DoAsync("leave").ConfigureAwait(false);
                await (crash.IsDuringHandOver ? victim.SeesAsync("HandOver") : Task.Delay(_afterLeave, cancelled))
                    .ConfigureAwait(false);
            }

            var started = Stopwatch.GetTimestamp();
            victim.Process.Kill();
            killed.SetResult();
            var answered = AnswersAsync(client, started);
            if (crash.Restarts)
            {
                members.Add(new FailoverMember(cancelled));
                await members[^1].StartAsync(settings, oldest, port: Address.Parse(victim.Address).Port!.Value)
                    .ConfigureAwait(false);
            }
            return await answered.ConfigureAwait(false);
        }
        finally
        {
            members.ForEach(member => member.Dispose());
        }
    }

    private sealed record Crash(string Name, string Title, int Victim, bool Restarts = false, int? Leaver = null)
    {
        public bool IsDuringHandOver => Leaver == Victim;
    }
}
