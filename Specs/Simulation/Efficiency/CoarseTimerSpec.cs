using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using ActorUdp.Specs.Simulation.Scenarios;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>Timers that only fire every 15.6 ms, as on Windows.</summary>
public class CoarseTimerSpec
{
    private const int Size = 100_000;

    /// <param name="megabits">The bandwidth in Mbit/s.</param>
    /// <param name="milliseconds">The RTT.</param>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(20, 5)]
    [InlineData(100, 20)]
    [InlineData(1_000, 100)]
    public void A_transfer_over_a_network_is_about_as_fast_as_with_fine_ones(double megabits, double milliseconds)
    {
        (var fine, var coarse) = (RateWith(1), RateWith(15.6));

        Assert.True(coarse >= 0.9 * fine, $"{coarse:f1} MB/s, and {fine:f1} MB/s with timers of 1 ms");

        double RateWith(double tick)
        {
            var bandwidth = (long)(megabits * 1e6 / 8);
            var nodes = new TwoNodes(
                new LinkConditions
                {
                    Bandwidth = bandwidth,
                    Latency = TimeSpan.FromMilliseconds(milliseconds / 2),
                    Queue = Math.Max(128 << 10, (long)(bandwidth * milliseconds / 1e3)),
                },
                tick: TimeSpan.FromMilliseconds(tick)).Connected();
            nodes.Feed(LaneIds.Bulk, Size, long.MaxValue);
            nodes.Run(TimeSpan.FromSeconds(2));
            var before = nodes.Delivered;
            nodes.Run(TimeSpan.FromSeconds(3));
            return (nodes.Delivered - before) * Size / 3 / 1e6;
        }
    }
}
