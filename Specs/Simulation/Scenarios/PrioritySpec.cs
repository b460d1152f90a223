using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>Priorities of the channels on a saturated link.</summary>
public class PrioritySpec
{
    private static readonly LinkConditions _hundredMegabits = new()
    {
        Bandwidth = 12_500_000,
        Latency = FromMilliseconds(5),
        Queue = 64 << 10,
    };

    [Fact]
    public void Bulk_traffic_does_not_delay_control_messages()
    {
        var nodes = new TwoNodes(_hundredMegabits).Connected();
        nodes.Feed(LaneIds.Bulk, 100_000, 1_000);
        nodes.Run(FromSeconds(1));
        var sentAt = new Dictionary<long, long>();
        var worst = 0L;
        nodes.Link.Account.OnDelivered = (channel, number) =>
        {
            if (channel == LaneIds.Control)
                worst = Math.Max(worst, nodes.NowNanos - sentAt[number]);
        };
        for (var i = 0; i < 100; i++)
        {
            sentAt[i] = nodes.NowNanos;
            Assert.Equal(SendResult.Accepted, nodes.Send(LaneIds.Control, 100));
            nodes.Run(FromMilliseconds(17));
        }
        Assert.True(nodes.Delivered > 250, $"{nodes.Delivered} messages: control stops bulk");
        Assert.Equal(100, sentAt.Count);
        // Three round trips of 10 ms, and 5 ms. This is enough to repair one loss of the control message.
        Assert.True(worst <= 35 * MonotonicNanos.PerMillisecond, $"the slowest control message took {worst / 1e6:f1} ms");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Bulk_keeps_its_share_beside_ordinary_traffic()
    {
        var nodes = new TwoNodes(_hundredMegabits).Connected();
        long bulk = 0, ordinary = 0;
        nodes.Link.Account.OnDelivered = (channel, _) =>
        {
            if (channel == LaneIds.Bulk)
                bulk++;
            else
                ordinary++;
        };
        nodes.Feed(LaneIds.Bulk, 10_000, 100_000);
        nodes.Feed(LaneIds.FirstOrdinary, 10_000, 100_000);
        nodes.Run(FromSeconds(3));
        Assert.InRange((double)bulk / (bulk + ordinary), 0.08, 0.14);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Ordinary_lanes_share_the_bandwidth_equally()
    {
        var nodes = new TwoNodes(_hundredMegabits).Connected();
        var counts = new int[ProtocolSettings.Default.LaneCount];
        nodes.Link.Account.OnDelivered = (channel, _) => counts[channel]++;
        for (var lane = 0; lane < ProtocolSettings.Default.OrdinaryLanes; lane++)
            nodes.Feed(LaneIds.FirstOrdinary + lane, 10_000, 100_000);
        nodes.Run(FromSeconds(2));
        var lanes = counts[LaneIds.FirstOrdinary..];
        Assert.True(lanes.Min() > 0.9 * lanes.Max(), string.Join(' ', lanes));
    }

    [Fact]
    public void A_lost_datagram_of_one_lane_does_not_delay_another()
    {
        var nodes = new TwoNodes().Connected();
        var order = new List<int>();
        nodes.Link.Account.OnDelivered = (channel, _) => order.Add(channel);
        nodes.AToB.Drops = (_, _) => true;
        nodes.Send(LaneIds.FirstOrdinary, 100);
        nodes.Run(FromMilliseconds(0.1));
        nodes.AToB.Drops = null;
        nodes.Send(LaneIds.FirstOrdinary + 1, 100);
        nodes.Run(FromMilliseconds(100));
        Assert.Equal([LaneIds.FirstOrdinary + 1, LaneIds.FirstOrdinary], order);
    }
}
