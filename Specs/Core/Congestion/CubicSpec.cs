using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Congestion;

public class CubicSpec
{
    private const int Segment = 1_200;
    private const long Rtt = 100 * MonotonicNanos.PerMillisecond;

    private readonly RttEstimator _rtt = new(Rtt);
    private readonly CubicCongestionController _cubic = Create(1 << 30);
    private long _now = MonotonicNanos.PerSecond;
    private long _number;

    public CubicSpec()
    {
        _rtt.OnSample(Rtt, 0);

        // Data has waited for a second, so this is a transfer.
        _cubic.OnWaiting(true, 0);
        _cubic.OnWaiting(true, _now);
    }

    private long Timeout => Rtt + Math.Max(200 * MonotonicNanos.PerMillisecond, 4 * _rtt.Variation);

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
        Congest();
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
        Congest();
        var second = _cubic.Window;
        Congest();
        Assert.Equal(0.7, (double)_cubic.Window / second, 2);
        // The plateau is at 0.85 times the window at the second congestion event.
        for (var i = 0; i < 20; i++)
            Round();
        Assert.InRange((double)_cubic.Window / second, 0.75, 0.9);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_a_peak_the_window_grows_by_5_percent_in_a_round_trip(bool isAfterTimeout)
    {
        CubicWindow window = new();
        window.GrowInSlowStart(990);
        if (isAfterTimeout)
        {
            window.Reduce();
            window.Collapse();
            window.GrowInSlowStart(1_000);
        }
        else
        {
            window.EndSlowStart();
        }
        var before = window.Size;

        window.GrowInCongestionAvoidance(before, elapsed: 0.02, rtt: 0.02);

        Assert.Equal(1.05, window.Size / before, 3);
    }

    [Fact]
    public void A_timeout_leaves_no_peak_for_fast_convergence()
    {
        CubicWindow window = new();
        window.GrowInSlowStart(990);
        window.Reduce();
        window.Collapse();
        window.GrowInSlowStart(399);

        window.Reduce();
        window.EndRecovery();
        for (var time = 0.0; time < CubicFunction.K(400, 280); time += 0.1)
            window.GrowInCongestionAvoidance(window.Size, elapsed: 0.1, rtt: 0.1);

        Assert.InRange(window.Size, 399, 401);
    }

    [Fact]
    public void Losses_leave_a_transfer_two_segments_and_other_flows_the_initial_window()
    {
        for (var i = 0; i < 20; i++)
            Congest();
        Assert.Equal(2 * Segment, _cubic.Window);
        _cubic.OnWaiting(false, _now);
        _cubic.OnWaiting(false, _now + MonotonicNanos.PerSecond);
        Assert.Equal(10 * Segment, _cubic.Window);
    }

    [Fact]
    public void During_a_recovery_only_what_has_arrived_is_replaced()
    {
        GrowTo(100);
        Lose(90);
        Assert.Equal(10 * Segment, _cubic.Window);
        Round();
        Assert.InRange(_cubic.Window, 70 * Segment, 71 * Segment);
    }

    [Fact]
    public void The_loss_of_a_repair_continues_the_recovery_without_a_further_reduction()
    {
        GrowTo(100);
        Congest();
        _cubic.OnLost(new SentPacket { SentAt = _now, Size = Segment, IsRepair = true }, _now);
        Assert.False(_cubic.OnProbeTimeout(_now += 1));
        Ack(Segment, isLimited: true);
        Assert.Equal(70 * Segment, _cubic.Window);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void After_a_loss_pacing_avoids_bursts_unless_the_socket_has_overflowed(bool hasOverflowed, bool avoidsBursts)
    {
        GrowTo(100);
        _cubic.OnBudget(new Budget(Budget.NoLimit, Overflows: 0), _now);
        _cubic.OnBudget(new Budget(Budget.NoLimit, hasOverflowed ? 1 : 0), _now);
        Congest();
        Assert.Equal(70 * Segment, _cubic.Window);
        Assert.Equal(avoidsBursts, _cubic.IsLossy);
    }

    [Fact]
    public void A_transfer_whose_tail_probe_is_lost_waits_for_the_timeout_of_TCP_and_begins_with_one_segment()
    {
        GrowTo(100);
        var heardAt = _now;
        Assert.True(_cubic.OnProbeTimeout(_now += 1));
        Assert.False(_cubic.OnProbeTimeout(_now += 1));
        AnswerProbe();
        Assert.Equal(heardAt + Timeout, _cubic.ResumesAt);
        Assert.Equal(Segment, _cubic.Window);
        Assert.True(_cubic.IsInSlowStart);
    }

    [Fact]
    public void Timeouts_double_until_three_in_a_row_let_probes_test_the_path()
    {
        GrowTo(100);
        Lose(1);
        for (var i = 0; i < 3; i++)
        {
            var sentAt = _now;
            Assert.False(_cubic.OnProbeTimeout(_now += 1));
            AnswerProbe();
            Assert.Equal(sentAt + (Timeout << i), _cubic.ResumesAt);
            _now = _cubic.ResumesAt;
        }
        Assert.True(_cubic.OnProbeTimeout(_now += 1));
    }

    [Fact]
    public void Answers_to_pings_do_not_let_a_transfer_repeat_lost_flights_without_a_timeout()
    {
        GrowTo(100);
        foreach (var waits in (bool[])[false, true])
        {
            _now += MonotonicNanos.PerMillisecond;
            Lose(1);
            _cubic.OnAcknowledged(Sample(bytes: 41, isLimited: true) with { IsBare = true, BytesInFlight = 0 });
            Assert.Equal(waits, _cubic.ResumesAt > _now);
        }
    }

    [Fact]
    public void Data_that_was_only_late_causes_no_timeout()
    {
        GrowTo(100);
        Stall();
        _cubic.OnAcknowledged(Sample(Segment, isLimited: true) with { EarliestSentAt = _now - Rtt });
        Assert.True(_cubic.ResumesAt < _now);
        Assert.True(_cubic.Window >= 100 * Segment);
    }

    [Fact]
    public void An_overflow_of_the_receiver_causes_no_timeout()
    {
        _cubic.OnBudget(new Budget(Budget.NoLimit, Overflows: 0), _now);
        GrowTo(100);
        Stall();
        _cubic.OnBudget(new Budget(Budget.NoLimit, Overflows: 1), _now);
        AnswerProbe();
        Assert.True(_cubic.ResumesAt < _now);
    }

    [Fact]
    public void A_short_burst_keeps_probes_with_data()
    {
        var cubic = Create(1 << 30);
        cubic.OnWaiting(true, _now);
        for (var i = 1; i < 5; i++)
            Assert.True(cubic.OnProbeTimeout(_now + i * 10 * MonotonicNanos.PerMillisecond));
    }

    [Fact]
    public void A_spurious_timeout_is_undone()
    {
        GrowTo(100);
        Stall();
        AnswerProbe();
        _cubic.OnSpuriousCongestion();
        Assert.True(_cubic.ResumesAt < _now);
        Assert.Equal(100 * Segment, _cubic.Window);
    }

    [Fact]
    public void A_spurious_congestion_event_is_undone()
    {
        GrowTo(100);
        var before = _cubic.Window;
        Congest();
        _cubic.OnSpuriousCongestion();
        Assert.Equal(before, _cubic.Window);
    }

    [Fact]
    public void Persistent_congestion_restarts_slow_start()
    {
        GrowTo(100);
        Lose(1);
        _cubic.OnPersistentCongestion();
        Assert.Equal(Segment, _cubic.Window);
        Assert.True(_cubic.IsInSlowStart);
    }

    [Fact]
    public void The_window_does_not_exceed_its_maximum()
    {
        var cubic = Create(50 * Segment);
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
        congestion.OnCongestion(_now);
        congestion.OnPersistentCongestion();
        Assert.Equal(99_000, congestion.Window);
    }

    private static CubicCongestionController Create(int maximum) => new(
        ProtocolSettings.Default with { CongestionControl = CongestionControl.Cubic, MaximumCongestionWindow = maximum },
        Segment,
        isSameMachine: false);

    private void Lose(int segments)
    {
        _cubic.OnCongestion(_now);
        for (var i = 0; i < segments; i++)
            _cubic.OnLost(new SentPacket { SentAt = _now, Size = Segment }, _now);
    }

    // A loss, and the end of its recovery.
    private void Congest()
    {
        Lose(1);
        _now++;
        Ack(Segment, isLimited: true);
    }

    private void Stall()
    {
        _cubic.OnProbeTimeout(_now += 1);
        _cubic.OnProbeTimeout(_now += 1);
    }

    // The answer to the probe that was just sent shows that all before it is lost.
    private void AnswerProbe()
    {
        Lose(1);
        _cubic.OnAcknowledged(Sample(bytes: 41, isLimited: true) with { EarliestSentAt = _now });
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
        BytesInFlight = _cubic.Window,
        TotalDelivered = 0,
        LargestNumber = ++_number,
        NextNumber = _number + _cubic.Window / Segment,
        IsWindowLimited = isLimited,
        SentAt = _now,
        EarliestSentAt = _now - Rtt,
        HasRtt = hasRtt,
        Rtt = _rtt,
    };
}
