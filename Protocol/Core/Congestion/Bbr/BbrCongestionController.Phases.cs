namespace ActorUdp.Protocol;

/// <content>The state machine (draft-ietf-ccwg-bbr section 5.3).</content>
internal sealed partial class BbrCongestionController
{
    private const double StartupGain = 2.77;
    private const double DrainGain = 0.5;
    private const double DownGain = 0.9;
    private const double UpGain = 1.25;

    /// <summary>
    /// After a queue of others has slowed the flow, the probe sends this many more datagrams per round trip. That favours slow
    /// flows, so the shares of a bottleneck become equal.
    /// </summary>
    private const int CatchUpDatagrams = 48;
    private const double MaximumUpGain = 2;

    private const double UpWindowGain = 2.25;
    private const double DefaultWindowGain = 2;
    private const double ProbeRttGain = 0.5;

    /// <summary>The share of the long-term limit that is left free for other flows.</summary>
    private const double Headroom = 0.15;

    private const double FullBandwidthGrowth = 1.25;
    private const int FullBandwidthRounds = 3;
    private const int MaximumDrainRounds = 3;

    /// <summary>Ignore queueing for this many rounds after probing.</summary>
    private const int RoundsToDrain = 4;
    private const int UnsuccessfulUpRounds = 2;

    /// <summary>If a queue stays for this many rounds at a lower rate, the path may have become longer.</summary>
    private const int QueuedRoundsToProbeRtt = 12;

    /// <summary>Bandwidth is probed after this time, plus up to a second.</summary>
    private const long ProbeWait = 2 * MonotonicNanos.PerSecond;

    /// <summary>The first probes follow each other quickly, because Startup may have ended too early.</summary>
    private const int QuickCycles = 3;
    private const int QuickRounds = 4;

    /// <summary>After a queue or loss has limited the bandwidth, it is probed again after this many rounds.</summary>
    private const int LimitedRounds = 12;
    private const long ProbeRttDuration = 10 * MonotonicNanos.PerMillisecond;

    private ulong _random = seed | 1;
    private double _fullBandwidth;
    private int _fullRounds;
    private bool _isBandwidthFull;
    private bool _hasLeftStartup;
    private bool _isProbeSample;
    private bool _isInFlightTooHigh;
    private bool _isDrainingQueue;
    private int _queuedRounds;
    private int _phaseRounds;
    private long _phaseStart;
    private int _cycles;
    private double _upGain = UpGain;
    private bool _hasMetOthers;
    private double _bandwidthBeforeUp;
    private long _cycleStart;
    private long _probeWait;
    private long _probeRttEnd;
    private long _probeRttMinimum;

    private bool IsProbingBandwidth =>
        Phase is BbrPhase.ProbeDown or BbrPhase.ProbeCruise or BbrPhase.ProbeRefill or BbrPhase.ProbeUp;

    private bool IsDrainPhase => Phase is BbrPhase.Drain or BbrPhase.ProbeDown;

    private double PacingGain => Phase switch
    {
        BbrPhase.Startup => StartupGain,
        BbrPhase.Drain => DrainGain,
        BbrPhase.ProbeUp => _upGain,
        BbrPhase.ProbeDown => DownGain,
        BbrPhase.ProbeCruise when _isDrainingQueue => QueueBeta,
        _ => 1,
    };

    private double WindowGain => Phase == BbrPhase.ProbeUp ? Math.Max(UpWindowGain, _upGain + 1) : DefaultWindowGain;

    private double ProbeRttWindow => Math.Max(ProbeRttGain * Bandwidth * _delay.Minimum, MinimumWindow);

    private double InFlightWithHeadroom =>
        double.IsPositiveInfinity(_longTermInFlight)
            ? _longTermInFlight
            : Math.Max(_longTermInFlight * (1 - Headroom), MinimumWindow);

    /// <summary>Skips Startup, because another controller has measured the path.</summary>
    public void Resume(double bandwidth, long minimumRtt, long now)
    {
        _bandwidth.Add(bandwidth);
        _delay.Replace(minimumRtt, now);
        Enter(BbrPhase.Drain, now);
        _window = InFlightAt(1);
        SetPacingRate();
    }

    private void UpdatePhase(in AckSample sample)
    {
        if (_isRoundStart)
            _phaseRounds++;
        if (_isDrainingQueue && _delay.IsDrained(_bandwidth.Maximum))
            _isDrainingQueue = false;
        RunPhase(sample);
        // On a busy machine, ProbeRTT would measure how long the processes wait for a processor.
        var isLocal = isSameMachine && IsHostLimited;
        if (Phase != BbrPhase.ProbeRtt && !_isRestarting && _hasLeftStartup && !isLocal
            && (_delay.IsExpired(sample.Now) || _queuedRounds >= QueuedRoundsToProbeRtt))
        {
            EnterProbeRtt(sample.Now);
        }
    }

    private void RunPhase(in AckSample sample)
    {
        switch (Phase)
        {
            case BbrPhase.Startup:
                if (_isBandwidthFull || _delay.IsQueued(_bandwidth.Maximum) || IsLossyPlateau())
                    Enter(BbrPhase.Drain, sample.Now);
                break;
            case BbrPhase.Drain:
                if (sample.InFlight <= InFlightAt(1) || _phaseRounds > MaximumDrainRounds)
                    EnterDown(sample.Now);
                break;
            case BbrPhase.ProbeDown:
                RunDown(sample);
                break;
            case BbrPhase.ProbeCruise:
                if (IsTimeToProbe(sample.Now))
                    EnterRefill(sample.Now);
                break;
            case BbrPhase.ProbeRefill:
                if (_isRoundStart)
                    EnterUp(sample.Now);
                break;
            case BbrPhase.ProbeUp:
                RunUp(sample);
                break;
            default:
                RunProbeRtt(sample);
                break;
        }
    }

    private void Enter(BbrPhase phase, long now)
    {
        _hasLeftStartup |= Phase == BbrPhase.Startup;
        Phase = phase;
        _phaseRounds = 0;
        _phaseStart = now;
        _isDrainingQueue = false;
        StartRound();
    }

    /// <summary>The path is full if the bandwidth grows by less than a quarter in three rounds (section 5.3.1.2).</summary>
    private void CheckFullBandwidth(bool isAppLimited)
    {
        if (_isBandwidthFull || isAppLimited || _latestBandwidth.Maximum <= 0)
            return;
        if (_latestBandwidth.Maximum >= FullBandwidthGrowth * _fullBandwidth)
        {
            _fullBandwidth = _latestBandwidth.Maximum;
            _fullRounds = 0;
            return;
        }
        _isBandwidthFull = ++_fullRounds >= FullBandwidthRounds;
    }

    private void ResetFullBandwidth(double bandwidth)
    {
        _fullBandwidth = bandwidth;
        _fullRounds = 0;
        _isBandwidthFull = false;
    }

    /// <summary>
    /// Loss ends Startup (section 5.3.1.3), but only if it exceeds random loss and the bandwidth has not grown for two rounds.
    /// </summary>
    private bool IsLossyPlateau()
    {
        if (_fullRounds < 2 || !_loss.IsExcessInRound)
            return false;
        _longTermInFlight = Math.Max(InFlightAt(1), _latestDelivered);
        return true;
    }

    private void EnterDown(long now)
    {
        Enter(BbrPhase.ProbeDown, now);
        _cycleStart = now;
        _probeWait = ++_cycles <= QuickCycles
            ? Math.Min(ProbeWait, QuickRounds * Math.Max(_delay.Minimum, AverageRate.Span))
            : ProbeWait + (long)(NextRandom() * MonotonicNanos.PerSecond);
    }

    private void RunDown(in AckSample sample)
    {
        if (_isRoundStart && _phaseRounds == 1)
        {
            _isProbeSample = false;
            if (!sample.Delivery.AtSend.IsAppLimited)
                _bandwidth.Advance();
        }
        if (IsTimeToProbe(sample.Now))
        {
            EnterRefill(sample.Now);
        }
        else if (sample.InFlight <= Math.Max(InFlightAt(1), InFlightWithHeadroom)
            && (_phaseRounds >= RoundsToDrain || _delay.IsDrained(_bandwidth.Maximum)))
        {
            Enter(BbrPhase.ProbeCruise, sample.Now);
        }
    }

    private bool IsTimeToProbe(long now)
    {
        if (now - _cycleStart <= _probeWait)
            return false;
        if (!_delay.IsQueued(_bandwidth.Maximum))
            return true;
        // Probing can't find more bandwidth while there is a queue. Samples from before the queue may be outdated.
        _cycleStart = now;
        _bandwidth.Advance();
        return false;
    }

    private void EnterRefill(long now)
    {
        Enter(BbrPhase.ProbeRefill, now);
        var round = Math.Max(_delay.Minimum, AverageRate.Span);
        var catchUp = _hasMetOthers ? CatchUpDatagrams * _datagramSize / (Bandwidth * round) : 0;
        _upGain = Math.Min(UpGain + catchUp, MaximumUpGain);
        _hasMetOthers = false;
        _shortTermBandwidth = double.PositiveInfinity;
        _isProbeSample = true;
    }

    private void EnterUp(long now)
    {
        Enter(BbrPhase.ProbeUp, now);
        _isInFlightTooHigh = false;
        _bandwidthBeforeUp = _bandwidth.Maximum;
        ResetFullBandwidth(_latestBandwidth.Maximum);
    }

    private void RunUp(in AckSample sample)
    {
        if (_isRoundStart && !_isInFlightTooHigh && _window >= _longTermInFlight)
        {
            // The window reached the limit without too much loss, so the limit rises with the rate.
            _longTermInFlight *= UpGain;
            _phaseRounds = 0;
        }
        // Acknowledgements of the first round are for packets sent before this phase.
        if (_isRoundStart && _phaseRounds == 1)
            _average.Restart();
        if (!_isInFlightTooHigh && !_delay.IsQueued(_bandwidth.Maximum) && !IsUnsuccessful(sample.Now))
            return;
        if (IsShortPath && _average.End(sample.Now, sample.TotalDelivered, _delay.Minimum) is > 0 and var rate)
        {
            _bandwidth.Add(rate);
            _latestBandwidth.Add(rate);
        }
        EnterDown(sample.Now);
    }

    /// <summary>Whether probing did not increase the delivery rate. A short path needs time for an averaged rate.</summary>
    private bool IsUnsuccessful(long now) =>
        _isRoundStart && _phaseRounds >= UnsuccessfulUpRounds && (!IsShortPath || now - _phaseStart > 2 * AverageRate.Span)
        && (_isBandwidthFull || (_latestBandwidth.Maximum > 0 && _latestBandwidth.Maximum < 1.05 * _bandwidthBeforeUp));

    private void EnterProbeRtt(long now)
    {
        Enter(BbrPhase.ProbeRtt, now);
        _probeRttEnd = 0;
        _probeRttMinimum = long.MaxValue;
        _queuedRounds = 0;
    }

    private void RunProbeRtt(in AckSample sample)
    {
        if (sample.HasRtt)
            _probeRttMinimum = Math.Min(_probeRttMinimum, sample.Rtt.LatestAdjusted);
        if (_probeRttEnd == 0)
        {
            if (sample.InFlight > ProbeRttWindow)
                return;
            _probeRttEnd = sample.Now + ProbeRttDuration;
            _phaseRounds = 0;
            StartRound();
            return;
        }
        if (_phaseRounds == 0 || sample.Now < _probeRttEnd || _probeRttMinimum == long.MaxValue)
            return;
        _delay.Replace(_probeRttMinimum, sample.Now);
        _shortTermBandwidth = double.PositiveInfinity;
        EnterDown(sample.Now);
        Enter(BbrPhase.ProbeCruise, sample.Now);
    }

    // xorshift64*. It only randomizes when to probe.
    private double NextRandom()
    {
        _random ^= _random >> 12;
        _random ^= _random << 25;
        _random ^= _random >> 27;
        return (_random * 0x2545F4914F6CDD1DUL >> 11) / (double)(1UL << 53);
    }
}
