using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Persistence;

namespace ActorUdp.Specs.Applications;

/// <summary>What a first test easily gets wrong either works, or fails with its cause.</summary>
public sealed class PitfallSpec : NetworkSpec
{
    private const string Member =
        "akka { actor.provider = cluster, loggers = [] }\nakka.cluster.sharding.state-store-mode = ddata\n";

    [Fact]
    public async Task A_message_to_the_programs_own_port_names_the_simulated_one()
    {
        const string Hocon = "akka { actor.provider = remote, loggers = [], remote.dot-netty.tcp.port = 4053 }";
        var a = Network.CreateNode("a", Hocon, _ => { });
        Network.CreateNode("b", Hocon, _ => { });
        var selection = a.System.ActorSelection("akka.tcp://b@b:4053/user/cart");

        var timeout = await Assert.ThrowsAsync<AskTimeoutException>(() => Until(selection.Ask("add", S(1))));

        Assert.Contains("sent to b:4053, which b has in production", timeout.Message, StringComparison.Ordinal);
        Assert.Contains("Use b:9000", timeout.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("region")]
    [InlineData("singleton")]
    public async Task A_timeout_names_a_role_that_no_node_has(string kind)
    {
        var system = Network.CreateNode("a", Member, _ => { }).System;
        ClusterSingleton.Get(system);
        var target = kind == "region"
            ? StartCarts(system, role: "backend")
            : system.ActorOf(
                ClusterSingletonProxy.Props("/user/carts", ClusterSingletonProxySettings.Create(system).WithRole("backend")));

        var timeout = await Assert.ThrowsAsync<AskTimeoutException>(() => Until(target.Ask("add", S(1))));

        Assert.Contains("on a needs the role 'backend', but no running node has it", timeout.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recovery_fails_if_the_default_journal_has_lost_its_events()
    {
        await StoreAndRestart("");

        var timeout = await Assert.ThrowsAsync<AskTimeoutException>(() => Add("a"));

        Assert.Contains("'cart' has lost its events", timeout.Message, StringComparison.Ordinal);
        Assert.Contains("CreateDatabase", timeout.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_journal_in_memory_that_the_application_has_chosen_loses_its_events_with_a_warning()
    {
        await StoreAndRestart("akka.persistence.journal.plugin = akka.persistence.journal.inmem");

        Assert.Equal(1, await Add("a"));
        Assert.Contains("'cart' has lost its events", Assert.Single(Network.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_node_may_keep_events_with_the_same_ID_in_memory()
    {
        foreach (var name in (string[])["a", "b"])
        {
            Network.CreateNode(name, Member, system => system.ActorOf<Cart>("cart"));
            Assert.Equal(1, await Add(name));
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0)]
    [InlineData(0.5)]
    public async Task Leaves_overlap_at_the_times_that_the_test_chooses(double offset)
    {
        foreach (var name in (string[])["a", "b", "c"])
            Network.CreateNode(name, Member, _ => { });
        await MembersUp(3);
        var began = Network.Elapsed;

        var first = Network.Stop("b");
        if (offset > 0)
            await Network.Advance(S(offset));
        var second = Network.Stop("c");
        Assert.Equal((began + S(offset), true), (Network.Elapsed, Network["b"].IsRunning));
        await Task.WhenAll(first, second);

        Assert.Equal(["a"], Network.Nodes.Where(node => node.IsRunning).Select(node => node.Name));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_also_stops_if_nobody_awaits_that()
    {
        await using var network = new SimulatedNetwork(seed: 7, SimulatedTime.Virtual);
        var system = network.CreateNode("a", Member, _ => { }).System;
        await network.Advance(S(5));

        _ = network.Stop("a");

        await system.WhenTerminated.WaitAsync(Limit);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_shard_with_a_lease_stops(bool isAvailable)
    {
        const string Lease = """
            akka.cluster.sharding.use-lease = lease
            lease.lease-class = "Akka.Coordination.Azure.AzureLease, Akka.Coordination.Azure"
            """;
        IActorRef? region = null;
        Network.CreateNode("a", Member + Lease, system => region = StartCarts(system, role: null));
        await Until(region.Ask("cart", Limit));
        Assert.NotNull(Network.Leases.OwnerOf("cluster-shard-carts-0"));
        Network.Leases.IsAvailable = isAvailable;

        await Network.Stop("a");

        Assert.Equal(isAvailable, Network.Leases.OwnerOf("cluster-shard-carts-0") is null);
    }

    private static IActorRef StartCarts(ActorSystem system, string? role)
    {
        var sharding = ClusterSharding.Get(system);
        var settings = ClusterShardingSettings.Create(system).WithRole(role);
        return sharding.Start("carts", Props.Create<Cart>(), settings, HashCodeMessageExtractor.Create(1, id => id as string));
    }

    private async Task StoreAndRestart(string hocon)
    {
        Network.CreateNode("a", $"akka.loggers = []\n{hocon}", system => system.ActorOf<Cart>("cart"));
        Assert.Equal(1, await Add("a"));
        await Network.Restart("a");
    }

    private Task<long> Add(string node) => Until(Network[node].System.ActorSelection("/user/cart").Ask<long>("add", S(5)));

    private sealed class Cart : ReceivePersistentActor
    {
        public Cart()
        {
            Recover<string>(_ => { });
            Command<string>(item => Persist(item, _ => Sender.Tell(LastSequenceNr)));
        }

        public override string PersistenceId => "cart";
    }
}
