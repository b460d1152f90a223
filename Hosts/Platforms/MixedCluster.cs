using System.Diagnostics;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Platforms;

/// <summary>Runs two nodes of another system in one cluster with a node of this one.</summary>
internal static class MixedCluster
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);

    /// <param name="platform">The runtime identifier of the other system.</param>
    /// <param name="command">Starts this program there.</param>
    public static async Task<int> RunAsync(string platform, string[] command)
    {
        NodeProcess[] nodes = [];
        try
        {
            using var own = await StartAsync("the Linux node", [Environment.ProcessPath!], "none");
            var two = await Task.WhenAll(StartAsync("first", command, own.Address), StartAsync("second", command, own.Address));
            using NodeProcess first = two[0], second = two[1];
            nodes = [own, first, second];
            if (await AskAsync(first, "system") is var system && system != platform)
                throw new NodeProcessException($"The node runs on {system}.");
            await Task.WhenAll(nodes.Select(node => AskAsync(node, "entities")));
            Report($"{ClusterNode.Entities} entities answer at each of 3 nodes");
            await AllUseUdpAsync(nodes);
            Report($"{await AskAsync(first, "large", second)} between its nodes");
            Report($"{await AskAsync(own, "large", first)} from the Linux node");

            // Its closed port causes ICMP errors, which each system reports in its own way.
            await Task.WhenAll(second.EndAsync(), AskAsync(own, "ended", second), AskAsync(first, "ended", second));
            await AskAsync(first, "large", own);
            await AllUseUdpAsync([own, first]);
            Report("all messages use UDP, also after a crash");
            return 0;
        }
        catch (NodeProcessException e)
        {
            Report($"the cluster has failed: {e.Message}{string.Concat(nodes.Select(node => $"\n{node.Name}: {node.Errors}"))}");
            return 1;
        }

        void Report(string line) => Console.WriteLine($"{platform}: {line}");
    }

    private static Task AllUseUdpAsync(NodeProcess[] nodes) =>
        Task.WhenAll(from node in nodes from other in nodes where other != node select AskAsync(node, "udp", other));

    private static Task<NodeProcess> StartAsync(string name, string[] command, string seed) => NodeProcess.StartListeningAsync(
        name, new ProcessStartInfo(command[0], [.. command[1..], "node", seed]), _limit, CancellationToken.None);

    private static async Task<string?> AskAsync(NodeProcess node, string command, NodeProcess? about = null) =>
        (string?)(await node.AskAsync(command, _limit, CancellationToken.None, ("node", about?.Address ?? "")))["text"];
}
