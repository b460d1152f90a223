using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>How many messages and how much time the votes of <c>fast-failover</c> need.</summary>
[Trait("Category", "Slow")]
public sealed class VotingSpec : NetworkSpec
{
    private const string Settings = ShopCluster.On + """
        akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
        akka.cluster.seed-nodes = ["akka.tcp://shop@n0:9000"]
        """;

    [Fact]
    public async Task Several_crashes_cost_a_survivor_a_few_messages_for_each_member()
    {
        const int Members = 9;
        var nodes = await Start(Members);
        var survivors = nodes[..^3];
        var ended = survivors.Select(node => Events(node, typeof(MemberEnded))).ToArray();
        var before = Sent(survivors);

        foreach (var victim in nodes[^3..])
            await Network.Crash(victim.Name);
        await Agree(survivors);

        Assert.InRange((Sent(survivors) - before) / survivors.Length, 1, 15 * Members);
        Assert.All(ended, probe => Assert.Equal([6, 6, 6], All<MemberEnded>(probe).Select(member => member.Votes)));
    }

    /// <summary>Two of four members are no majority, so the survivors keep their suspicions.</summary>
    [Fact]
    public async Task Votes_that_stay_the_same_are_only_renewed_five_times_a_second()
    {
        var nodes = await Start(4);
        await Network.Crash(nodes[2].Name);
        await Network.Crash(nodes[3].Name);
        await Network.Advance(Ms(500));
        var before = Sent(nodes[..1]);

        await Network.Advance(S(1));

        // Six messages with questions, six with answers, and the Beats, heartbeats and gossip of that second.
        Assert.InRange(Sent(nodes[..1]) - before, 10, 35);
    }

    /// <summary>Members vote after 250 ms of silence. The next regular question would follow after 360 ms.</summary>
    [Fact]
    public async Task A_member_tells_a_changed_vote_without_being_asked_again()
    {
        var nodes = await Start(3);
        var ended = Events(nodes[0], typeof(MemberEnded));

        await Network.Crash(nodes[2].Name);

        await Network.Advance(Ms(240));
        Assert.Empty(All(ended));
        await Network.Advance(Ms(60));
        Assert.Single(All(ended));
    }

    // Not from the metrics, because nodes of other specs have the same addresses.
    private static long Sent(SimulatedNode[] nodes) => nodes.Sum(node => node.Udp.Core.Services.Counters.Sends.Read().Messages);

    private static bool SeesOnly(SimulatedNode node, int count)
    {
        var members = Cluster.Get(node.System).State.Members;
        return members.Count == count && members.All(member => member.Status == MemberStatus.Up);
    }

    private async Task<SimulatedNode[]> Start(int count)
    {
        SimulatedNode[] nodes = [.. Enumerable.Range(0, count).Select(number => Network.CreateNode($"n{number}", Settings))];
        await Agree(nodes);

        // The idle connections open meanwhile.
        await Network.Advance(S(5));
        return nodes;
    }

    private Task Agree(SimulatedNode[] nodes) => Network.Until(() => nodes.All(node => SeesOnly(node, nodes.Length)), S(60));
}
