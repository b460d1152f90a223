using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.Remote;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>A tiny run of <c>bench remote</c>. The figures aren't checked.</summary>
[Collection(BenchProcesses.Collection)]
public class RemoteBenchSpec(BenchProcesses processes)
{
    [Fact]
    public async Task All_paths_are_measured_in_every_part()
    {
        // Without a warm-up, the first ping counts however long it takes. The window also applies to messages of 10 MB.
        var options = BenchProcesses.TinyRemote with { WarmUp = TimeSpan.Zero, Window = 4 };

        var json = (await RemoteBench.RunAsync(processes.Run, options, latencies: options)).ToJson();

        JsonNode[] results = [.. ((JsonArray)json["results"]!).OfType<JsonNode>()];
        Assert.Equal(9, results.Length);
        Assert.All(
            results,
            r => Assert.True((double)r["udp"]! > 0 && (double)r["tcp"]! > 0 && (double)r["dotNetty"]! > 0, json.ToString()));
        Assert.NotNull(json["oneWay"]!["ratios"]!["akka-udp/akka"]);
        Assert.Single((JsonArray)json["pingPong"]!["akka-udp/30"]!);
    }

    [Fact]
    public async Task A_node_exchanges_records_with_several_peers()
    {
        var bench = new ExchangeBench(Peers: 2, Rate: 2_000, Pool: 20);

        var json = (await bench.RunAsync(BenchProcesses.TinyRemote, default)).ToJson();

        Assert.All([json["actors"]!, json["regions"]!], figures =>
        {
            Assert.True((double)figures["node"]! > 0, json.ToString());
            Assert.Equal(OperatingSystem.IsLinux(), (double)figures["busiestTransportThread"]! > 0);
        });
    }
}
