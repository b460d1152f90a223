using ActorUdp.TestKit;
using Akka.Cluster;

namespace ActorUdp.Compatibility;

/// <summary>Tests of an application on a simulated network, as docs/reference/testkit.md describes it.</summary>
internal static class Simulation
{
    private const string Settings = """
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        """;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    /// <summary>The smaller part of a split cluster shuts down.</summary>
    public static async Task SplitClusterAsync()
    {
        await using var network = new SimulatedNetwork(seed: 7, SimulatedTime.Virtual);
        foreach (var node in (string[])["a", "b", "c"])
            network.CreateNode(node, Settings);
        await network.Until(() => MembersUp() == 3, _limit);
        network.Partition(["a", "b"], ["c"]);
        await network.Until(network["c"].System.WhenTerminated, _limit);
        await network.Until(() => MembersUp() == 2, _limit);
        network.HealAll();
        await network.Shutdown();

        int MembersUp() => Cluster.Get(network["a"].System).State.Members.Count(member => member.Status == MemberStatus.Up);
    }

    /// <summary>Messages survive an outage.</summary>
    public static async Task InterruptChannelAsync()
    {
        await using var network = new SimulatedNetwork(seed: 7, SimulatedTime.Virtual);
        var shop = network.CreateNode("shop", "actor-udp.give-up-timeout = 1 m");
        var warehouse = network.CreateNode("warehouse");
        List<byte> received = [];
        warehouse.Udp.Register("orders", (in ReceivedPayload message) => received.Add(message.Payload[0]));
        var channel = shop.Udp.Open("warehouse:9000", ChannelKind.Ordinary, "orders");
        network.StartTrace();
        network.Everywhere().Lose(0.1).Delay(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(2)).Duplicate(0.1);
        channel.TrySend([1]);
        await network.Until(() => received is [1], _limit);
        network.Between("shop", "warehouse").Blackhole();
        channel.TrySend([2]);
        await network.Advance(TimeSpan.FromSeconds(4));
        Expect.That(received is [1], "a message passed an interrupted link");
        network.Between("shop", "warehouse").Heal();
        await network.Until(() => received is [1, 2], _limit);
        Expect.That(
            network.Trace.Count > 0 && network.Traffic("shop", "warehouse").Delivered > 0, "the network has traced nothing");
        await network.Restart("warehouse");
        await network.Shutdown();
    }
}
