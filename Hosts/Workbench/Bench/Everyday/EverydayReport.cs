using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Bench.Everyday;

/// <summary>The result of <see cref="EverydayBench"/>.</summary>
/// <param name="Options">What was measured.</param>
/// <param name="Results">Each transport at each rate, in ascending order of rates.</param>
internal sealed record EverydayReport(BenchOptions Options, IReadOnlyList<EverydayResult> Results) : IBenchReport
{
    public const string Note = "The figures are for one request, in both processes together, above what idle processes use. "
        + "Wake-ups are those of the transport's threads, and then those of all threads; they are only known on Linux. "
        + "Packets and bytes are all those on loopback, with their headers.";

    public static IEnumerable<string> Columns =>
        ["requests per second", "transport", "processor µs", "wake-ups", "packets", "bytes", "p50 ms", "p99 ms"];

    public static string[] RowOf(EverydayResult result) =>
    [
        $"{result.Rate:#,0}",
        result.Transport,
        $"{result.ProcessorMicroseconds:#,0}",
        $"{result.TransportWakeUps:0.0} / {result.WakeUps:0.0}",
        $"{result.Packets:0.00}",
        $"{result.Bytes:#,0}",
        $"{result.P50Microseconds / 1e3:0.00}",
        $"{result.P99Microseconds / 1e3:0.00}",
    ];

    public JsonObject ToJson() => new()
    {
        ["bench"] = "remote",
        [EverydayBench.Part] = JsonSerializer.SerializeToNode(Results, JsonSerializerOptions.Web),
    };

    public void Print()
    {
        Output.Line("Requests to sharded entities at fixed rates, with datagrams of Ethernet's size; "
            + $"medians of {Options.Runs} × {Options.Time.TotalSeconds:0.##} s");
        ResultTable.Print(
            [.. Columns, "processor, p50, p99 : Orleans"],
            Results.Select(result => (string[])[.. RowOf(result), RatiosOf(result)]));
        Output.Line(Note);
    }

    private string RatiosOf(EverydayResult own)
    {
        var name = RecordReport.NameOf(Subject.Orleans);
        if (own.Transport == name
            || Results.FirstOrDefault(other => other.Rate == own.Rate && other.Transport == name) is not { } rival)
        {
            return "";
        }
        return $"{own.ProcessorMicroseconds / rival.ProcessorMicroseconds:0.00}, "
            + $"{own.P50Microseconds / rival.P50Microseconds:0.00}, {own.P99Microseconds / rival.P99Microseconds:0.00}";
    }
}

/// <summary>What one request costs with a transport at a rate. Each figure is the median of the runs.</summary>
internal sealed record EverydayResult(
    int Rate, string Transport, double ProcessorMicroseconds, double TransportWakeUps,
    double WakeUps, double Packets, double Bytes,
    double P50Microseconds, double P99Microseconds)
{
    public static EverydayResult Of(int rate, string transport, List<EverydayRun> runs, List<EverydayRun> idle)
    {
        return new(
            rate, transport, AboveIdle(run => run.Processor.TotalMicroseconds), AboveIdle(run => run.Counts.TransportWakeUps),
            AboveIdle(run => run.Counts.WakeUps), AboveIdle(run => run.Counts.Packets), AboveIdle(run => run.Counts.Bytes),
            Median.Of(runs.Select(run => run.Latency!.P50)), Median.Of(runs.Select(run => run.Latency!.P99)));

        double AboveIdle(Func<EverydayRun, double> figure) =>
            (Median.Of(runs.Select(figure)) - Median.Of(idle.Select(figure))) / runs[0].Latency!.Count;
    }
}
