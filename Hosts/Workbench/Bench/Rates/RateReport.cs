using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;
using ScottPlot;
using ScottPlot.TickGenerators;

namespace ActorUdp.Workbench.Bench.Rates;

/// <summary>The result of <see cref="RateBench"/>.</summary>
/// <param name="Options">What was measured.</param>
/// <param name="Half">Half of DotNetty's highest rate.</param>
/// <param name="Results">Each transport at each rate, in ascending order of rates.</param>
internal sealed record RateReport(BenchOptions Options, int Half, IReadOnlyList<RateResult> Results) : IBenchReport
{
    private static readonly (string Name, char Bar, Func<LatencyFigures, double> Of)[] _figures =
        [("p50", '█', f => f.P50), ("p99", '▓', f => f.P99), ("p99.9", '▒', f => f.P999), ("longest", '░', f => f.Maximum)];

    public static IEnumerable<string> Columns => ["records per second", "transport", .. _figures.Select(figure => figure.Name)];

    /// <summary>Says which rates were measured.</summary>
    public string Note => $"Two of the rates depend on DotNetty. {Half:#,0} is half of what DotNetty carries one way. "
        + $"The other rate is five times {Half:#,0}. DotNetty is only measured at rates that it can carry. "
        + "If a transport's p50 is above 100 ms, it isn't measured at higher rates.";

    public static string[] RowOf(RateResult result) =>
    [
        $"{result.Rate:#,0}", RecordReport.NameOf(result.Transport),
        .. _figures.Select(figure => Human.Duration(TimeSpan.FromMicroseconds(figure.Of(result.Medians)))),
    ];

    public JsonObject ToJson() => new()
    {
        ["unit"] = "us",
        ["halfOfDotNetty"] = Half,
        ["rates"] = new JsonArray([.. Results.Select(result =>
        {
            var json = result.Medians.ToJson();
            json["rate"] = result.Rate;
            json["transport"] = RecordReport.NameOf(result.Transport);
            json["runs"] = new JsonArray([.. result.Runs.Select(run => run.ToJson())]);
            return json;
        })]),
    };

    public void Print()
    {
        Output.Line(
            "Latency of a record at fixed rates, one way, from when it was due; "
                + $"medians of {Options.Runs} × {Options.Time.TotalSeconds:0.##} s");
        ResultTable.Print(
            [.. Columns, "10 µs   0.1 ms  1 ms    10 ms   0.1 s   1 s     "],
            Results.Select(result => (string[])[.. RowOf(result), BarOf(result)]));
        Output.Line($"{string.Join(", ", _figures.Select(figure => $"{figure.Bar} {figure.Name}"))}. {Note}");
    }

    public Chart Draw()
    {
        var chart = new Chart($"Latency of a record, one way, {Environment.ProcessorCount} cores", "records per second");
        var rates = RateBench.UsualRates;
        foreach (var figure in _figures)
        {
            var panel = chart.AddPanel($"{figure.Name}, µs", isLogarithmic: true);
            panel.Plot.Axes.Bottom.TickGenerator = new NumericManual(
                [.. rates.Select(rate => Math.Log10(rate))], [.. rates.Select(rate => $"{rate:#,0}")]);
            foreach ((var color, var line) in Results.GroupBy(result => result.Transport).Index())
            {
                var points = line.Select(result => new Coordinates(Math.Log10(result.Rate), figure.Of(result.Medians)));
                panel.AddLine(RecordReport.NameOf(line.Key), Chart.Colors[color], points).MarkerSize = 6;
            }
        }
        return chart;
    }

    /// <summary>A bar on a logarithmic scale that begins at 10 µs, with 8 characters for a factor of ten.</summary>
    private static string BarOf(RateResult result) => string.Concat(Enumerable.Range(0, 48).Select(place =>
        _figures.Where(figure => figure.Of(result.Medians) >= 10 * Math.Pow(10, place / 8.0))
            .Select(figure => figure.Bar).FirstOrDefault('·')));
}

/// <summary>The runs of a transport at a rate.</summary>
internal sealed record RateResult(int Rate, Subject Transport, IReadOnlyList<LatencyFigures> Runs)
{
    public LatencyFigures Medians { get; } = LatencyFigures.MedianOf(Runs);
}
