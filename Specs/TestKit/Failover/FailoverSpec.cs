using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Cluster.Routing;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Remote;
using Akka.Routing;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary><c>fast-failover</c>, and nodes that were removed while they were paused. Requests are sent twice a second.</summary>
public sealed class FailoverSpec : NetworkSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("d", "", 1.5)]
    [InlineData("a", "", 2.5)]
    [InlineData("d", "akka.cluster.sharding.remember-entities = on", 1.5)]
    [InlineData("a", "akka.cluster.sharding.remember-entities = on", 2.5)]
    [InlineData("d", "actor-udp { send-socket = shared, fast-failover-port = 9001 }", 1.5)]
    public async Task Entities_and_singletons_continue_soon_after_a_crash(string victim, string settings, double seconds)
    {
        using var metrics = new CollectedMetrics();
        await using var shop = await ShopCluster.Start(4, ShopCluster.On + settings);
        var member = shop[victim].SelfUniqueAddress;
        Assert.NotEmpty(shop.ActorsOn(victim));

        await shop.Crash(victim);

        Assert.InRange(await shop.AllAnswer(), S(0), S(seconds));
        await shop.Network.Advance(S(1));
        Assert.Null(shop.FirstTwice);
        Assert.Equal(
            new MemberEnded(member, EndProof.PortsClosed, Votes: 3, Members: 4), Assert.Single(shop.Events<MemberEnded>("b")));
        var completed = Assert.Single(shop.Events<FailoverCompleted>("b"));
        Assert.Equal(member, completed.Member);
        Assert.Contains(
            completed.Duration.TotalSeconds, metrics.Recorded("actorudp.failover.duration", shop.Network["b"].Address));
        Assert.Contains(shop.Events<Warning>("b"), line =>
            $"{line.Message}".StartsWith($"The process of {member.Address}", StringComparison.Ordinal));
    }

    /// <summary>
    /// The leader sees the removal first, and asks the coordinator, which still names the region of the dead node.
    /// </summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_region_that_is_told_an_outdated_home_asks_again()
    {
        await using var shop = new ShopCluster(seed: 1, ShopCluster.On);
        await shop.Start(4, order: "dabc");
        Assert.NotEmpty(shop.ActorsOn("c"));
        await shop.Crash("c");
        await shop.Network.Until(() => shop["a"].State.Members.Count == 3, S(30));
        Assert.Equal(4, shop["d"].State.Members.Count);

        await shop.Network.AtOnce(() => shop.AskAll("a"));

        Assert.InRange(await shop.AllAnswer(), S(0), S(8));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a")]
    [InlineData("c")]
    public async Task A_node_that_restarts_at_once_is_replaced_and_joins_again(string victim)
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On);

        await shop.Restart(victim);

        Assert.InRange(await shop.AllAnswer(), S(0), S(2.5));
        await shop.Network.Until(() => shop.IsUp(victim), S(60));
        await shop.Network.Advance(S(30));
        Assert.True(shop.IsUp(victim));
        Assert.Single(shop.Events<FailoverCompleted>("b"));
        Assert.Null(shop.FirstTwice);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Two_of_five_nodes_may_crash_together_and_one_after_an_orderly_leave()
    {
        await using var shop = await ShopCluster.Start(6, ShopCluster.On);
        await shop.Network.Stop("f");
        await shop.Network.Advance(S(2));

        await shop.Crash("a");
        await shop.Crash("b");

        Assert.InRange(await shop.AllAnswer(), S(0), S(3));
        Assert.Equal(2, shop.Events<MemberEnded>("c").Length);
        Assert.Null(shop.FirstTwice);
    }

    [Fact]
    public async Task Death_watch_routers_topics_and_clients_follow_at_once()
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On);
        var system = shop.Network["a"].System;
        TestProbe[] workers = [.. shop.Running.Select(node => CreateTestProbe(node.System))];
        foreach (var (node, worker) in shop.Running.Zip(workers))
        {
            var forwarder = node.System.ActorOf(Props.Create(() => new Forwarder(worker)), "worker");
            DistributedPubSub.Get(node.System).Mediator.Tell(new Put(forwarder));
            ClusterClientReceptionist.Get(node.System).RegisterService(forwarder);
        }
        var router = system.ActorOf(new ClusterRouterGroup(new RoundRobinGroup("/user/worker"), new(10, ["/user/worker"], true))
            .Props());
        var client = system.ActorOf(ClusterClient.Props(
            ClusterClientSettings.Create(system)
                .WithInitialContacts([new RootActorPath(shop["b"].SelfAddress) / "system" / "receptionist"])));
        var watcher = CreateTestProbe(system);
        watcher.Watch(((ExtendedActorSystem)system).Provider.ResolveActorRef($"{shop["c"].SelfAddress}/user/worker"));
        await shop.Network.Advance(S(5));

        await shop.Crash("c");
        await shop.Network.Advance(S(1.5));
        for (var i = 0; i < 10; i++)
        {
            router.Tell("router");
            DistributedPubSub.Get(system).Mediator.Tell(new Send("/user/worker", "mediator"));
            client.Tell(new ClusterClient.Send("/user/worker", "client"));
        }
        await shop.Network.Advance(S(0.1));

        Assert.Single(All<Terminated>(watcher));
        Assert.Equal(30, workers[..2].Sum(worker => All<string>(worker).Count));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(3, "", "")]
    [InlineData(2, "ab", "")]
    [InlineData(4, "abd", "")]
    [InlineData(3, "abc", "lost machine")]
    [InlineData(3, "abc", "hang")]
    public async Task Without_the_proofs_of_most_members_Akkas_times_apply(int nodes, string withSetting, string fault)
    {
        await using var shop = new ShopCluster(seed: 1, "");
        await shop.Start(nodes, name => withSetting.Contains(name, StringComparison.Ordinal) ? ShopCluster.On : "");
        var victim = shop.Running.Last().Name;

        if (fault == "lost machine")
            shop.Network.Isolate(victim);
        if (fault == "hang")
            shop.Network.Pause(victim);
        else
            await shop.Crash(victim);

        Assert.InRange(await shop.AllAnswer(), S(40), S(60));
        Assert.Empty(shop.Events<MemberEnded>());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("abcd", "")]
    [InlineData("abc", "abc")]
    public async Task A_node_that_anybody_hears_stays_despite_false_proofs(string misled, string unreachable)
    {
        await using var shop = await ShopCluster.Start(5, ShopCluster.On);

        await shop.Network.AtOnce(() =>
        {
            foreach (var name in misled)
                shop.Network.ForgeEnd($"{name}", "e");
            foreach (var name in unreachable)
                shop.Network.Reject("e", $"{name}");
        });
        await shop.Network.Advance(S(2));

        // The proofs don't count later either.
        shop.Network.Isolate("e");
        await shop.Network.Advance(S(5));
        shop.Network.HealAll();
        await shop.Network.Advance(S(10));

        Assert.Empty(shop.Events<MemberEnded>());
        Assert.True(shop.IsUp("e"));
        await shop.Crash("e");
        Assert.InRange(await shop.AllAnswer(), S(0), S(1.5));
        Assert.NotEmpty(shop.Events<MemberEnded>());
    }

    /// <summary>A new coordinator would at once move the shards of the node that was removed without a proof.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Singletons_wait_while_a_node_that_was_removed_on_suspicion_may_still_run(bool restarts)
    {
        await using var shop = await ShopCluster.Start(5, ShopCluster.On);
        var separated = shop["e"].SelfAddress;
        shop.Network.Isolate("e");
        shop["b"].Down(separated);
        await shop.Network.Until(() => shop["b"].State.Members.Count == 4, S(30));

        await (restarts ? shop.Restart("a") : shop.Crash("a"));
        await shop.Network.Advance(S(15));

        Assert.Single(shop.Events<MemberEnded>("b"));
        Assert.DoesNotContain(ShopCluster.Singleton, shop.ActorsOn("b"));
        Assert.Empty(shop.Events<FailoverCompleted>());
        await shop.Network.Until(() => shop.ActorsOn("b").Contains(ShopCluster.Singleton), S(6));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a")]
    [InlineData("c")]
    public async Task A_node_that_was_removed_while_it_was_paused_ends_its_actors_at_once(string victim)
    {
        await using var shop = await ShopCluster.Start(3, "");
        shop.Network.Pause(victim);
        await shop.Network.Advance(S(60));
        Assert.NotEmpty(shop.ActorsOn(victim));

        shop.Network.Resume(victim);

        await shop.Network.Until(() => shop.ActorsOn(victim).Length == 0, S(1));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_quarantine_alone_ends_no_node()
    {
        await using var shop = await ShopCluster.Start(3, "");
        var (address, uid) = (shop["c"].SelfAddress, shop["c"].SelfUniqueAddress.Uid);
        var refusals = Events(shop.Network["c"], typeof(ThisActorSystemQuarantinedEvent));

        foreach (var name in (string[])["a", "b"])
            ((IRemoteActorRefProvider)((ExtendedActorSystem)shop.Network[name].System).Provider).Quarantine(address, uid);
        await shop.Network.Advance(S(10));

        Assert.Equal(2, All(refusals).Count);
        Assert.Equal(MemberStatus.Up, shop["c"].SelfMember.Status);
    }

    private sealed class Forwarder(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Forward(message);
    }
}
