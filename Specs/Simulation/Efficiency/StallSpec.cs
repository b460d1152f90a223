using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using ActorUdp.Specs.Simulation.Scenarios;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>Both hosts are busy, so their processes often don't run for up to 60 ms. Such a delay is not a queue.</summary>
public class StallSpec
{
    private const int Size = 5_000;
    private const int Bandwidth = 1_250_000;

    [Fact]
    [Trait("Category", "Slow")]
    public void A_transfer_between_busy_hosts_soon_uses_more_than_a_third_of_a_slow_path()
    {
        for (var seed = 1; seed <= 40; seed++)
        {
            var nodes = new TwoNodes(
                new LinkConditions { Bandwidth = Bandwidth, Latency = FromMilliseconds(20), Queue = 50_000 }, seed: seed)
                .Connected();
            var random = new Random(seed);
            nodes.RunBusy(FromSeconds(1), random, longestRun: 100, longestStall: 60, unit: FromMilliseconds(1));
            var before = nodes.Delivered;
            nodes.Feed(LaneIds.Bulk, Size, long.MaxValue);
            nodes.RunBusy(FromSeconds(2), random, longestRun: 100, longestStall: 60, unit: FromMilliseconds(1));
            var share = (double)(nodes.Delivered - before) * Size / (2 * Bandwidth);
            Assert.True(share >= 0.35, $"seed {seed}: {share:p0}; {nodes.Stats}");
        }
    }
}
