using System.Text.Json.Nodes;

namespace ActorUdp.Specs.Compatibility;

/// <summary>A tiny run of <c>bench remote --vs-release</c>. The figures aren't checked.</summary>
[Trait("Runs", "Audit")]
public class BenchSpec
{
    [Fact]
    public async Task The_bench_runs_with_the_assemblies_of_the_last_release()
    {
        var release = await Builds.Last;

        var output = await Builds.RunAsync(
            Builds.Script, "bench", "remote", "--vs-release", release.Version, "--part", "one-way", "--runs", "2",
            "--warm-up", "50ms", "--json");

        var records = JsonNode.Parse(output[..(output.LastIndexOf('}') + 1)])!["records"]!.AsArray();
        Assert.Equal(["ActorUdp", release.Version], records.Select(record => (string?)record!["transport"]));
        Assert.True((double)records[0]!["ratios"]![release.Version]! > 0, output);
        Assert.True((double)records[0]!["standardErrors"]![release.Version]! >= 0, output);
    }
}
