using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.ManyPeers;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>A tiny run of <c>bench cluster</c>. The figures aren't checked.</summary>
[Collection(BenchProcesses.Collection)]
public class ClusterBenchSpec(BenchProcesses processes)
{
    [Fact]
    public async Task Both_transports_are_measured_in_every_part()
    {
        var options = ClusterVerb.Defaults with { Runs = 2, Time = TimeSpan.FromMilliseconds(50), WarmUp = TimeSpan.Zero };
        var bench = new ClusterBench(options, counts: [2], rest: TimeSpan.Zero);

        var json = (await bench.RunAsync(processes.Run, default)).ToJson();

        JsonNode[] results = [.. ((JsonArray)json["results"]!).OfType<JsonNode>()];
        Assert.Equal(
            ["thin traffic", "request to all", "broadcast", "memory"],
            results.Select(result => (string)result["part"]!).Distinct());
        Assert.All(results.Where(result => (string)result["figure"]! is "p50 ms" or "heap MiB"), result =>
        {
            Assert.True((double)result["actorUdp"]! > 0, json.ToString());
            Assert.True((double)result["dotNetty"]! > 0, json.ToString());
        });
        Assert.NotNull(results[0]["ratio"]!["error"]);
    }
}
