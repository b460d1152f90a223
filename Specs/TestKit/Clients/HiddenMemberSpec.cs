using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Clients;

/// <summary>A node that can't be dialed, and that was let in, is a member like the others.</summary>
[Trait("Category", "Slow")]
public sealed class HiddenMemberSpec : NetworkSpec
{
    private const string Seed = "akka.cluster.seed-nodes = [\"akka.tcp://cluster@seed:9000\"]\n";

    public HiddenMemberSpec() => Network.CreateFirewall("hidden");

    [Theory]
    [InlineData("off")]
    [InlineData("on")]
    public async Task It_stays_reachable_and_a_later_claim_gets_none_of_its_messages(string failover)
    {
        var settings = $"{Seed}actor-udp.fast-failover = {failover}";
        Party seed = await Join("seed", settings), other = await Join("other", settings);
        var unreachable = CreateTestProbe(seed.System);
        Cluster.Get(seed.System).Subscribe(unreachable, typeof(ClusterEvent.UnreachableMember));
        var hidden = await Join("hidden", settings);
        await new Party(Network, "impostor", claims: "hidden").Introduce(seed, Network);

        await Network.Advance(S(60));

        Assert.Empty(All<ClusterEvent.UnreachableMember>(unreachable));
        Assert.Equal("hidden answers seed", await Network.Until(seed.Ask(hidden), Ms(10)));
        Assert.Equal("hidden answers other", await Network.Until(other.Ask(hidden), Ms(10)));
        Network.ReadReports();
    }

    [Fact]
    public async Task It_gets_one_warning_after_a_minute_and_no_event_has_an_alias()
    {
        var seed = await Join("seed", Seed);
        var warnings = Events(seed.Node, typeof(Akka.Event.Warning));
        var events = Events(seed.Node, typeof(PeerConnected));
        await Join("hidden", Seed);

        await Network.Advance(S(50));
        Assert.Empty(All(warnings));
        await Network.Advance(S(100));

        Assert.Contains(
            "hidden:9000 couldn't be dialed for a minute", $"{Assert.Single(All(warnings))}", StringComparison.Ordinal);
        Assert.Equal(["hidden:9000"], All<PeerConnected>(events).Select(connected => connected.Peer.HostAndPort).Distinct());
    }

    [Fact]
    public async Task Both_ends_list_it_as_a_problem_within_seconds()
    {
        Party[] members = [await Join("seed", Seed), await Join("hidden", Seed)];

        await Network.Advance(S(5));

        var problems = Array.ConvertAll(members, member => Assert.Single(NodeProblem.Of(member.System)));
        Assert.All(problems, problem => Assert.Equal(("not_dialable", false), (problem.Kind, problem.IsBad)));
        Assert.All(problems, problem => Assert.Contains("@hidden:9000", problem.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Two_with_the_names_of_closed_ports_are_not_reported_as_ended()
    {
        List<Party> members = [await Join("seed", Seed)];
        foreach (var name in (string[])["b", "c"])
        {
            Network.CreateNode($"vacant-{name}");
            await Network.Crash($"vacant-{name}");
            members.Add(new(Network, name, claims: $"vacant-{name}", Seed));
        }

        for (var second = 0; second < 70; second++)
        {
            await Network.Advance(S(1));
            var running = members.FindAll(member => !Cluster.Get(member.System).IsTerminated);
            var untrue = running.Count == members.Count ? "has ended" : "crashed";
            foreach (var problem in running.SelectMany(member => NodeProblem.Of(member.System)))
                Assert.False(problem.Text.Contains(untrue, StringComparison.Ordinal), $"After {second} s: {problem.Text}");
        }

        Assert.Contains(members, member => Cluster.Get(member.System).IsTerminated);
        Network.ReadReports();
    }

    [Fact]
    public async Task Its_next_process_joins_after_a_crash()
    {
        var seed = await Join("seed", Seed);
        await Join("other", Seed);
        await Join("hidden", Seed);

        await Network.Crash("hidden");
        var next = Cluster.Get((await Network.Restart("hidden")).System);
        await Network.Until(() => next.SelfMember.Status == MemberStatus.Up, S(60));
        await Network.Advance(S(60));

        Assert.Equal(3, Cluster.Get(seed.System).State.Members.Count);
        Assert.Empty(Cluster.Get(seed.System).State.Unreachable);
    }

    [Fact]
    public async Task Without_passive_connections_it_is_not_let_in()
    {
        var seed = await Join("seed", $"{Seed}akka.remote.use-passive-connections = off");
        _ = new Party(Network, "hidden", settings: Seed);

        await Network.Advance(S(60));

        Assert.Equal(seed.Address, Assert.Single(Cluster.Get(seed.System).State.Members).Address);
    }

    private async Task<Party> Join(string name, string settings)
    {
        var party = new Party(Network, name, settings: settings);
        await Network.Until(() => Cluster.Get(party.System).SelfMember.Status == MemberStatus.Up, S(30));
        return party;
    }
}
