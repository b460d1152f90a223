using ActorUdp.Protocol;
using ActorUdp.Simulation.Time;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Network;

/// <summary>
/// An endless TCP download that shares a link. It behaves like CUBIC in Linux: no pacing, selective acknowledgements, a probe
/// for a lost tail, and a retransmission timeout of at least 200 ms. Windows are in segments, and times in nanoseconds.
/// </summary>
/// <param name="clock">The virtual clock.</param>
/// <param name="link">The link of its data. Acknowledgements return with the same latency, and aren't lost.</param>
/// <param name="random">Determines the delays of the hosts.</param>
internal sealed class TcpFlow(VirtualClock clock, VirtualLink<DatagramRoute> link, Random random)
{
    private const int Segment = 1_448;
    private const int SegmentWithHeaders = 1_472;
    private const int HostDelay = 100_000;
    private const long MinimumTimeout = 200 * MonotonicNanos.PerMillisecond;

    private double _window = 10;
    private double _threshold = double.PositiveInfinity;
    private double _lastMaximum;
    private double _reno;
    private double _k;
    private long _epochStart = -1;
    private long _next;
    private long _oldest;
    private long _recoveryEnd;
    private long _rtt = MinimumTimeout;
    private long _answerAt;
    private long _progressAt;
    private int _timeouts;
    private bool _isStopped;

    /// <summary>Bytes that have arrived.</summary>
    public long Delivered { get; private set; }

    public TcpFlow Start()
    {
        _progressAt = clock.NowNanos;
        Fill();
        Watch();
        return this;
    }

    public void Stop() => _isStopped = true;

    private void Fill(int most = int.MaxValue)
    {
        for (; most > 0 && _next - _oldest < (int)_window; most--)
            Send();
    }

    private void Send()
    {
        var (number, sentAt) = (_next++, clock.NowNanos);
        if (_isStopped || link.Occupy(SegmentWithHeaders) is not { } departure)
            return;
        var answerAt = departure + 2 * MonotonicNanos.ToNanos(link.Conditions.Latency) + random.Next(HostDelay);
        _answerAt = Math.Max(_answerAt, answerAt);
        clock.At(_answerAt, () => OnAcknowledged(number, sentAt));
    }

    // The link keeps the order, so all earlier segments without an acknowledgement are lost.
    private void OnAcknowledged(long number, long sentAt)
    {
        Delivered += Segment;
        if (number < _oldest)
            return;
        _rtt = clock.NowNanos - sentAt;
        (_progressAt, _timeouts) = (clock.NowNanos, 0);
        if (number > _oldest && number > _recoveryEnd)
            _window = Reduce();
        else if (_window < _threshold)
            _window++;
        else if (number >= _recoveryEnd)
            Grow();
        _oldest = number + 1;
        Fill(most: 2);
    }

    private double Reduce()
    {
        _lastMaximum = _window < _lastMaximum ? _window * (1 + CubicFunction.Beta) / 2 : _window;
        (_recoveryEnd, _epochStart) = (_next, -1);
        return _threshold = Math.Max(2, Math.Floor(_window * CubicFunction.Beta));
    }

    private void Grow()
    {
        if (_epochStart < 0)
            (_epochStart, _reno, _k) = (clock.NowNanos, _window, CubicFunction.K(_lastMaximum, _window));
        _reno += CubicFunction.Alpha / _window;
        var target = CubicFunction.Target((clock.NowNanos - _epochStart) / 1e9, _rtt / 1e9, _k, _lastMaximum, _window);
        _window = Math.Max(_reno, _window + (target - _window) / _window);
    }

    // The first timeout is the probe for a lost tail, unless the flow is recovering already.
    private void Watch()
    {
        var mayProbe = _timeouts == 0 && _oldest >= _recoveryEnd && _next - _oldest > 1;
        var timeout = mayProbe
            ? 2 * _rtt + 2 * MonotonicNanos.PerMillisecond
            : (_rtt + MinimumTimeout) << Math.Max(0, _timeouts - 1);
        if (clock.NowNanos >= _progressAt + timeout)
        {
            if (!mayProbe)
            {
                if (_timeouts <= 1)
                    _ = Reduce();
                (_window, _oldest, _recoveryEnd) = (1, _next, _next);
            }
            (_progressAt, _timeouts) = (clock.NowNanos, mayProbe ? 1 : Math.Max(_timeouts, 1) + 1);
            Send();
        }
        if (!_isStopped)
            clock.After(TimeSpan.FromMilliseconds(1), Watch);
    }
}
