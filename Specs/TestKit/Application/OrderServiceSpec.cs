using ActorUdp.Cli.Application;
using Xunit.Abstractions;

namespace ActorUdp.Specs.TestKit.Application;

/// <summary>The application of <c>bench deploy</c> and the demo, in virtual time.</summary>
public sealed class OrderServiceSpec(ITestOutputHelper output)
{
    private static readonly TimeSpan _time = TimeSpan.FromSeconds(3);

    [Fact]
    public async Task Neither_a_stable_cluster_nor_a_leaving_node_harms_traffic()
    {
        await using var service = await Start(seedOfB: "a");

        var stable = await service.Judge();
        await service.Work(_time / 3);
        await service.Leave("a");
        var left = await service.Judge();

        foreach (var (kind, verdict) in left)
            output.WriteLine($"{kind}: {verdict.Sent} sent; {SimulatedService.HarmOf(verdict)}");
        Assert.Equal(Enum.GetValues<Traffic>(), stable.Keys);
        Assert.All(stable.Values, verdict => Assert.Empty(SimulatedService.HarmOf(verdict)));
        Assert.All(left.Where(kind => !kind.Key.HasRule()), kind => Assert.Empty(SimulatedService.HarmOf(kind.Value)));
        Assert.All(left.Values, verdict => Assert.Empty(verdict.Twice.Concat(verdict.Repeated).Concat(verdict.Wrong)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_ledger_finds_the_actors_of_a_split_brain_and_the_losses_of_a_crash()
    {
        await using var service = await Start(seedOfB: "b");

        await service.Crash("b");

        var kinds = await service.Judge();
        Assert.All(kinds.Values, verdict => Assert.NotEmpty(verdict.Twice));
        Assert.NotEmpty(kinds[Traffic.Orders].Conflicts);
        Assert.NotEmpty(kinds[Traffic.Timers].Lost);
    }

    private static async Task<SimulatedService> Start(string seedOfB)
    {
        var service = new SimulatedService(seed: 1, "akka.cluster.sharding.rebalance-interval = 1 h");
        await service.Join("a", "a");
        await service.Join("b", seedOfB);
        await service.Network.Advance(_time);
        await service.Work(_time);
        return service;
    }
}
