using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Congestion;

public class CubicSpec
{
    private const int Segment = 1_200;
    private const long Rtt = 100 * MonotonicNanos.PerMillisecond;

    private readonly RttEstimator _rtt = new(Rtt);
    private readonly CubicCongestionController _cubic = new(Segment, 1 << 30);
    private long _now = MonotonicNanos.PerSecond;
    private long _number;

    public CubicSpec() => _rtt.OnSample(Rtt, 0);

    [Theory]
    // K = cbrt((W_max − cwnd_epoch) ÷ C), RFC 9438 figure 2.
    [InlineData(100, 70, 4.2172)]
    [InlineData(1_000, 700, 9.0856)]
    [InlineData(50, 50, 0)]
    public void K_is_the_time_until_the_window_reaches_its_last_maximum(double maximum, double start, double expected) =>
        Assert.Equal(expected, CubicFunction.K(maximum, start), 3);

    [Theory]
    // W_cubic(t) = C (t − K)³ + W_max, figure 1.
    [InlineData(0, 70)]
    [InlineData(4.2172, 100)]
    [InlineData(6.2172, 103.2)]
    [InlineData(14.2172, 500)]
    public void The_window_follows_the_cubic_function(double seconds, double expected) =>
        Assert.Equal(expected, CubicFunction.Window(seconds, CubicFunction.K(100, 70), 100), 1);

    [Fact]
    public void The_target_is_between_1_and_1_5_times_the_window()
    {
        var k = CubicFunction.K(100, 70);
        Assert.Equal(70, CubicFunction.Target(0, 0, k, 100, 70));
        Assert.Equal(150, CubicFunction.Target(60, 0.1, k, 100, 100));
        Assert.Equal(95, CubicFunction.Target(0, 0, k, 100, 95));
    }

    [Fact]
    public void Alpha_makes_the_estimate_grow_like_Reno() => Assert.Equal(0.5294, CubicFunction.Alpha, 4);

    [Fact]
    public void The_window_starts_at_ten_segments_and_doubles_every_round_trip()
    {
        Assert.Equal(10 * Segment, _cubic.Window);
        Round();
        Assert.Equal(20 * Segment, _cubic.Window);
        Round();
        Assert.Equal(40 * Segment, _cubic.Window);
        Assert.True(_cubic.IsInSlowStart);
    }

    [Fact]
    public void The_window_does_not_grow_while_the_application_limits_sending()
    {
        Ack(10 * Segment, isLimited: false);
        Assert.Equal(10 * Segment, _cubic.Window);
    }

    [Fact]
    public void A_congestion_event_reduces_the_window_to_0_7_and_it_recovers_after_K()
    {
        GrowTo(100);
        var before = _cubic.Window;
        _cubic.OnCongestion(_now, Rtt);
        Assert.Equal(0.7, (double)_cubic.Window / before, 2);
        Assert.False(_cubic.IsInSlowStart);
        var start = _now;
        var maximum = (double)before / Segment;
        var k = CubicFunction.K(maximum, 0.7 * maximum);
        while (_now - start < (long)(k * MonotonicNanos.PerSecond))
            Round();
        Assert.InRange((double)_cubic.Window / before, 0.97, 1.03);
    }

    [Fact]
    public void Fast_convergence_lowers_the_maximum_if_it_was_not_reached_again()
    {
        GrowTo(100);
        _cubic.OnCongestion(_now, Rtt);
        var second = _cubic.Window;
        _cubic.OnCongestion(_now, Rtt);
        Assert.Equal(0.7, (double)_cubic.Window / second, 2);
        // The plateau is at 0.85 times the window at the second congestion event.
        for (var i = 0; i < 20; i++)
            Round();
        Assert.InRange((double)_cubic.Window / second, 0.75, 0.9);
    }

    [Fact]
    public void The_minimum_window_is_four_segments_or_ten_on_a_short_path()
    {
        for (var i = 0; i < 20; i++)
            _cubic.OnCongestion(_now, Rtt);
        Assert.Equal(4 * Segment, _cubic.Window);
        var shortPath = new CubicCongestionController(Segment, 1 << 30);
        for (var i = 0; i < 20; i++)
            shortPath.OnCongestion(_now, MonotonicNanos.PerMillisecond);
        Assert.Equal(10 * Segment, shortPath.Window);
    }

    [Fact]
    public void A_spurious_congestion_event_is_undone()
    {
        GrowTo(100);
        var before = _cubic.Window;
        _cubic.OnCongestion(_now, Rtt);
        _cubic.OnSpuriousCongestion();
        Assert.Equal(before, _cubic.Window);
    }

    [Fact]
    public void Persistent_congestion_restarts_slow_start_and_is_not_undone()
    {
        GrowTo(100);
        _cubic.OnCongestion(_now, Rtt);
        _cubic.OnPersistentCongestion();
        Assert.Equal(4 * Segment, _cubic.Window);
        Assert.True(_cubic.IsInSlowStart);
        _cubic.OnSpuriousCongestion();
        Assert.Equal(4 * Segment, _cubic.Window);
    }

    [Fact]
    public void The_window_does_not_exceed_its_maximum()
    {
        var cubic = new CubicCongestionController(Segment, 50 * Segment);
        for (var i = 0; i < 100; i++)
            cubic.OnAcknowledged(Sample(10 * Segment, true));
        Assert.Equal(50 * Segment, cubic.Window);
    }

    [Fact]
    public void An_acknowledgement_without_an_rtt_sample_does_not_hide_a_longer_round_trip()
    {
        Round();
        Round();
        // The first acknowledgement ends the second round. After it the estimator still holds that round's sample.
        Ack(Segment, isLimited: true);
        Ack(Segment, isLimited: true, hasRtt: false);
        _rtt.OnSample(Rtt + Rtt / 4, 0);
        for (var i = 0; i < 8; i++)
            Ack(Segment, isLimited: true);
        Assert.Equal(Segment, GrowthFor(4 * Segment));
    }

    [Fact]
    public void An_rtt_sample_counts_once_even_if_acknowledgements_without_one_follow()
    {
        Round();
        Round();
        Ack(Segment, isLimited: true);
        _rtt.OnSample(Rtt + Rtt / 4, 0);
        Ack(Segment, isLimited: true);
        for (var i = 0; i < 8; i++)
            Ack(Segment, isLimited: true, hasRtt: false);
        Assert.Equal(4 * Segment, GrowthFor(4 * Segment));
    }

    [Fact]
    public void A_fixed_window_never_changes()
    {
        ICongestionController congestion = new FixedCongestionController(99_000);
        congestion.OnAcknowledged(Sample(Segment, true));
        congestion.OnCongestion(_now, Rtt);
        congestion.OnPersistentCongestion();
        Assert.Equal(99_000, congestion.Window);
    }

    private void GrowTo(int segments)
    {
        while (_cubic.Window < segments * Segment)
            Ack(Segment, isLimited: true);
    }

    private void Round()
    {
        _now += Rtt;
        var acknowledged = _cubic.Window;
        for (long i = 0; i < acknowledged; i += Segment)
            Ack(Segment, isLimited: true);
    }

    private long GrowthFor(int bytes)
    {
        var before = _cubic.Window;
        Ack(bytes, isLimited: true);
        return _cubic.Window - before;
    }

    private void Ack(int bytes, bool isLimited, bool hasRtt = true) => _cubic.OnAcknowledged(Sample(bytes, isLimited, hasRtt));

    private AckSample Sample(int bytes, bool isLimited, bool hasRtt = true) => new()
    {
        Now = _now,
        Bytes = bytes,
        GrowthBytes = bytes,
        TotalDelivered = 0,
        LargestNumber = ++_number,
        NextNumber = _number + _cubic.Window / Segment,
        IsWindowLimited = isLimited,
        SentAt = 0,
        Followers = 0,
        HasRtt = hasRtt,
        Rtt = _rtt,
    };
}
