using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Akka.Coordination;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>If a member is lost and <c>fast-failover</c> can't act, one line says why.</summary>
public sealed class ExplanationSpec : NetworkSpec
{
    private const string Line = "Fast failover can't";

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(2, "ab", "crash", "the cluster has too few members: 2 with it")]
    [InlineData(4, "abd", "crash", "too few members have a proof of its end: 2 of 4")]
    [InlineData(3, "ab", "crash", "it doesn't have actor-udp.fast-failover")]
    [InlineData(3, "abc", "hang", "there is no proof of its end: it may hang")]
    public async Task Without_a_proof(int nodes, string withSetting, string fault, string why)
    {
        await using var shop = new ShopCluster(seed: 1, "");
        await shop.Start(nodes, name => withSetting.Contains(name, StringComparison.Ordinal) ? ShopCluster.On : "");
        var victim = shop.Running.Last().Name;

        if (fault == "hang")
            shop.Network.Pause(victim);
        else
            await shop.Crash(victim);
        await shop.AllAnswer();

        var line = Assert.Single(shop.Warnings("a", Line));
        Assert.StartsWith($"{Line} remove {shop[victim].SelfAddress}: ", line, StringComparison.Ordinal);
        Assert.Contains(why, line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_is_killed_before_anybody_watches_it()
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On);
        shop.Network.Everywhere().Delay(Ms(5));
        shop.Join("j");
        await shop.Network.Until(() => shop.Running.Any(node => shop.StatusOf("j", node.Name) is not null), S(30));

        await shop.Crash("j");
        await shop.Network.Advance(S(15));

        Assert.Contains("no idle connection to it yet", Assert.Single(shop.Warnings("b", Line)), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_downs_itself()
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On);

        shop["c"].Down(shop["c"].SelfAddress);
        await shop.Pass(S(15));

        Assert.Contains("stopped without an orderly leave", Assert.Single(shop.Warnings("a", Line)), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Its_own_questions_to_a_dead_node_are_no_dead_letters()
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On);
        var provider = ((ExtendedActorSystem)shop.Network["a"].System).Provider;
        await shop.Crash("c");
        await shop.AllAnswer();
        var letters = Events(shop.Network["a"], typeof(DeadLetter));

        foreach (var path in (string[])["/system/actor-udp-failover", "/user/worker"])
            provider.ResolveActorRef($"{shop["c"].SelfAddress}{path}").Tell(new byte[38]);
        await shop.Network.Advance(S(30));

        Assert.Equal("worker", Assert.Single(All<DeadLetter>(letters), letter => letter.Message is byte[]).Recipient.Path.Name);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Another_member_is_unreachable()
    {
        await using var shop = await ShopCluster.Start(5, ShopCluster.On);
        shop.Network.Pause("e");
        await shop.Network.Advance(S(8));

        await shop.Crash("d");
        await shop.Network.Advance(S(5));

        Assert.StartsWith(
            $"{Line} remove {shop["d"].SelfAddress}: {shop["e"].SelfAddress} is unreachable",
            Assert.Single(shop.Warnings("a", $"{Line} remove {shop["d"].SelfAddress}")), StringComparison.Ordinal);
        shop.Network.Resume("e");
        Assert.InRange(await shop.AllAnswer(), S(0), S(8));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("singleton", "/system/sharding/ordersCoordinator, /user/manager")]
    [InlineData("sharding", "/system/sharding/orders")]
    public async Task A_lease_must_expire(string section, string hosts)
    {
        await using var shop = await ShopCluster.Start(3, ShopCluster.On + $$"""
            akka.cluster.{{section}}.use-lease = lease
            lease.lease-class = "{{typeof(GrantedLease).AssemblyQualifiedName}}"
            """);

        await shop.Crash("a");
        await shop.Network.Until(() => shop.Events<FailoverCompleted>("b") is not [], S(2));

        Assert.Contains(
            $"held one for {hosts}, the next host waits", Assert.Single(shop.Warnings("b", Line)), StringComparison.Ordinal);
    }

    public sealed class GrantedLease(LeaseSettings settings) : Lease(settings)
    {
        public override Task<bool> Acquire() => Task.FromResult(true);

        public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => Acquire();

        public override Task<bool> Release() => Task.FromResult(true);

        public override bool CheckLease() => true;
    }
}
