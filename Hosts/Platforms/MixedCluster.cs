using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Processes;
using static ActorUdp.Cli.Clusters.ProcessCluster;

namespace ActorUdp.Platforms;

/// <summary>Runs two nodes of another system in one cluster with a node of this one.</summary>
internal static class MixedCluster
{
    // An emulated process pauses for seconds while it compiles.
    private static readonly MemberOptions _options = new(Service: new([Traffic.Queries], Entities: 30, Shards: 30), Settings: """
        akka { loglevel = WARNING, extensions = ["ActorUdp.Platforms.ClusterNode, ActorUdp.Platforms"] }
        akka { logger-startup-timeout = 60 s, remote.dot-netty.tcp.connection-timeout = 60 s }
        akka.cluster {
          seed-node-timeout = 60 s
          retry-unsuccessful-join-after = 60 s
          failure-detector.acceptable-heartbeat-pause = 60 s
          sharding { waiting-for-state-timeout = 60 s, updating-state-timeout = 60 s }
        }
        """);

    /// <param name="platform">The runtime identifier of the other system.</param>
    /// <param name="command">Starts this program there.</param>
    public static async Task<int> RunAsync(string platform, string[] command)
    {
        using var cluster = new ProcessCluster(_options, CancellationToken.None);
        var own = new Member("the Linux node", _options) { Program = NodeProcess.ProgramOf<ClusterNode>("node") };
        Member first = Emulated("first"), second = Emulated("second");
        cluster.Members.AddRange(own, first, second);
        try
        {
            await cluster.StartAsync(own, first, second);
            await first.SeesAsync("System", platform);
            await cluster.AllDoAsync("regions", ("count", 3));
            string[] places = [.. (await cluster.AllDoAsync("check")).Select(check => $"{check["entities"]}").Distinct()];
            Require(places.Length == 1, $"the nodes get different answers: {string.Concat(places)}");
            Report($"{_options.Service!.Entities} entities answer at each of 3 nodes");
            await AllUseUdpAsync(own, first, second);
            Report($"{await SendLargeAsync(first, second)} between its nodes");
            Report($"{await SendLargeAsync(own, first)} from the Linux node");

            // Its closed port causes ICMP errors, which each system reports in its own way.
            await second.Process.EndAsync();
            await Task.WhenAll(own.SeesAsync("Ended", second.Address), first.SeesAsync("Ended", second.Address));
            await SendLargeAsync(first, own);
            await AllUseUdpAsync(own, first);
            Report("all messages use UDP, also after a crash");
            return 0;
        }
        catch (NodeProcessException e)
        {
            var logs = cluster.Running.Select(node => $"\n{node.Name}: {node.Process.Errors}");
            Report($"the cluster has failed: {e.Message}{string.Concat(logs)}");
            return 1;
        }

        Member Emulated(string name) =>
            new(name, _options) { Program = new ProcessStartInfo(command[0], [.. command[1..], "node"]) };

        void Report(string line) => Console.WriteLine($"{platform}: {line}");

        Task AllUseUdpAsync(params Member[] nodes) => Task.WhenAll(nodes.Select(node => cluster.UntilAsync(
            async () => await node.DoAsync("paths") is var paths
                && nodes.All(other => other == node || (string?)paths[other.Address] == "Udp"),
            _options.Limit,
            () => $"{node.Name} doesn't use UDP")));
    }

    private static async Task<string> SendLargeAsync(Member from, Member to)
    {
        var sent = await from.DoAsync("send-large", ("to", to.Address), ("seconds", 0));
        Require((int)sent["damaged"]! == 0, "a large message has changed");
        return $"{sent["intact"]} messages of 10 MB with {(double)sent["bytesPerSecond"]! / 1e6:0} MB/s";
    }
}
