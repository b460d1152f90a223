using System.Globalization;
using Akka.Cluster;
using Xunit.Abstractions;

namespace ActorUdp.Specs.TestKit;

/// <summary>A large cluster with Akka's defaults, in virtual time. <c>ACTORUDP_NODES</c> sets its size.</summary>
[Trait("Category", "Slow")]
public sealed class ManyNodesSpec(ITestOutputHelper output)
{
    private const string Settings = """
        akka.actor.provider = cluster
        akka { loggers = [], log-dead-letters = off }
        akka.cluster.seed-nodes = ["akka.tcp://shop@n0:9000"]
        """;

    // Each second, a node sends Akka's heartbeats to 9 members, and answers 9 others. It also acknowledges as many messages.
    private const int Neighbours = 2 * 9;

    // Datagrams per second for gossip, with its acknowledgements and the earlier PINGs after it.
    private const int Gossip = 4;

    private static readonly int _count =
        int.Parse(Environment.GetEnvironmentVariable("ACTORUDP_NODES") ?? "25", CultureInfo.InvariantCulture);

    private static readonly TimeSpan _second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _idle = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task A_large_cluster_forms_idles_with_little_traffic_and_loses_a_node()
    {
        await using var network = new SimulatedNetwork(seed: 7, SimulatedTime.Virtual, patience: _limit);
        List<SimulatedNode> nodes = [.. Enumerable.Range(0, _count).Select(number => network.CreateNode($"n{number}", Settings))];
        await AllAreUp(network, nodes);

        // Until all members have seen the last change, gossip is faster.
        await network.Advance(_idle);
        var before = Sent(network, nodes);
        await network.Advance(_idle);
        var perSecond = (Sent(network, nodes) - before) / _idle.TotalSeconds / _count;
        output.WriteLine($"an idle node sends {perSecond:0.0} datagrams per second");

        // Each other member gets a PING and an acknowledgement every two seconds.
        Assert.InRange(perSecond, 1, (2 * Neighbours) + Gossip + Math.Max(0, _count - 1 - Neighbours));
        Assert.Empty(network.Errors);

        await network.Crash(nodes[^1].Name);
        await AllAreUp(network, nodes[..^1]);
    }

    private static long Sent(SimulatedNetwork network, List<SimulatedNode> nodes) =>
        nodes.Sum(from => nodes.Where(to => to != from).Sum(to => network.Traffic(from.Name, to.Name).Offered));

    private static bool SeesOnly(SimulatedNode node, int count) =>
        Cluster.Get(node.System).State is { Unreachable.Count: 0, Members: var members }
        && members.Count == count && members.All(member => member.Status == MemberStatus.Up);

    // Until would check all nodes after each datagram.
    private async Task AllAreUp(SimulatedNetwork network, List<SimulatedNode> nodes)
    {
        var start = network.Elapsed;
        while (!nodes.All(node => SeesOnly(node, nodes.Count)))
        {
            Assert.True(network.Elapsed - start < _limit, $"Not all nodes see {nodes.Count} members.");
            await network.Advance(_second);
        }
        output.WriteLine($"all see {nodes.Count} members after {(network.Elapsed - start).TotalSeconds} s");
    }
}
