using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;

namespace ActorUdp.Workbench.Bench.ManyPeers;

/// <summary>The result of <see cref="ClusterBench"/>.</summary>
internal sealed record ClusterReport(BenchOptions Options, IReadOnlyList<ClusterResult> Results) : IBenchReport
{
    public JsonObject ToJson() => new()
    {
        ["bench"] = "cluster",
        ["results"] = JsonSerializer.SerializeToNode(Results, JsonSerializerOptions.Web),
    };

    public void Print()
    {
        Output.Line($"One node with many peers; means of {Options.Runs} × {Options.Time.TotalSeconds:0.##} s. Less is better.");
        ResultTable.Print(
            ["peers", "part", "figure", "ActorUdp", "DotNetty", "ActorUdp : DotNetty"],
            Results.Select(result => (string[])
            [
                $"{result.Peers}", result.Part, result.Figure, $"{result.ActorUdp:0.00}", $"{result.DotNetty:0.00}",
                $"{result.Ratio}",
            ]));
        Output.Line("Times and packets are for one request, or for one message to all peers. Processor time and memory are "
            + "those of the node alone. Packets are all those on loopback. Memory is measured once, after a rest.");
    }
}

/// <summary>One figure of both transports: the means of their runs.</summary>
internal sealed record ClusterResult(int Peers, string Part, string Figure, double ActorUdp, double DotNetty, Ratio Ratio)
{
    public static ClusterResult Of(int peers, string part, string figure, double[] actorUdp, double[] dotNetty) =>
        new(peers, part, figure, actorUdp.Average(), dotNetty.Average(), Ratio.Of(actorUdp, dotNetty));
}
