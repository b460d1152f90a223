using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>Path MTU discovery, and detection of a decreased path MTU, by whole connections in virtual time.</summary>
public class PathMtuSpec
{
    [Theory]
    [InlineData(1_200)]
    [InlineData(1_280)]
    [InlineData(1_472)]
    [InlineData(4_000)]
    [InlineData(8_972)]
    [InlineData(20_000)]
    [InlineData(65_507)]
    public void A_transfer_discovers_the_path_MTU(int mtu)
    {
        var nodes = new TwoNodes(LinkConditions.Perfect with { Mtu = mtu }).Connected();
        Transfer(nodes, 1_000);
        var stats = nodes.Stats;
        Assert.InRange(stats.PathDatagramSize, mtu - Math.Max(16, mtu / 64) - 1, mtu);
        Assert.True(stats.PathProbes <= 60, $"{stats}");
        // Lost probes don't count as packet loss, and cause neither retransmissions nor probe timeouts.
        Assert.Equal((0, 0, 0), (stats.PacketsLost, stats.BytesRetransmitted, stats.ProbeTimeouts));
    }

    [Fact]
    public void A_larger_path_MTU_reduces_the_number_of_datagrams()
    {
        var small = Datagrams(1_200);
        Assert.True(Datagrams(8_972) < small / 4);
        Assert.True(Datagrams(65_507) < small / 10);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0.01, 3)]
    [InlineData(0.1, 3)]
    [InlineData(0.2, 2)]
    public void Random_loss_does_not_prevent_the_discovery(double loss, int leastOfThree)
    {
        // A window that follows such loss is too small to need large datagrams.
        var settings = ProtocolSettings.Default with { CongestionControl = CongestionControl.Fixed, FixedWindow = 128 << 10 };
        var found = 0;
        for (var seed = 1; seed <= 3; seed++)
        {
            var link = new LinkConditions { Mtu = 8_972, Loss = LossModel.Random(loss) };
            var nodes = new TwoNodes(link, settings, seed: seed).Connected();
            Transfer(nodes, 1_000);
            found += nodes.Stats.PathDatagramSize >= 8_000 ? 1 : 0;
        }
        Assert.True(found >= leastOfThree, $"{found} of 3");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(65_507, 1_472)]
    [InlineData(65_507, 8_972)]
    [InlineData(8_972, 1_472)]
    [InlineData(8_972, 1_200)]
    [InlineData(1_472, 1_300)]
    public void A_transfer_recovers_within_a_second_when_the_path_MTU_decreases(int before, int after)
    {
        var nodes = new TwoNodes(LinkConditions.Perfect with { Mtu = before }).Connected();
        Transfer(nodes, 1_000);
        Assert.Equal(before, nodes.Stats.PathDatagramSize);
        nodes.Conditions = LinkConditions.Perfect with { Mtu = after };
        nodes.Feed(LaneIds.Bulk, 10_000, 1_000);
        nodes.Await(() => nodes.Delivered == 2_000, FromSeconds(1));
        EndSearch(nodes);
        Assert.InRange(nodes.Stats.PathDatagramSize, after - Math.Max(16, after / 64) - 1, after);
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Unreachable);
    }

    [Fact]
    public void An_increased_path_MTU_is_discovered_after_four_minutes()
    {
        var nodes = new TwoNodes(LinkConditions.Perfect with { Mtu = 1_472 }).Connected();
        Transfer(nodes, 1_000);
        nodes.Conditions = LinkConditions.Perfect;
        nodes.Run(FromMinutes(3));
        Assert.Equal(1_472, nodes.Stats.PathDatagramSize);
        nodes.Run(FromMinutes(2));
        Assert.Equal(Datagram.MaximumSize, nodes.Stats.PathDatagramSize);
    }

    [Fact]
    public void Outages_during_a_transfer_do_not_reduce_the_datagram_size()
    {
        var nodes = new TwoNodes().Connected();
        Transfer(nodes, 1_000);
        nodes.Feed(LaneIds.Bulk, 10_000, 20_000);
        for (var i = 0; i < 10; i++)
        {
            nodes.Run(FromMilliseconds(3));
            nodes.Conditions = LinkConditions.Cut;
            nodes.Run(FromMilliseconds(300));
            nodes.Conditions = LinkConditions.Perfect;
        }
        nodes.Settle(FromSeconds(10));
        Assert.Equal(Datagram.MaximumSize, nodes.Stats.PathDatagramSize);
    }

    [Fact]
    public void The_listener_limits_the_datagram_size()
    {
        var nodes = new TwoNodes(settingsOfB: ProtocolSettings.Default with { MaximumDatagramSize = 5_000 }).Connected();
        Transfer(nodes, 1_000);
        Assert.Equal(5_000, nodes.Stats.PathDatagramSize);
    }

    [Fact]
    public void Datagrams_stay_small_on_a_slow_path()
    {
        var nodes = new TwoNodes(
            new LinkConditions { Bandwidth = 1_250_000, Latency = FromMilliseconds(10), Queue = 64 << 10 }).Connected();
        var longest = 0;
        nodes.AToB.Drops = (datagram, _) =>
        {
            longest = Math.Max(longest, datagram.Length);
            return false;
        };
        Transfer(nodes, 500);
        Assert.Equal(1_472, longest);
    }

    private static long Datagrams(int mtu)
    {
        var nodes = new TwoNodes(LinkConditions.Perfect with { Mtu = mtu }).Connected();
        Transfer(nodes, 2_000);
        return nodes.Stats.PacketsSent;
    }

    private static void Transfer(TwoNodes nodes, long count)
    {
        nodes.Feed(LaneIds.Bulk, 10_000, count);
        nodes.Await(() => nodes.Delivered == count, FromSeconds(60));
        EndSearch(nodes);
    }

    // A short transfer ends before the search does.
    private static void EndSearch(TwoNodes nodes)
    {
        nodes.Settle();
        nodes.Run(FromSeconds(0.5));
    }
}
