using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Everyday;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Bench.ManyPeers;

/// <summary>A kind of traffic between a node and its peers.</summary>
/// <param name="Name">Its name in results and commands.</param>
/// <param name="Rate">Its operations per second. An operation is one request, or one message to all peers.</param>
internal sealed record ClusterPart(string Name, int Rate)
{
    /// <summary>A record goes to one peer after the other, and returns.</summary>
    public static readonly ClusterPart Thin = new("thin traffic", 300);

    /// <summary>All peers answer at once, each with <see cref="PeerNodes.AnswerSize"/> bytes.</summary>
    public static readonly ClusterPart Gather = new("request to all", 20);

    /// <summary>A record goes to all peers, one way. It has arrived when the last peer has it.</summary>
    public static readonly ClusterPart Broadcast = new("broadcast", 100);

    public static readonly ClusterPart[] All = [Thin, Gather, Broadcast];
}

/// <summary>
/// Measures a node with many peers. The node has a process of its own, so that its costs can be read. Its peers share another.
/// </summary>
/// <param name="options">The number and length of runs, and the settings.</param>
/// <param name="counts">The numbers of peers.</param>
/// <param name="rest">The time without messages before the memory is measured.</param>
internal sealed class ClusterBench(BenchOptions options, IReadOnlyList<int> counts, TimeSpan rest)
{
    // .NET only optimizes code that runs often.
    private const int CompilationRateFactor = 5;

    private const double Mebibyte = 1 << 20;

    private static readonly (string Name, Func<Run, double> Of)[] _figures =
    [
        ("p50 ms", run => run.Latency.P50 / 1e3),
        ("p90 ms", run => run.Latency.P90 / 1e3),
        ("processor ms", run => run.Processor.TotalMilliseconds / run.Latency.Count),
        ("packets", run => (double)run.Packets / run.Latency.Count),
    ];

    /// <summary>How many runs there are, for progress.</summary>
    public int Runs => counts.Count * ClusterPart.All.Length * options.Runs * options.Subjects.Count();

    /// <exception cref="CommandException">A transport failed.</exception>
    public async Task<ClusterReport> RunAsync(BenchRun bench, CancellationToken cancelled)
    {
        List<ClusterResult> results = [];

        // In ascending order, because a process may keep memory from its earlier nodes.
        foreach (var peers in counts.Order())
        {
            var pairs = await bench.ConnectAsync(
                [.. options.Subjects.Select(subject => options with { Main = subject, Peers = peers })]);
            if (results.Count == 0)
                await Compilation.CompleteAsync(pairs, UseAllCodeAsync);
            foreach (var part in ClusterPart.All)
                results.AddRange(await MeasureAsync(bench, pairs, part));
            await Task.Delay(rest, cancelled);
            results.AddRange(await MeasureMemoryAsync(pairs));
        }
        return new(options, results);
    }

    private static async Task UseAllCodeAsync(SubjectPair pair, TimeSpan time)
    {
        foreach (var part in ClusterPart.All)
            await SendAsync(pair, part, CompilationRateFactor * part.Rate, time);
    }

    private static async Task<ClusterResult[]> MeasureMemoryAsync(SubjectPair[] pairs)
    {
        var own = await pairs[0].AskAsync<MemoryUse>(pairs[0].Sender, "memory");
        var other = await pairs[1].AskAsync<MemoryUse>(pairs[1].Sender, "memory");
        return [Result("heap MiB", memory => memory.Heap), Result("resident MiB", memory => memory.Resident)];

        ClusterResult Result(string figure, Func<MemoryUse, long> bytes) =>
            ClusterResult.Of(pairs[0].Options.Peers, "memory", figure, [bytes(own) / Mebibyte], [bytes(other) / Mebibyte]);
    }

    private static async Task<LatencyFigures> SendAsync(SubjectPair pair, ClusterPart part, int rate, TimeSpan time)
    {
        // The processes need a moment to read the command.
        var start = Stopwatch.GetTimestamp() + (Stopwatch.Frequency / 50);
        var count = Math.Max((long)(rate * time.TotalSeconds), 1);
        var sent = pair.AskAsync(pair.Sender, "pace-peers", [.. Timetable(), ("part", part.Name)]);
        var timed = part == ClusterPart.Broadcast ? pair.AskAsync(pair.Receiver, "expect", Timetable()) : sent;
        await sent;
        return (await timed).Deserialize<LatencyFigures>()!;

        (string Key, JsonNode Value)[] Timetable() => [("start", start), ("rate", rate), ("count", count)];
    }

    private async Task<IEnumerable<ClusterResult>> MeasureAsync(BenchRun bench, SubjectPair[] pairs, ClusterPart part)
    {
        foreach (var pair in pairs)
            await SendAsync(pair, part, part.Rate, options.WarmUp);
        var runs = await bench.TakeTurnsAsync(pairs, pair => RunOnceAsync(pair, part));
        return _figures.Select(figure => ClusterResult.Of(
            pairs[0].Options.Peers, part.Name, figure.Name, [.. runs[0].Select(figure.Of)], [.. runs[1].Select(figure.Of)]));
    }

    private async Task<Run> RunOnceAsync(SubjectPair pair, ClusterPart part)
    {
        // The node begins last and ends first, so that its processor time doesn't cover the commands to its peers.
        await pair.AskAsync(pair.Receiver, "begin");
        await pair.AskAsync(pair.Sender, "begin");
        var before = SystemCounts.Now(processes: []);
        var latency = await SendAsync(pair, part, part.Rate, options.Time);
        var counts = SystemCounts.Now(processes: []) - before;
        var used = await pair.EndRunAsync();
        return new(latency, used[0].Processor, counts.Packets);
    }

    private sealed record Run(LatencyFigures Latency, TimeSpan Processor, long Packets);
}
