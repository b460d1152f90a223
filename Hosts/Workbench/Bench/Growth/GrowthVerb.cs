using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Growth;

/// <summary><c>actorudp bench growth</c>: runs each operation with N and with 10 N items, in this process.</summary>
internal sealed class GrowthVerb : IBenchReport
{
    private const int Factor = 10;
    private const int MaximumRatio = 15;

    private static readonly Operation[] _operations = [.. NodeOperations.All, .. ClusterOperations.All];

    private readonly List<Row> _rows = [];

    private IEnumerable<string> TooExpensive =>
        _rows.Where(row => Math.Max(row.TimeRatio, row.BytesRatio) > MaximumRatio).Select(row => row.Operation.Name);

    public static BenchVerb Create()
    {
        var only = ListOption.Create("--only", "The operations", "all", "NAMES", _operations, operation => operation.Name);
        return new BenchVerb(
            "growth",
            $"Fails if {Factor} times as many items cost more than {MaximumRatio} times the processor time or allocations.",
            new BenchOptions { Kind = BenchKind.Peers, Runs = 3 }, "--runs") { only }.Does(async session =>
        {
            var operations = session.Parsed.GetValue(only) ?? _operations;
            var report = await session.MeasureAsync(
                operations.Count, progress => RunAsync(operations, session, progress), "measuring, operations");
            if (session.IsJson)
                Output.Json(report.ToJson());
            return report.TooExpensive.Any() ? ExitCode.Failure : ExitCode.Success;
        });
    }

    public void Print()
    {
        Output.Line($"Processor time and allocations of the process with N and {Factor} N items; the lowest of all runs");
        ResultTable.Print(
            ["operation", "N", "ms", $"with {Factor} N", "ratio", "MiB", $"with {Factor} N", "ratio"],
            _rows.Select(row => (string[])
            [
                row.Operation.Name, $"{row.Operation.Items:#,0}",
                $"{row.Few.Milliseconds:#,0}", $"{row.Many.Milliseconds:#,0}", $"{row.TimeRatio:0.0}",
                $"{row.Few.Mebibytes:#,0.0}", $"{row.Many.Mebibytes:#,0.0}", $"{row.BytesRatio:0.0}",
            ]));
        if (TooExpensive.Any())
            Output.Line($"More than {MaximumRatio} times as much: {string.Join(", ", TooExpensive)}");
    }

    public JsonObject ToJson() => new()
    {
        ["operations"] = new JsonArray([.. _rows.Select(row => new JsonObject
        {
            ["name"] = row.Operation.Name,
            ["items"] = row.Operation.Items,
            ["milliseconds"] = row.Few.Milliseconds,
            ["bytes"] = row.Few.Bytes,
            ["timeRatio"] = row.TimeRatio,
            ["bytesRatio"] = row.BytesRatio,
        })]),
    };

    private static async Task<GrowthVerb> RunAsync(
        IReadOnlyList<Operation> operations, BenchSession session, IWorkProgress progress)
    {
        var report = new GrowthVerb();
        foreach (var operation in operations)
        {
            // They take turns, so that compiling and the machine's load affect both.
            List<Cost> few = [];
            List<Cost> many = [];
            for (var run = 0; run < session.Options.Runs; run++)
            {
                many.Add(await MeasureAsync(operation, Factor * operation.Items, session));
                few.Add(await MeasureAsync(operation, operation.Items, session));
            }
            report._rows.Add(new(operation, LowestOf(few), LowestOf(many)));
            progress.Report(report._rows.Count);
        }
        return report;
    }

    private static async Task<Cost> MeasureAsync(Operation operation, int items, BenchSession session)
    {
        await using var meter = new Meter(session.Cancelled);
        await operation.RunAsync(meter, items);
        return meter.Cost;
    }

    private static Cost LowestOf(List<Cost> costs) => new(costs.Min(cost => cost.Milliseconds), costs.Min(cost => cost.Bytes));

    private sealed record Row(Operation Operation, Cost Few, Cost Many)
    {
        public double TimeRatio => Many.Milliseconds / Few.Milliseconds;

        public double BytesRatio => (double)Many.Bytes / Few.Bytes;
    }
}
