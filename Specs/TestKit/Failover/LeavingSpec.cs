using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary><c>fast-failover</c> while members come and go. Node a is the oldest, and b its successor.</summary>
public sealed class LeavingSpec : NetworkSpec
{
    /// <summary>
    /// After 10 s, the phase <c>cluster-exiting</c> times out, and Akka confirms the exit. The singleton still runs.
    /// </summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(4, 19)]
    [InlineData(14, 22)]
    [InlineData(14, 40)]
    public async Task A_singleton_that_stops_late_is_not_started_because_its_successor_crashes(int crashAfter, int job)
    {
        await using var shop = await ShopCluster.Start(4, ShopCluster.On + AkkasTimes.Settings);
        await LeaveWithBusySingleton(shop, job);
        await shop.Pass(S(crashAfter));

        await shop.Crash("b");

        Assert.True(await shop.Pass(S(job), () => shop.ActorsOn("a") is []));
        Assert.True(await shop.Pass(S(2.5), () => shop.ActorsOn("c").Contains(ShopCluster.Singleton)));
        Assert.Null(shop.FirstTwice);
        Assert.Contains("@a:9000", Assert.Single(shop.Warnings("c", "Fast failover can't")), StringComparison.Ordinal);
    }

    /// <summary>The first node with a role starts its singletons without asking anybody.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Nor_is_it_started_by_a_new_node_that_replaces_the_last_one_with_its_role()
    {
        const string Role = "akka.cluster.roles = [billing]";
        await using var shop = new ShopCluster(seed: 1, ShopCluster.On + AkkasTimes.Settings
            + "akka.cluster { singleton.role = billing, singleton-proxy.role = billing }");
        await shop.Start(4, name => name is "a" or "b" ? Role : "");
        await LeaveWithBusySingleton(shop, job: 29);
        Assert.True(await shop.Pass(S(30), () => shop.StatusOf("a", "c") is null && shop.StatusOf("a", "d") is null));

        await shop.Crash("b");
        shop.Join("j", Role, seed: "c");

        Assert.True(await shop.Pass(S(40), () => shop.ActorsOn("j").Contains(ShopCluster.Singleton)));
        Assert.Null(shop.FirstTwice);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_singleton_with_a_longer_margin_than_the_cluster_keeps_it()
    {
        await using var shop = new ShopCluster(seed: 1, ShopCluster.On + AkkasTimes.Settings) { SingletonMargin = S(90) };
        await shop.Start(4);
        await LeaveWithBusySingleton(shop, job: 75);
        shop.Network.Isolate("a");
        Assert.True(await shop.Pass(S(30), () => shop.StatusOf("a", "c") is null && shop.StatusOf("a", "d") is null));

        await shop.Crash("b");

        Assert.True(await shop.Pass(S(100), () => shop.ActorsOn("c").Contains(ShopCluster.Singleton)));
        Assert.Null(shop.FirstTwice);
    }

    /// <summary>The phase <c>cluster-sharding-shutdown-region</c> times out after 10 s, and then the node leaves.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(1)]
    [InlineData(9.5)]
    [InlineData(10.5)]
    [InlineData(16)]
    public async Task Entities_that_stop_late_are_not_started_because_the_coordinator_crashes(double crashAfter)
    {
        await using var shop = await ShopCluster.Start(5, ShopCluster.On + AkkasTimes.Settings);
        LongJob.Of(shop.Network["e"]).Duration = S(29);
        shop.Leave("e");
        await shop.Pass(S(crashAfter));

        await shop.Crash("a");

        Assert.NotEmpty(shop.ActorsOn("e"));
        Assert.True(await shop.Pass(S(30), () => shop.ActorsOn("e") is []));
        Assert.InRange(await shop.AllAnswer(), S(0), S(2.5));
        Assert.Null(shop.FirstTwice);
    }

    /// <summary>
    /// With these times, Akka makes the old host stop its singleton 12 s after its exit, and the next one starts at 16 s.
    /// </summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_leaving_node_that_is_cut_off_stops_its_singleton_in_time()
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On + AkkasTimes.Settings + """
            akka.cluster.split-brain-resolver.stable-after = 10 s
            akka.coordinated-shutdown.phases.cluster-exiting.timeout = 60 s
            """);
        shop.Leave("a");
        Assert.True(await shop.Pass(S(30), () => shop.StatusOf("a", "a") == MemberStatus.Exiting));

        shop.Network.OneWay("b", "a").Blackhole();
        await shop.Pass(Ms(100));
        shop.Network.Isolate("a");

        Assert.True(await shop.Pass(S(30), () => shop.ActorsOn("b").Contains(ShopCluster.Singleton)));
        Assert.Null(shop.FirstTwice);
    }

    /// <summary>After 12 s, the node is already removed.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(15)]
    public async Task A_singleton_starts_soon_if_its_host_is_killed_during_the_hand_over(int killAfter)
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On + AkkasTimes.Settings);
        await LeaveWithBusySingleton(shop, job: 60);
        await shop.Pass(S(killAfter));

        await shop.Crash("a");

        Assert.InRange(await shop.AllAnswer(), S(0), S(2.5));
        Assert.Null(shop.FirstTwice);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a", "b")]
    [InlineData("a", "c")]
    [InlineData("d", "a")]
    public async Task An_ordinary_leave_does_not_delay_the_next_failover(string leaves, string crashes)
    {
        await using var shop = await ShopCluster.Start(4, ShopCluster.On);
        await shop.Network.Stop(leaves);

        await shop.Crash(crashes);

        Assert.InRange(await shop.AllAnswer(), S(0), S(2.5));
        Assert.Null(shop.FirstTwice);
        Assert.All(shop.Running, node => Assert.Empty(shop.Warnings(node.Name, "Fast failover can't")));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_without_the_setting_that_has_left_keeps_its_margin()
    {
        await using var shop = new ShopCluster(seed: 1, "");
        await shop.Start(5, name => name == "e" ? "" : ShopCluster.On);
        await shop.Network.Stop("e");
        await shop.Network.Until(() => shop.Running.All(node => shop.StatusOf("e", node.Name) is null), S(30));

        await shop.Crash("a");

        Assert.InRange(await shop.AllAnswer(), S(20), S(25));
    }

    /// <summary>Akka wouldn't have removed either of them before its resolver has decided.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_is_cut_off_during_a_failover_keeps_its_margin()
    {
        await using var shop = await ShopCluster.Start(5, ShopCluster.On + AkkasTimes.Settings);
        LongJob.Of(shop.Network["e"]).Duration = S(10);
        await shop.Crash("a");
        await shop.Network.Until(() => shop.StatusOf("a", "b") is null, S(2));

        shop.Network.Isolate("e");

        Assert.True(await shop.Pass(S(60), () => shop.ActorsOn("b").Contains(ShopCluster.Singleton)));
        await shop.Pass(S(30));
        Assert.Null(shop.FirstTwice);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task So_does_one_that_is_cut_off_before_it_has_registered_with_the_new_coordinator()
    {
        await using var shop = await ShopCluster.Start(5, ShopCluster.On + AkkasTimes.Settings);
        LongJob.Of(shop.Network["e"]).Duration = S(10);
        await shop.Crash("a");
        await shop.Network.Until(() => shop.Events<FailoverCompleted>("b") is not [], S(2));
        await shop.Network.Advance(Ms(5));

        shop.Network.Isolate("e");

        await shop.Pass(S(70));
        Assert.Null(shop.FirstTwice);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_is_killed_while_it_is_joining_is_removed_soon()
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On);
        shop.Network.Everywhere().Delay(Ms(1));
        shop.Join("j");
        await shop.Network.Until(() => shop.Running.All(node => shop.StatusOf("j", node.Name) is not null), S(30));
        await shop.Network.Advance(Ms(100));

        await shop.Crash("j");

        await shop.Network.Until(() => shop.Events<FailoverCompleted>("b") is not [], S(1.5));
        await shop.Crash("c");
        Assert.InRange(await shop.AllAnswer(), S(0), S(1.5));
    }

    private static async Task LeaveWithBusySingleton(ShopCluster shop, int job)
    {
        // Its entities have moved when it is Leaving.
        shop.Leave("a");
        Assert.True(await shop.Pass(S(30), () => shop.StatusOf("a", "a") == MemberStatus.Leaving));
        LongJob.Of(shop.Network["a"]).Duration = S(job);
        Assert.True(await shop.Pass(S(30), () => shop.StatusOf("a", "b") == MemberStatus.Exiting));
    }
}
