using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Recovery;

/// <summary>RFC 8899 section 5.2.</summary>
public class PathMtuDiscoverySpec
{
    private const int HandshakeSize = PathMtuDiscovery.HandshakeSize;
    private const double Fast = double.MaxValue;

    private long _now = 1;
    private long _number = 1;

    [Fact]
    public void A_known_size_is_used_at_once_and_kept()
    {
        var path = new PathMtuDiscovery(1_200, 65_507);

        path.Restart(known: 60_000, now: 0);
        path.RaiseSearchLimit(double.MaxValue, now: 0);
        for (var number = 1; number < 100; number++)
            path.OnLost(number, 60_000, number + 1, now: 0);
        Assert.Equal((60_000, false), (path.Size, path.ShouldProbe));
        path.Restart(known: 0, now: 0);
        Assert.Equal((1_200, true), (path.Size, path.ShouldProbe));
    }

    [Fact]
    public void The_maximum_is_probed_first_and_ends_the_search_if_it_is_confirmed()
    {
        var path = Searching(1_200, 65_507);
        Assert.Equal((PathMtuPhase.Search, 1_200, 65_507), (path.Phase, path.Size, path.ProbeSize));
        Pass(path);
        Assert.Equal((PathMtuPhase.SearchComplete, 65_507, 0), (path.Phase, path.Size, path.ProbeSize));
        Assert.Equal(long.MaxValue, path.NextTimeout);
    }

    [Fact]
    public void Only_one_probe_is_in_flight_at_a_time()
    {
        var path = Searching(1_200, 9_000);
        Assert.True(path.ShouldProbe);
        path.OnProbeSent();
        Assert.False(path.ShouldProbe);
        path.OnProbeLost(9_000, isDataLost: false, _now);
        Assert.True(path.ShouldProbe);
    }

    [Fact]
    public void Two_lost_probes_do_not_reject_a_size()
    {
        var path = Searching(1_200, 65_507);
        Lose(path);
        Lose(path);
        Assert.Equal(65_507, path.ProbeSize);
        Pass(path);
        Assert.Equal(65_507, path.Size);
    }

    [Fact]
    public void Up_to_twelve_probes_lost_together_with_data_are_ignored()
    {
        var path = Searching(1_200, 65_507);
        for (var i = 0; i < PathMtuDiscovery.MaximumIgnoredProbes + PathMtuDiscovery.MaximumProbes - 1; i++)
            Lose(path, isDataLost: true);
        Assert.Equal(65_507, path.ProbeSize);
        Lose(path, isDataLost: true);
        Assert.Equal(8_972, path.ProbeSize);
        for (var i = 0; i < PathMtuDiscovery.MaximumIgnoredProbes; i++)
            Lose(path, isDataLost: true);
        Pass(path);
        Assert.Equal(8_972, path.Size);
    }

    [Theory]
    [InlineData(1_472, 1_472)]
    [InlineData(8_972, 8_972)]
    [InlineData(1_452, 1_452)]
    public void Typical_sizes_are_found_exactly_with_few_probes(int carries, int found)
    {
        var path = Searching(1_200, 65_507);
        Search(path, carries);
        Assert.Equal((PathMtuPhase.SearchComplete, found), (path.Phase, path.Size));
        Assert.True(path.Probes <= 16, $"{path.Probes} probes");
    }

    [Fact]
    public void Other_sizes_are_found_to_within_a_64th()
    {
        var random = new Random(1);
        for (var i = 0; i < 500; i++)
        {
            var carries = random.Next(1_200, 65_508);
            var path = Searching(1_200, 65_507);
            Search(path, carries);
            Assert.Equal(PathMtuPhase.SearchComplete, path.Phase);
            Assert.InRange(path.Size, carries - Math.Max(16, carries / 64) - 1, carries);
            Assert.True(path.Probes <= 60, $"{carries}: {path.Probes} probes");
        }
    }

    [Fact]
    public void A_size_that_this_host_cannot_send_is_rejected_after_one_probe()
    {
        var path = Searching(1_200, 65_507);
        while (path.ShouldProbe)
        {
            path.OnProbeSent();
            if (path.ProbeSize > 1_472)
                path.OnTooLarge(path.ProbeSize, _now);
            else
                path.OnProbeAcknowledged(path.ProbeSize, _now);
        }
        Assert.Equal(1_472, path.Size);
        Assert.Equal(5, path.Probes);
    }

    [Fact]
    public void The_search_is_repeated_after_ten_minutes_if_it_ended_below_the_maximum()
    {
        var path = Searching(1_200, 9_000);
        Search(path, 1_472);
        Assert.Equal(_now + PathMtuDiscovery.RaiseInterval, path.NextTimeout);
        path.OnTimeout(path.NextTimeout - 1);
        Assert.Equal(0, path.ProbeSize);
        path.OnTimeout(path.NextTimeout);
        Assert.Equal((PathMtuPhase.Search, 1_472, 9_000), (path.Phase, path.Size, path.ProbeSize));
        Search(path, 9_000);
        Assert.Equal((PathMtuPhase.SearchComplete, 9_000), (path.Phase, path.Size));
    }

    [Fact]
    public void There_is_no_search_if_the_maximum_is_not_above_the_base_size()
    {
        var path = new PathMtuDiscovery(1_200, 1_200);
        path.RaiseSearchLimit(Fast, _now);
        Assert.Equal((PathMtuPhase.SearchComplete, 1_200, false), (path.Phase, path.Size, path.ShouldProbe));
        Assert.Equal(long.MaxValue, path.NextTimeout);
    }

    [Fact]
    public void The_search_stops_at_the_size_of_Ethernet_until_the_limit_is_raised()
    {
        var path = new PathMtuDiscovery(1_200, 65_507);
        Assert.Equal(1_472, path.ProbeSize);
        Pass(path);
        Assert.Equal(0, path.ProbeSize);
        path.RaiseSearchLimit(10_000, _now);
        Assert.Equal(8_972, path.ProbeSize);
        Pass(path);
        path.RaiseSearchLimit(100, _now);
        Assert.Equal((8_972, 0), (path.Size, path.ProbeSize));
        path.RaiseSearchLimit(Fast, _now);
        Assert.Equal(65_507, path.ProbeSize);
    }

    [Fact]
    public void A_large_base_size_is_used_immediately_and_confirmed_by_a_probe()
    {
        var path = Searching(4_000, 9_000);
        Assert.Equal((PathMtuPhase.Base, 4_000, 4_000), (path.Phase, path.Size, path.ProbeSize));
        Pass(path);
        Assert.Equal((PathMtuPhase.Search, 4_000, 9_000), (path.Phase, path.Size, path.ProbeSize));
    }

    [Fact]
    public void If_the_base_size_is_rejected_the_size_of_the_handshake_is_used_until_a_larger_one_is_confirmed()
    {
        var path = Searching(4_000, 9_000);
        Lose(path);
        Lose(path);
        Lose(path);
        Assert.Equal((PathMtuPhase.Error, HandshakeSize), (path.Phase, path.Size));
        Search(path, 1_472);
        Assert.Equal((PathMtuPhase.Error, 1_472), (path.Phase, path.Size));
        path.OnTimeout(path.NextTimeout);
        Search(path, 9_000);
        Assert.Equal((PathMtuPhase.SearchComplete, 9_000), (path.Phase, path.Size));
    }

    [Fact]
    public void Four_losses_of_large_datagrams_while_small_ones_arrive_indicate_a_black_hole()
    {
        var path = At(8_972);
        for (var i = 1; i < PathMtuDiscovery.BlackHoleLosses; i++)
            Assert.False(LoseData(path, 8_972));
        Assert.True(LoseData(path, 8_972));
        Assert.Equal((PathMtuPhase.Search, 1_200), (path.Phase, path.Size));
        Search(path, 1_472);
        Assert.Equal(1_472, path.Size);
    }

    [Fact]
    public void The_size_is_no_suspect_while_small_datagrams_are_lost_too()
    {
        var path = At(1_472);
        for (var i = 0; i < 2 * PathMtuDiscovery.BlackHoleLosses; i++)
        {
            Assert.False(LoseData(path, 1_472));
            Assert.False(LoseData(path, HandshakeSize));
        }
        Assert.Equal(1_472, path.Size);
    }

    [Fact]
    public void All_losses_of_an_outage_count_as_one()
    {
        var path = At(8_972);
        var first = _number;
        _number += 1_000;
        for (var number = first; number < _number; number++)
            Assert.False(path.OnLost(number, 8_972, _number, _now));
        Assert.Equal(8_972, path.Size);
    }

    [Fact]
    public void Losses_do_not_count_if_a_later_datagram_of_the_same_size_arrived()
    {
        var path = At(8_972);
        for (var i = 0; i < 100; i++)
        {
            var lost = _number++;
            path.OnAcknowledged(_number++, 8_972);
            Assert.False(path.OnLost(lost, 8_972, _number, _now));
        }
        Assert.Equal(8_972, path.Size);
    }

    [Fact]
    public void Acknowledged_smaller_datagrams_do_not_reset_black_hole_detection()
    {
        var path = At(65_507);
        for (var i = 1; i < PathMtuDiscovery.BlackHoleLosses; i++)
        {
            Assert.False(LoseData(path, 20_000));
            path.OnAcknowledged(_number++, 1_400);
        }
        Assert.True(LoseData(path, 20_000));
        Assert.Equal(1_200, path.Size);
        Search(path, 19_000);
        Assert.InRange(path.Size, 19_000 - 300, 19_000);
    }

    [Fact]
    public void A_black_hole_below_the_base_size_is_detected()
    {
        var path = Searching(9_000, 9_000);
        Pass(path);
        for (var i = 0; i < PathMtuDiscovery.BlackHoleLosses; i++)
            LoseData(path, 4_000);
        Assert.Equal((PathMtuPhase.Error, HandshakeSize), (path.Phase, path.Size));
    }

    [Fact]
    public void A_hint_from_ICMP_changes_nothing_until_a_large_datagram_is_lost()
    {
        var path = At(1_472);
        path.OnHint();
        Assert.Equal(1_472, path.Size);

        Assert.True(LoseData(path, 1_472));
        Assert.Equal(1_200, path.Size);
    }

    [Fact]
    public void A_large_datagram_that_arrives_disproves_a_hint()
    {
        var path = At(1_472);
        path.OnHint();
        path.OnAcknowledged(_number++, 1_472);

        Assert.False(LoseData(path, 1_472));
    }

    private static PathMtuDiscovery Searching(int baseSize, int maximum)
    {
        var path = new PathMtuDiscovery(baseSize, maximum);
        path.RaiseSearchLimit(Fast, 1);
        return path;
    }

    private PathMtuDiscovery At(int size)
    {
        var path = Searching(1_200, size);
        Pass(path);
        Assert.Equal(size, path.Size);
        return path;
    }

    private void Pass(PathMtuDiscovery path)
    {
        path.OnProbeSent();
        path.OnProbeAcknowledged(path.ProbeSize, ++_now);
    }

    private void Lose(PathMtuDiscovery path, bool isDataLost = false)
    {
        path.OnProbeSent();
        path.OnProbeLost(path.ProbeSize, isDataLost, ++_now);
    }

    private void Search(PathMtuDiscovery path, int carries)
    {
        for (var i = 0; path.ShouldProbe; i++)
        {
            Assert.True(i < 100, "the search ends");
            if (path.ProbeSize <= carries)
                Pass(path);
            else
                Lose(path);
        }
    }

    // A datagram is lost and a later one is acknowledged.
    private bool LoseData(PathMtuDiscovery path, int size)
    {
        var number = _number++;
        _number++;
        return path.OnLost(number, size, _number, _now);
    }
}
