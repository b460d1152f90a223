using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Clients;

/// <summary>What a process claims, and what a name server says, are only hints. Messages reach the node that they name.</summary>
public sealed class ClaimSpec : NetworkSpec
{
    private const string Seed = "akka.cluster.seed-nodes = [\"akka.tcp://cluster@real:9000\"]";

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(400)]
    public async Task A_process_that_claims_the_address_of_a_running_node_only_gets_its_own_answers(int delay)
    {
        Party server = Start("server"), real = Start("real"), other = Start("other", claims: "real");
        Network.Between("server", "real").Delay(Ms(delay));
        var restarts = Events(server.Node, typeof(PeerRestarted));

        Assert.Equal("server answers other", await Network.Until(other.Ask(server), Ms(250)));
        Assert.Equal("real answers server", await Network.Until(server.Ask(real), S(5)));
        Assert.Equal("server answers real", await Network.Until(real.Ask(server), S(5)));
        Assert.Equal("server answers other", await Network.Until(other.Ask(server), Ms(1)));

        Assert.Empty(real.Strays.Concat(other.Strays));
        Assert.Empty(All(restarts));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_for_an_address_return_to_its_node_when_that_can_be_dialed()
    {
        Party server = Start("server"), other = Start("other", claims: "real");
        await other.Introduce(server, Network);
        Assert.Equal("other answers server", await Network.Until(server.Ask(other), S(3)));

        var real = Start("real");
        await Network.Advance(S(3));

        Assert.Equal("real answers server", await Network.Until(server.Ask(real), Ms(1)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_seed_node_that_cant_be_dialed_is_joined_over_its_own_connection()
    {
        Network.CreateFirewall("real");
        Party seed = Start("real", settings: Seed), server = Start("server", settings: Seed);

        await seed.Introduce(server, Network);

        await Network.Until(() => Cluster.Get(server.System).SelfMember.Status == MemberStatus.Up, S(30));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_member_that_cant_be_dialed_leaves_without_a_warning()
    {
        Network.Treat("member", ActorUdp.TestKit.Network.NewFlows.Drop);
        Party seed = Start("real", settings: Seed), member = Start("member", settings: Seed);
        await Network.Until(() => Cluster.Get(member.System).SelfMember.Status == MemberStatus.Up, S(30));
        await Network.Advance(S(10));
        var warnings = Events(seed.Node, typeof(Warning));

        await Network.Until(CoordinatedShutdown.Get(member.System).Run(CoordinatedShutdown.ClrExitReason.Instance), S(30));
        await Network.Advance(S(20));

        Assert.DoesNotContain(
            All<Warning>(warnings), line => $"{line.Message}".Contains("stopped answering", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_later_claim_gets_no_message_for_an_address_whose_first_process_is_still_heard()
    {
        Network.CreateFirewall("first", "second");
        Party server = Start("server"), first = Start("first", claims: "shared");
        await first.Introduce(server, Network);
        Assert.Equal("first answers server", await Network.Until(server.Ask(first), S(3)));

        await Start("second", claims: "shared").Introduce(server, Network);

        for (var round = 0; round < 20; round++)
        {
            Assert.Equal("first answers server", await Network.Until(server.Ask(first), S(3)));
            await Network.Advance(Ms(300));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_claim_gets_no_message_for_a_silent_member()
    {
        var server = Start("server", settings: $"{Seed}\nakka.cluster.downing-provider-class = \"\"");
        Start("real", settings: Seed);
        await Network.Until(() => Cluster.Get(server.System).SelfMember.Status == MemberStatus.Up, S(30));
        Network.Isolate("real");
        var other = Start("other", claims: "real");
        var quarantines = Events(server.Node, typeof(Akka.Remote.QuarantinedEvent));

        Assert.Equal("server answers other", await Network.Until(other.Ask(server), S(3)));
        server.Select(other.Address).Tell(1);
        await Network.Advance(S(30));

        Assert.Empty(other.Got<int>());
        Assert.Empty(All(quarantines));
        Network.HealAll();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("neighbour")]
    [InlineData("gone")]
    public async Task A_member_joins_and_stays_although_the_name_server_has_its_old_address(string oldAddress)
    {
        var seed = Start("real", settings: Seed);
        Start("neighbour");
        await Network.Crash(Start("gone").Node.Name);
        Network.Isolate("gone");
        var member = Start("member", settings: Seed);
        Network.NameServer.Point("member", oldAddress);
        var unreachable = CreateTestProbe(seed.System);
        Cluster.Get(seed.System).Subscribe(unreachable, typeof(ClusterEvent.UnreachableMember));

        await Network.Until(() => Cluster.Get(member.System).SelfMember.Status == MemberStatus.Up, S(10));
        await Network.Advance(S(30));

        Assert.Equal("member answers real", await Network.Until(seed.Ask(member), Ms(1)));
        Assert.Empty(All<ClusterEvent.UnreachableMember>(unreachable));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_node_at_the_source_address_of_another_one_gets_none_of_its_messages(bool isMember)
    {
        // With the same address, only its UID shows that the neighbour is another process.
        Party server = Start("real", settings: Seed), neighbour = Start("neighbour", claims: "caller");
        Network.Masquerade("caller", source: "neighbour");
        var caller = Start("caller", settings: isMember ? Seed : "");
        await Network.Until(() => !isMember || Cluster.Get(caller.System).SelfMember.Status == MemberStatus.Up, S(10));
        Assert.Equal("real answers caller", await Network.Until(caller.Ask(server), S(1)));

        // A member's next dial begins at the address that it has connected from.
        await Network.Until(server.Node.Udp.DisconnectAsync(caller.Node.Address), S(5));

        Assert.Equal("caller answers real", await Network.Until(server.Ask(caller), S(1)));
        Assert.Empty(neighbour.Node.Udp.Core.Inbound);
    }

    [Fact]
    public async Task Messages_wait_while_a_name_leads_to_another_node()
    {
        Party client = Start("client"), real = Start("real"), neighbour = Start("neighbour");
        Network.NameServer.Point("real", "neighbour");

        var answer = client.Ask(real);
        await Network.Advance(S(5));
        Network.NameServer.Correct("real");

        Assert.Equal("real answers client", await Network.Until(answer, S(3)));
        Assert.Empty(neighbour.Strays);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Another_node_at_the_new_address_of_a_silent_one_does_not_end_its_connection()
    {
        Party client = Start("client"), real = Start("real"), neighbour = Start("neighbour");
        await Network.Until(client.Ask(real), S(1));
        Network.Isolate("real");
        Network.NameServer.Point("real", "neighbour");

        var answer = client.Ask(real);
        await Network.Advance(S(10));
        Network.HealAll();

        Assert.Equal("real answers client", await Network.Until(answer, S(3)));
        Assert.Empty(neighbour.Strays);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_keep_their_order_when_they_change_from_the_flow_to_the_address()
    {
        Party server = Start("server"), real = Start("real");
        Start("neighbour");
        Network.Everywhere().Delay(Ms(20)).Lose(0.05);
        Network.NameServer.Point("real", "neighbour");
        var sender = await real.Introduce(server, Network);

        for (var i = 0; i < 500; i++)
        {
            if (i == 100)
            {
                server.Select(real.Address).Tell("keeps the dial going");
                Network.NameServer.Correct("real");
            }
            sender.Tell(i);
            await Network.Advance(Ms(10));
        }

        await Network.Until(() => real.Got<int>().Count == 500, S(5));
        Assert.Equal(Enumerable.Range(0, 500), real.Got<int>());
        Assert.Equal("real:9000", Assert.Single(server.Node.Udp.Peers()).Peer.HostAndPort);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_connection_outlasts_an_outage_behind_a_firewall_that_admits_no_new_flows(bool sendsMeanwhile)
    {
        var firewall = Network.CreateFirewall("client");
        Party client = Start("client"), server = Start("server");
        await Network.Until(client.Ask(server), S(1));
        firewall.AdmitNoNewFlows();
        Network.Isolate("client");
        if (sendsMeanwhile)
            client.Select(server.Address).Tell(1);
        await Network.Advance(S(20));

        Network.HealAll();

        Assert.Equal("server answers client", await Network.Until(client.Ask(server), S(3)));
        Assert.Equal(sendsMeanwhile ? [1] : [], server.Got<int>());
    }

    private Party Start(string name, string? claims = null, string settings = "") => new(Network, name, claims, settings);
}
