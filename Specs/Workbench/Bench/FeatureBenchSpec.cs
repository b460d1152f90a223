using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.Features;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>A tiny run of <c>bench features</c>, which fails if a message is missing. The figures aren't checked.</summary>
[Collection(BenchProcesses.Collection)]
public class FeatureBenchSpec(BenchProcesses processes)
{
    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Both_transports_are_measured_with_every_feature_format_and_size()
    {
        var options = FeatureBench.Defaults with { Runs = 2, Time = TimeSpan.Zero, WarmUp = TimeSpan.Zero };

        var json = (await new FeatureBench(options, Feature.All, FeatureBench.Formats).RunAsync(processes.Run)).ToJson();

        JsonNode[] results = [.. ((JsonArray)json["results"]!).OfType<JsonNode>()];
        Assert.Equal(6 * 2 * 2, results.DistinctBy(row => $"{row["feature"]} {row["format"]} {row["size"]}").Count());
        Assert.All(results, row =>
        {
            Assert.True((double)row["actorUdp"]!["rate"]! > 0, json.ToString());
            Assert.True((double)row["rival"]!["rate"]! > 0, json.ToString());
            Assert.NotNull(row["ratio"]!["error"]);
        });
    }
}
