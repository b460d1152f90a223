using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ActorUdp.Cli.Console;
using HdrHistogram;

namespace ActorUdp.Workbench.Bench.Figures;

/// <summary>Percentiles of round trips in microseconds, and their number without those that a correction has added.</summary>
public sealed record LatencyFigures(
    double P50, double P90, double P99, double P999, [property: JsonPropertyName("max")] double Maximum, long Count)
{
    public static LatencyFigures Of(LongHistogram times, long count) => new(
        times.NanosAt(50) / 1e3, times.NanosAt(90) / 1e3, times.NanosAt(99) / 1e3, times.NanosAt(99.9) / 1e3,
        times.NanosAt(100) / 1e3, count);

    /// <summary>Returns the median of each percentile, and the sum of the counts.</summary>
    public static LatencyFigures MedianOf(IReadOnlyList<LatencyFigures> runs) => new(
        Median.Of(runs.Select(r => r.P50)), Median.Of(runs.Select(r => r.P90)), Median.Of(runs.Select(r => r.P99)),
        Median.Of(runs.Select(r => r.P999)), Median.Of(runs.Select(r => r.Maximum)), runs.Sum(r => r.Count));

    public JsonObject ToJson() => JsonSerializer.SerializeToNode(this, JsonSerializerOptions.Web)!.AsObject();
}
