using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Nodes;

/// <summary><c>actorudp bench nodes</c>: clusters of several sizes form, idle, and lose a node.</summary>
internal sealed class NodesVerb : IBenchReport
{
    private static readonly (string Key, string Title, string Format, Func<Run, double> Of)[] _figures =
    [
        ("formingSeconds", "forms in", "0.0 s", run => run.Idle.Forming.TotalSeconds),
        ("coreShare", "of a core", "0.00 %", run => run.Idle.CoreShare),
        ("memoryMebibytes", "memory", "0.0 MiB", run => run.Idle.MemoryBytes / (double)(1 << 20)),
        ("noticedSeconds", "loss noticed", "0.0 s", run => run.Idle.Noticed.TotalSeconds),
        ("removedSeconds", "removed", "0.0 s", run => run.Idle.Removed.TotalSeconds),
    ];

    private readonly List<Run> _runs = [];

    private IEnumerable<IGrouping<(int Nodes, string Transport), Run>> Rows =>
        _runs.GroupBy(run => (run.Nodes, run.IsUdp ? "ActorUdp" : "DotNetty"));

    public static BenchVerb Create()
    {
        var defaults =
            new BenchOptions { Kind = BenchKind.Peers, Runs = 3, Time = TimeSpan.FromSeconds(20), WarmUp = IdleCluster.WarmUp };
        var count = ListOption.Create<int>(
            "--count", "The numbers of nodes", "5,10,20", "COUNTS", [3, 5, 10, 20, 30, 50], nodes => $"{nodes}");
        var seconds = Verb.Duration("--seconds", $"How long each cluster is idle. Default: {defaults.Time.TotalSeconds}s.");
        return new BenchVerb(
            "nodes",
            "Compares clusters over ActorUdp and over DotNetty that form, idle, and lose a node. Each takes three minutes.",
            defaults, "--runs", "--warm-up") { count, seconds }.Runs(async session =>
        {
            var counts = session.Parsed.GetValue(count) ?? [5, 10, 20];
            var report = await session.MeasureAsync(
                2 * counts.Count * session.Options.Runs, progress => RunAsync(counts, session, progress)).ConfigureAwait(false);
            return report.ToJson();
        });
    }

    public void Print()
    {
        System.Console.WriteLine("Nodes in processes, with Akka's defaults. Processor time and memory of one idle node; medians");
        ResultTable.Print(
            ["transport", "nodes", .. _figures.Select(figure => figure.Title)],
            Rows.Select(row => (string[])
            [
                row.Key.Transport, $"{row.Key.Nodes}",
                .. _figures.Select(figure => Median.Of(row.Select(figure.Of)).ToString(figure.Format, provider: null)),
            ]));
    }

    public JsonObject ToJson() => new()
    {
        ["clusters"] = new JsonArray([.. Rows.Select(row => new JsonObject(
        [
            new("transport", row.Key.Transport), new("nodes", row.Key.Nodes),
            .. _figures.Select(figure => KeyValuePair.Create(figure.Key, (JsonNode?)Median.Of(row.Select(figure.Of)))),
        ]))]),
    };

    private static async Task<NodesVerb> RunAsync(IReadOnlyList<int> counts, BenchSession session, IWorkProgress progress)
    {
        var report = new NodesVerb();
        foreach (var nodes in counts)
        {
            for (var i = 0; i < 2 * session.Options.Runs; i++)
            {
                var isUdp = i % 2 == 0;
                var idle = await IdleCluster.MeasureAsync(
                    nodes, isUdp, session.Options.WarmUp, session.Options.Time, session.Cancelled, losesOne: true);
                report._runs.Add(new(nodes, isUdp, idle));
                progress.Report(report._runs.Count);
            }
        }
        return report;
    }

    private sealed record Run(int Nodes, bool IsUdp, IdleFigures Idle);
}
