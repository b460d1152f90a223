using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>Throughput and retransmissions on different links.</summary>
public class TransferSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    // What the manual advises for a lossy link that nobody shares.
    private static readonly ProtocolSettings _fixed =
        ProtocolSettings.Default with { CongestionControl = CongestionControl.Fixed, FixedWindow = 64 << 10 };

    [Fact]
    public void A_hundred_thousand_small_messages_arrive_in_order()
    {
        var nodes = new TwoNodes().Connected();
        nodes.Feed(Lane, 100, 100_000);
        Deliver(nodes, 100_000, FromSeconds(2));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_message_of_64_MiB_arrives()
    {
        var nodes = new TwoNodes().Connected();
        Assert.Equal(SendResult.Accepted, nodes.Send(LaneIds.Bulk, 64 << 20));
        Deliver(nodes, 1, FromSeconds(5));
    }

    [Fact]
    public void A_message_of_16_MiB_arrives_through_ten_percent_loss()
    {
        var nodes = new TwoNodes(new LinkConditions { Loss = LossModel.Random(0.1) }, _fixed).Connected();
        Assert.Equal(SendResult.Accepted, nodes.Send(LaneIds.Bulk, 16 << 20));
        Deliver(nodes, 1, FromSeconds(5));
    }

    [Fact]
    public void A_link_that_loses_thirty_percent_in_both_directions_carries_megabytes_per_second()
    {
        var nodes = new TwoNodes(new LinkConditions { Loss = LossModel.Random(0.3) }, _fixed).Connected();
        nodes.Feed(Lane, 1_000, 10_000);
        Deliver(nodes, 10_000, FromSeconds(4));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_link_that_loses_duplicates_reorders_and_damages_carries_five_megabytes_per_second()
    {
        var nodes = new TwoNodes(new LinkConditions
        {
            Latency = FromMilliseconds(0.25),
            Loss = LossModel.Random(0.05),
            Duplication = 0.02,
            Reordering = 0.05,
            ReorderDelay = FromMilliseconds(3),
            Corruption = 0.01,
            Mtu = 1_200,
        }, _fixed).Connected();
        nodes.Feed(LaneIds.Bulk, 16_000, 2_000);
        Deliver(nodes, 2_000, FromSeconds(32_000_000 / 5e6));
        Assert.True(nodes.B.Count(Verdict.BadChecksum) > 100, "few damaged datagrams are detected");
        Assert.True(nodes.B.Count(Verdict.Duplicate) > 100, "few duplicates are detected");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(12_500_000, 5, 64 << 10)]
    [InlineData(1_250_000, 20, 64 << 10)]
    [InlineData(125_000_000, 1, 512 << 10)]
    public void A_transfer_uses_ninety_percent_of_a_bottleneck(int bandwidth, int latency, int queue)
    {
        var nodes = new TwoNodes(new LinkConditions
        {
            Bandwidth = bandwidth,
            Latency = FromMilliseconds(latency),
            Queue = queue,
        }).Connected();
        const int Size = 10_000;
        var count = Math.Min(4_000, bandwidth * 4 / Size);
        var start = nodes.NowNanos;
        nodes.Feed(Lane, Size, count);
        Deliver(nodes, count, FromSeconds(60));
        var seconds = (double)(nodes.NowNanos - start) / MonotonicNanos.PerSecond;
        var goodput = count * (double)Size / seconds;
        Assert.True(goodput >= 0.9 * bandwidth, $"{goodput / 1e6:f2} of {bandwidth / 1e6:f2} MB/s");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0.01)]
    [InlineData(0.05)]
    [InlineData(0.1)]
    public void Retransmissions_hardly_exceed_losses(double loss)
    {
        var nodes = new TwoNodes(new LinkConditions
        {
            Loss = LossModel.Random(loss),
            Mtu = 1_200,
            // Without a limit a whole window arrives at once, with more gaps than fit into one ACK.
            Bandwidth = 250_000_000,
            Queue = 8 << 20,
        }).Connected();
        nodes.Feed(Lane, 1_000, 20_000);
        Deliver(nodes, 20_000, FromSeconds(60));
        var again = nodes.Stats.BytesRetransmitted / 1_150.0;
        var lost = nodes.AToB.Counters.Lost;
        Assert.True(again <= 1.15 * lost, $"{again:f0} datagrams were retransmitted, {lost} were lost");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(50_000_000, CongestionControl.Bounded)]
    [InlineData(50_000_000, CongestionControl.Cubic)]
    [InlineData(250_000_000, CongestionControl.Bounded)]
    [InlineData(250_000_000, CongestionControl.Cubic)]
    public void The_sender_adapts_to_reordering_and_avoids_spurious_retransmissions(long bandwidth, CongestionControl control)
    {
        var conditions = new LinkConditions
        {
            Reordering = 0.05,
            ReorderDelay = FromMilliseconds(2),
            Bandwidth = bandwidth,
            Queue = 8 << 20,
            // Retransmissions are counted in datagrams of this size.
            Mtu = 1_200,
        };
        var nodes = new TwoNodes(conditions, ProtocolSettings.Default with { CongestionControl = control }).Connected();
        nodes.Feed(Lane, 1_000, 5_000);
        Deliver(nodes, 5_000, FromSeconds(5));
        var learned = nodes.Stats;
        nodes.Feed(Lane, 1_000, 20_000);
        Deliver(nodes, 25_000, FromSeconds(5));
        var stats = nodes.Stats;
        var again = (stats.BytesRetransmitted - learned.BytesRetransmitted) / 1_150.0;
        var sent = stats.PacketsSent - learned.PacketsSent;
        Assert.True(again < 0.01 * sent, $"{again:f0} of {sent} datagrams were retransmitted without a loss");
    }

    [Fact]
    public void Datagrams_of_64_KiB_carry_all_channels()
    {
        var settings = ProtocolSettings.Default with { DatagramSize = Datagram.MaximumSize };
        var nodes = new TwoNodes(new LinkConditions { Loss = LossModel.Random(0.02) }, settings).Connected();
        nodes.Feed(Lane, 100_000, 500);
        nodes.Feed(LaneIds.Control, 100, 500);
        Deliver(nodes, 1_000, FromSeconds(10));
    }

    [Fact]
    public void The_smaller_datagram_size_of_the_two_ends_is_used()
    {
        var large = ProtocolSettings.Default with { DatagramSize = 9_000 };
        var small = ProtocolSettings.Default with { MaximumDatagramSize = 1_200 };
        var nodes = new TwoNodes(LinkConditions.Perfect with { Mtu = 1_200 }, large, small).Connected();
        nodes.Feed(Lane, 5_000, 100);
        Deliver(nodes, 100, FromSeconds(1));
    }

    private static void Deliver(TwoNodes nodes, long count, TimeSpan limit)
    {
        nodes.Await(() => nodes.Delivered == count, limit);
        nodes.Settle();
    }
}
