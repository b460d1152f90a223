using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;

namespace ActorUdp.Workbench.Bench.Features;

/// <summary>The result of <see cref="FeatureBench"/>.</summary>
internal sealed record FeatureReport(BenchOptions Options, IReadOnlyList<FeatureResult> Results) : IBenchReport
{
    private string Rival => Options.Release?.Name ?? "DotNetty";

    private double MedianRatio => Median.Of(Results.Select(result => result.Ratio.Value));

    public JsonObject ToJson() => JsonResult.Of(new { Bench = "features", Rival, Results, MedianRatio });

    public void Print()
    {
        Output.Line($"Messages per second, and the processor time of both nodes for each; medians of {Options.Runs} runs. "
            + $"A large record has {FeatureSender.ManyLines} lines.");
        ResultTable.Print(
            ["feature", "format", "record", "ActorUdp", Rival, $"ActorUdp : {Rival}", "transport's threads"],
            Results.Select(result => (string[])
            [
                result.Feature, result.Format, result.Size, $"{result.ActorUdp}", $"{result.Rival}", $"{result.Ratio}",
                $"{result.ActorUdp.ThreadMicroseconds / result.ActorUdp.Microseconds:0 %}",
            ]));
        Output.Line($"The median row has a ratio of {MedianRatio:0.00}. The last column is the part of ActorUdp's processor time "
            + "that its own threads have used; only Linux counts that.");
    }
}

/// <summary>A row of the table: the medians of both transports, and the ratio of their rates.</summary>
internal sealed record FeatureResult(
    string Feature, string Format, string Size, FeatureRun ActorUdp, FeatureRun Rival, Ratio Ratio)
{
    public static FeatureResult Of(string feature, string format, string size, List<FeatureRun> own, List<FeatureRun> rival)
    {
        var ratio = Ratio.Of(own.ConvertAll(run => run.Rate), rival.ConvertAll(run => run.Rate));
        return new(feature, format, size, MedianOf(own), MedianOf(rival), ratio);
    }

    private static FeatureRun MedianOf(List<FeatureRun> runs) => new(
        Median.Of(runs.Select(run => run.Rate)), Median.Of(runs.Select(run => run.Microseconds)),
        Median.Of(runs.Select(run => run.ThreadMicroseconds)), Median.Of(runs.Select(run => run.Compiled)));
}

/// <summary>The figures of a run.</summary>
/// <param name="Rate">Messages per second.</param>
/// <param name="Microseconds">The processor time of both nodes for each one.</param>
/// <param name="ThreadMicroseconds">The part of that on the transport's thread of each node.</param>
/// <param name="Compiled">Methods that .NET has compiled, beside those for each message. Many show a short warm-up.</param>
internal sealed record FeatureRun(double Rate, double Microseconds, double ThreadMicroseconds, double Compiled)
{
    public override string ToString() => $"{Rate:#,0}; {Microseconds:#,0.0} µs";
}
