using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Processes;
using ActorUdp.Security;
using static ActorUdp.Cli.Clusters.ProcessCluster;

namespace ActorUdp.Platforms;

/// <summary>Runs nodes of another system in one cluster with a node of this one.</summary>
/// <param name="platform">The name of the other system. Its nodes confirm that with their runtime identifier or kernel.</param>
/// <param name="command">Starts this program there.</param>
internal sealed class MixedCluster(string platform, string[] command)
{
    // An emulated process pauses for seconds while it compiles.
    private static readonly MemberOptions _options = new(Service: new([Traffic.Queries], Entities: 30, Shards: 30), Settings: """
        akka { loglevel = WARNING, extensions = ["ActorUdp.Platforms.ClusterNode, ActorUdp.Platforms"] }
        akka { logger-startup-timeout = 60 s, actor.creation-timeout = 60 s }
        akka.remote { startup-timeout = 60 s, dot-netty.tcp.connection-timeout = 60 s }
        akka.cluster {
          seed-node-timeout = 60 s
          retry-unsuccessful-join-after = 60 s
          failure-detector.acceptable-heartbeat-pause = 60 s
          sharding { waiting-for-state-timeout = 60 s, updating-state-timeout = 60 s }
        }
        """);

    /// <summary>The addresses of both systems, if the other one is a virtual machine. That only runs one node.</summary>
    public (string Own, string Other)? Machines { get; init; }

    public Task<int> CheckUdpAsync() => RunAsync("the cluster", async cluster =>
    {
        Member own = AddOwn(cluster), first = AddEmulated(cluster, "first");
        var second = Machines is null ? AddEmulated(cluster, "second") : AddOwn(cluster, "second");
        await cluster.StartAsync(own, first, second);
        await first.SeesAsync("System", platform);
        await cluster.AllDoAsync("regions", ("count", 3));
        string[] places = [.. (await cluster.AllDoAsync("check")).Select(check => $"{check["entities"]}").Distinct()];
        Require(places.Length == 1, $"the nodes get different answers: {string.Concat(places)}");
        Report($"{_options.Service!.Entities} entities answer at each of 3 nodes");
        await AllUseUdpAsync(own, first, second);
        Report($"{await SendLargeAsync(first, second)} {(Machines is null ? "between its nodes" : "from its node")}");
        Report($"{await SendLargeAsync(own, first)} from the Linux node");

        // Its closed port causes ICMP errors, which each system reports in its own way.
        await second.Process.EndAsync();
        await Task.WhenAll(own.SeesAsync("Ended", second.Address), first.SeesAsync("Ended", second.Address));
        await SendLargeAsync(first, own);
        await AllUseUdpAsync(own, first);
        return "all messages use UDP, also after a crash";

        Task AllUseUdpAsync(params Member[] nodes) => Task.WhenAll(nodes.Select(node => cluster.UntilAsync(
            async () => await node.DoAsync("paths") is var paths
                && nodes.All(other => other == node || (string?)paths[other.Address] == "Udp"),
            _options.Limit,
            () => $"{node.Name} doesn't use UDP")));
    });

    public Task<int> CheckTcpAsync() => RunAsync("the TCP transport", async cluster =>
    {
        if (platform == "win-x64")
            return "the TCP transport is left out, because Wine can't use the keys of certificates";
        var (file, old, next) = ($"{cluster.FolderFor("tls")}/secret", Secret.Create(), Secret.Create());
        await File.WriteAllLinesAsync(file, [old, next]);
        cluster.Options = new(Settings: $$"""
            {{_options.Settings}}
            akka.loglevel = INFO
            actor-udp { path = tcp, handshake-timeout = 30 s, tls { refresh-interval = 500 ms, secret-file = "{{file}}" } }
            """);
        Member own = AddOwn(cluster), other = AddEmulated(cluster, platform);
        await cluster.StartAsync(own, other);
        await File.WriteAllLinesAsync(file, [next, old]);
        await own.SeesAsync("Log", $"All connections now have TLS ({Secret.Read(next, file).Item2.Names[0]})");
        await SendLargeAsync(other, own);
        await other.Process.EndAsync();
        return "the TCP transport works while the secret changes";
    });

    private async Task<int> RunAsync(string subject, Func<ProcessCluster, Task<string>> check)
    {
        using var cluster = new ProcessCluster(_options, CancellationToken.None);
        try
        {
            Report(await check(cluster));
            return 0;
        }
        catch (NodeProcessException e)
        {
            var logs = cluster.Running.Select(node => $"\n{node.Name}: {node.Process.Errors}");
            Report($"{subject} has failed: {e.Message}{string.Concat(logs)}");
            return 1;
        }
    }

    private void Report(string line) => Console.WriteLine($"{platform}: {line}");

    private Member AddEmulated(ProcessCluster cluster, string name) =>
        cluster.Add(name, At(Machines?.Other), new ProcessStartInfo(command[0], [.. command[1..], "node"]));

    private Member AddOwn(ProcessCluster cluster, string name = "the Linux node") =>
        cluster.Add(name, At(Machines?.Own), NodeProcess.ProgramOf<ClusterNode>("node"));

    private static Func<MemberOptions, MemberOptions> At(string? host) => options => options with { Host = host ?? options.Host };

    private static async Task<string> SendLargeAsync(Member from, Member to)
    {
        var sent = await from.DoAsync("send-large", ("to", to.Address), ("seconds", 0));
        Require((int)sent["damaged"]! == 0, "a large message has changed");
        return $"{sent["intact"]} messages of 10 MB with {(double)sent["bytesPerSecond"]! / 1e6:0} MB/s";
    }
}
