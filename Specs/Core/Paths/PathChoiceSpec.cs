using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Paths;

/// <summary>A transfer on two paths with fixed rates, in steps of a millisecond.</summary>
public sealed class PathChoiceSpec
{
    private const long Step = MonotonicNanos.PerMillisecond;

    private readonly PathChoice _choice = new();
    private readonly List<double> _tries = [];
    private double _udp = 1e6;
    private double _tcp = 1e6;
    private double _load = double.PositiveInfinity;
    private double _backlog;
    private double _delivered;
    private long _roundTrip = Step;
    private long _now = MonotonicNanos.PerSecond;
    private bool _isOpen = true;
    private bool _isCostly;
    private int _opens;

    public static TheoryData<int> Seeds => [.. Enumerable.Range((int)SpecSeed.Value, 20)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_faster_path_carries_nearly_everything_and_UDP_wins_a_tie(int seed)
    {
        var random = new Random(seed);
        var gain = seed % 2 == 0 ? Draw(2, 100) : Draw(0.05, 1.25);
        _udp = Draw(1e4, 1e9);
        _tcp = gain * _udp;
        _roundTrip = (long)(Draw(0.05, 200) * Step);

        var share = ShareOfTcp(seconds: 600);

        Assert.InRange(gain >= 2 ? share : 1 - share, 0.9, 1);
        Assert.Equal(gain >= 2, _choice.Rates!.KeepsTcp);

        double Draw(double from, double to) => from * Math.Pow(to / from, random.NextDouble());
    }

    [Fact]
    public void Tries_get_rarer_while_they_gain_nothing()
    {
        ShareOfTcp(seconds: 600);

        double[] waits = [.. _tries.Zip(_tries.Skip(1), (earlier, later) => later - earlier)];
        Assert.InRange(_tries.Count, 4, 8);
        Assert.All(waits.Zip(waits.Skip(1)), pair => Assert.True(pair.Second > pair.First - 1));
        Assert.InRange(waits[^1], 240, 242);
    }

    [Fact]
    public void A_load_that_UDP_carries_causes_no_try()
    {
        _load = 0.9 * _udp;
        _tcp = 100 * _udp;

        Assert.Equal(0, ShareOfTcp(seconds: 60));
    }

    [Fact]
    public void A_load_just_above_the_limit_of_UDP_stays_on_TCP_until_it_falls()
    {
        _load = 1.2 * _udp;
        _tcp = 100 * _udp;
        Assert.InRange(ShareOfTcp(seconds: 100), 0.95, 1);

        _load = 0.1 * _udp;
        ShareOfTcp(seconds: 16);

        Assert.False(_choice.UsesTcp);
    }

    [Fact]
    public void One_slow_moment_of_UDP_is_soon_corrected_and_not_reported()
    {
        _udp = 1e5;
        ShareOfTcp(seconds: 0.5);
        Assert.True(_choice.UsesTcp);

        _udp = _tcp;

        Assert.InRange(ShareOfTcp(seconds: 100), 0, 0.05);
        Assert.False(_choice.Rates!.KeepsTcp);
    }

    /// <summary>Many peers share the processors, so the last one on UDP is faster than each of the others.</summary>
    [Fact]
    public void Without_batches_on_a_local_network_TCP_stays_while_it_delivers()
    {
        _isCostly = true;
        _tcp = _udp / 10;
        Assert.InRange(ShareOfTcp(seconds: 100), 0.99, 1);

        _load = 0;
        _backlog = 0;
        ShareOfTcp(seconds: 16);

        Assert.False(_choice.UsesTcp);
    }

    [Fact]
    public void A_pause_of_the_peer_is_no_backlog()
    {
        _udp = 0;

        Assert.Equal(0, ShareOfTcp(seconds: 10));
    }

    [Fact]
    public void An_overdue_answer_returns_the_data_to_UDP_at_once()
    {
        _tcp = 10 * _udp;
        ShareOfTcp(seconds: 10);

        _choice.Interrupt(_now);

        Assert.False(_choice.UsesTcp);
        Assert.InRange(ShareOfTcp(seconds: 10), 0.95, 1);
    }

    [Fact]
    public void A_port_that_stays_closed_is_tried_less_and_less()
    {
        _isOpen = false;

        Assert.Equal(0, ShareOfTcp(seconds: 600));
        Assert.InRange(_opens, 4, 8);
    }

    /// <summary>Runs the transfer, and returns the share of the time in which TCP has carried it.</summary>
    private double ShareOfTcp(double seconds)
    {
        var steps = (int)(1_000 * seconds);
        var overTcp = 0;
        for (var i = 0; i < steps; i++)
        {
            _now += Step;
            _backlog = Math.Min(_backlog + (_load / 1_000), 1e15);
            var carried = Math.Min(_backlog, (_choice.UsesTcp ? _tcp : _udp) / 1_000);

            // Without a backlog, the application sends in bursts, so the path is mostly idle.
            var isBurst = _backlog > carried || i % 20 == 0;
            carried = isBurst ? carried : 0;
            var waits = _backlog > 20 * _load / 1_000 || double.IsInfinity(_load);
            _backlog -= carried;
            _delivered += carried;
            if (_choice.Poll(new((long)_delivered, waits, IsInFlight: false, _roundTrip, _isCostly), _now))
                Try();
            overTcp += _choice.UsesTcp ? 1 : 0;
        }
        return (double)overTcp / steps;
    }

    private void Try()
    {
        if (!_isOpen)
        {
            _opens += _choice.MayOpen(_now) ? 1 : 0;
            return;
        }
        _choice.Begin(_now);
        _tries.Add((double)_now / MonotonicNanos.PerSecond);
    }
}
