namespace ActorUdp.Protocol;

/// <summary>
/// CUBIC (RFC 9438) with HyStart++ (RFC 9406), fast convergence (section 4.7), and undo of spurious congestion events
/// (section 4.9).
/// </summary>
/// <param name="datagramSize">The segment size of the formulas in bytes.</param>
/// <param name="maximum">The largest window in bytes.</param>
internal sealed class CubicCongestionController(int datagramSize, long maximum) : ICongestionController
{
    private const int ConservativeGrowthDivisor = 4;

    private readonly HyStart _hyStart = new();
    private int _segment = datagramSize;
    private State _state = new()
    {
        Window = CongestionWindow.InitialDatagrams,
        Threshold = double.PositiveInfinity,
        EpochStart = -1,
    };
    private State? _undo;

    public long Window => Math.Min((long)(_state.Window * _segment), maximum);

    public bool IsInSlowStart => _state.Window < _state.Threshold;

    public double PacingRate(RttEstimator rtt) =>
        IsInSlowStart ? CongestionWindow.SlowStartPacingRate(Window, rtt) : CongestionWindow.PacingRate(Window, rtt);

    public void OnDatagramSize(int size)
    {
        var scale = (double)_segment / size;
        _segment = size;
        _state.Scale(scale);
        if (_undo is { } undo)
        {
            undo.Scale(scale);
            _undo = undo;
        }
    }

    public void OnAcknowledged(in AckSample sample)
    {
        if (sample.GrowthBytes == 0)
            return;
        if (!sample.IsWindowLimited)
        {
            // The cubic function must not advance while the application doesn't use the window (section 5.8).
            if (_state.EpochStart >= 0)
                _state.EpochStart = Math.Max(_state.EpochStart, sample.Now - (long)(_state.K * MonotonicNanos.PerSecond));
            return;
        }
        var segments = (double)sample.GrowthBytes / _segment;
        if (IsInSlowStart)
            GrowInSlowStart(segments, sample);
        else
            GrowInCongestionAvoidance(segments, sample);
        _state.Window = Math.Min(_state.Window, (double)maximum / _segment);
    }

    public void OnCongestion(long now, long minimumRtt)
    {
        _undo = _state;
        var window = _state.Window;
        // Fast convergence: a flow that has not reached its last maximum releases bandwidth to new flows.
        _state.LastMaximum = window < _state.LastMaximum ? window * (1 + CubicFunction.Beta) / 2 : window;
        var minimum = Math.Min(CongestionWindow.MinimumFor(minimumRtt), window);
        _state.Window = _state.Threshold = Math.Max(window * CubicFunction.Beta, minimum);
        _hyStart.Reset();
        StartEpoch(now);
    }

    public void OnPersistentCongestion()
    {
        _undo = null;
        _state.Threshold = Math.Max(_state.Window * CubicFunction.Beta, CongestionWindow.InitialDatagrams);
        _state.LastMaximum = _state.Window;
        _state.Window = CongestionWindow.MinimumDatagrams;
        _state.EpochStart = -1;
        _hyStart.Reset();
    }

    public void OnSpuriousCongestion()
    {
        if (_undo is { } undo && _state.Window < undo.Window)
            _state = undo;
        _undo = null;
    }

    private void GrowInSlowStart(double segments, in AckSample sample)
    {
        _state.Window += _hyStart.IsConservative ? segments / ConservativeGrowthDivisor : segments;
        if (sample.HasRtt)
            _hyStart.OnRttSample(sample.Rtt.Latest);
        if (!_hyStart.OnAcknowledged(sample.LargestNumber, sample.NextNumber))
            return;
        _state.Threshold = _state.LastMaximum = _state.Window;
        StartEpoch(sample.Now);
    }

    private void GrowInCongestionAvoidance(double segments, in AckSample sample)
    {
        if (_state.EpochStart < 0)
        {
            _state.LastMaximum = Math.Max(_state.LastMaximum, _state.Window);
            StartEpoch(sample.Now);
        }
        var seconds = (double)(sample.Now - _state.EpochStart) / MonotonicNanos.PerSecond;
        var rtt = (double)sample.Rtt.Smoothed / MonotonicNanos.PerSecond;
        // Section 4.3: α is 1 once the estimate has reached the window before the congestion event.
        var alpha = _state.RenoEstimate >= _state.LastMaximum ? 1.0 : CubicFunction.Alpha;
        _state.RenoEstimate += alpha * segments / _state.Window;
        if (CubicFunction.Window(seconds, _state.K, _state.LastMaximum) < _state.RenoEstimate)
        {
            _state.Window = Math.Max(_state.Window, _state.RenoEstimate);
            return;
        }
        var target = CubicFunction.Target(seconds, rtt, _state.K, _state.LastMaximum, _state.Window);
        _state.Window += (target - _state.Window) / _state.Window * segments;
    }

    private void StartEpoch(long now)
    {
        _state.EpochStart = now;
        _state.RenoEstimate = _state.Window;
        _state.K = CubicFunction.K(_state.LastMaximum, _state.Window);
    }

    /// <summary>The variables of RFC 9438 section 4.1.2, in segments and seconds.</summary>
    private struct State
    {
        /// <summary>cwnd.</summary>
        public double Window;

        /// <summary>ssthresh.</summary>
        public double Threshold;

        /// <summary>W_max: the window before the last congestion event.</summary>
        public double LastMaximum;

        /// <summary>W_est: the window that Reno would have.</summary>
        public double RenoEstimate;

        public double K;

        /// <summary>When congestion avoidance began, in nanoseconds; -1 before.</summary>
        public long EpochStart;

        public void Scale(double factor)
        {
            Window *= factor;
            Threshold *= factor;
            LastMaximum *= factor;
            RenoEstimate *= factor;
            K *= Math.Cbrt(factor);
        }
    }
}

/// <summary>The formulas of RFC 9438, in segments and seconds.</summary>
internal static class CubicFunction
{
    /// <summary>How fast the window grows (section 5).</summary>
    public const double C = 0.4;

    /// <summary>The factor applied to the window at a congestion event (section 4.6).</summary>
    public const double Beta = 0.7;

    /// <summary>The increase of the Reno-friendly estimate per round trip (section 4.3): 3 × (1 − β) ÷ (1 + β).</summary>
    public const double Alpha = 3 * (1 - Beta) / (1 + Beta);

    /// <summary>K: the time until the window reaches W_max again (figure 2).</summary>
    public static double K(double maximum, double epochWindow) => Math.Cbrt(Math.Max(0, maximum - epochWindow) / C);

    /// <summary>W_cubic(t) (figure 1).</summary>
    public static double Window(double seconds, double k, double maximum)
    {
        var t = seconds - k;
        return C * t * t * t + maximum;
    }

    /// <summary>The target one round trip ahead: W_cubic(t + RTT), limited to 1 to 1.5 times the window (section 4.2).</summary>
    public static double Target(double seconds, double rtt, double k, double maximum, double window) =>
        Math.Clamp(Window(seconds + rtt, k, maximum), window, 1.5 * window);
}

/// <summary>
/// HyStart++ (RFC 9406): ends slow start when the round-trip time rises. Conservative slow start (CSS) comes first; it returns
/// to slow start if the rise was jitter. Nanoseconds.
/// </summary>
internal sealed class HyStart
{
    private const long MinimumRttThreshold = 4 * MonotonicNanos.PerMillisecond;
    private const long MaximumRttThreshold = 16 * MonotonicNanos.PerMillisecond;
    private const int RttDivisor = 8;
    private const int SamplesPerRound = 8;
    private const int ConservativeRounds = 5;

    private long _windowEnd;
    private long _lastRoundMinimum = long.MaxValue;
    private long _currentRoundMinimum = long.MaxValue;
    private long _conservativeBaseline = long.MaxValue;
    private int _samples;
    private int _conservativeRounds;

    /// <summary>Whether the window should grow at the reduced rate of conservative slow start.</summary>
    public bool IsConservative { get; private set; }

    /// <summary>Takes the new RTT sample of an acknowledgement, if it has one, before <see cref="OnAcknowledged"/>.</summary>
    public void OnRttSample(long rtt)
    {
        _currentRoundMinimum = Math.Min(_currentRoundMinimum, rtt);
        if (++_samples < SamplesPerRound)
            return;
        if (IsConservative)
            ResumeIfSpurious();
        else
            CheckDelayIncrease();
    }

    /// <summary>Ends the round when the first packet sent after its start is acknowledged.</summary>
    /// <param name="largest">The largest newly acknowledged packet number.</param>
    /// <param name="next">The next packet number to be sent.</param>
    /// <returns>True if slow start is over.</returns>
    public bool OnAcknowledged(long largest, long next)
    {
        if (largest < _windowEnd)
            return false;
        _windowEnd = next;
        _lastRoundMinimum = _currentRoundMinimum;
        _currentRoundMinimum = long.MaxValue;
        _samples = 0;
        return IsConservative && ++_conservativeRounds >= ConservativeRounds;
    }

    public void Reset()
    {
        _lastRoundMinimum = _currentRoundMinimum = _conservativeBaseline = long.MaxValue;
        _samples = 0;
        _conservativeRounds = 0;
        IsConservative = false;
    }

    private void CheckDelayIncrease()
    {
        if (_lastRoundMinimum == long.MaxValue)
            return;
        var threshold = Math.Clamp(_lastRoundMinimum / RttDivisor, MinimumRttThreshold, MaximumRttThreshold);
        if (_currentRoundMinimum < _lastRoundMinimum + threshold)
            return;
        _conservativeBaseline = _currentRoundMinimum;
        IsConservative = true;
        _conservativeRounds = 0;
    }

    private void ResumeIfSpurious()
    {
        if (_currentRoundMinimum >= _conservativeBaseline)
            return;
        IsConservative = false;
        _conservativeBaseline = long.MaxValue;
    }
}
