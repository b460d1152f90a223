using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using ActorUdp.Specs.Simulation.Scenarios;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>Two bulk transfers share a bottleneck. The second starts when the first uses all of the bandwidth.</summary>
[Trait("Category", "Slow")]
public class FairnessSpec
{
    private const int Size = 10_000;
    private const int Bandwidth = 12_500_000;

    [Fact]
    public void Two_transfers_share_a_bottleneck_within_a_factor_of_two_and_use_it()
    {
        var nodes = new TwoNodes(new LinkConditions { Bandwidth = Bandwidth, Latency = FromMilliseconds(10), Queue = 250_000 });
        nodes.Feed(LaneIds.Bulk, Size, long.MaxValue);
        nodes.Run(FromSeconds(4));
        var other = nodes.AddSender();
        nodes.Feed(LaneIds.Bulk, Size, long.MaxValue, other);
        nodes.Run(FromSeconds(30));
        var (firstBefore, secondBefore) = (nodes.Delivered, other.Account.Delivered);
        nodes.Run(FromSeconds(10));
        var first = (nodes.Delivered - firstBefore) * Size / 10.0;
        var second = (other.Account.Delivered - secondBefore) * Size / 10.0;
        Assert.True(first + second >= 0.85 * Bandwidth, $"{first / 1e6:f2} and {second / 1e6:f2} of {Bandwidth / 1e6} MB/s");
        Assert.InRange(first / second, 0.5, 2);
    }
}
