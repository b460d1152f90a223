namespace ActorUdp.Protocol;

/// <summary>
/// BBR (draft-ietf-ccwg-bbr, version 3): sends at the measured delivery rate, with about one bandwidth-delay product in flight.
/// It differs from the draft to keep queues short and to tolerate random loss:
/// <list type="bullet">
/// <item>A longer RTT indicates a queue before loss does. It ends Startup and ProbeBW_UP. In other phases the flow drains the
/// queue and limits the bandwidth to the latest delivery rate (<see cref="PathDelay"/>).</item>
/// <item>Loss without a queue is congestion only if it depends on the sending rate (<see cref="RandomLoss"/>).</item>
/// <item>On short paths the delivery rate is averaged over several round trips (<see cref="AverageRate"/>).</item>
/// <item>ProbeRTT is short, and also follows a queue that stays. Control messages may exceed its small window.</item>
/// </list>
/// Bytes and nanoseconds. This file updates the model; the other part of the class has the state machine.
/// </summary>
/// <param name="datagramSize">The size of a full datagram in bytes.</param>
/// <param name="maximum">The largest window in bytes.</param>
/// <param name="maximumAckDelay">The longest time for which the peer delays an acknowledgement.</param>
/// <param name="seed">Randomizes when bandwidth is probed, so that flows on the same path don't probe together.</param>
/// <param name="isSameMachine">Whether the peer is on this machine.</param>
internal sealed partial class BbrCongestionController(
    int datagramSize, long maximum, long maximumAckDelay, ulong seed, bool isSameMachine = false)
    : ICongestionController
{
    /// <summary>Datagrams that a receiver may collect before it acknowledges, plus one.</summary>
    private const int AckDatagrams = 9;

    /// <summary>The draft's PacingMarginPercent is 1. One more keeps the queue empty despite rounding and timers.</summary>
    private const double PacingMargin = 0.98;

    /// <summary>Beta in the draft: the reduction after too much loss while probing.</summary>
    private const double LossBeta = 0.7;

    /// <summary>The largest reduction of the bandwidth in one round trip with a queue or loss.</summary>
    private const double QueueBeta = 0.85;

    /// <summary>If the hosts are the bottleneck, the window limits sending and pacing only smooths it.</summary>
    private const double HostGain = 1.5;

    /// <summary>After loss on a path that seemed limited by the hosts, a network is assumed for this time.</summary>
    private const long NetworkMemory = 10 * MonotonicNanos.PerSecond;

    /// <summary>The variation of the RTT is averaged over so many samples, so that a growing queue hardly counts.</summary>
    private const int VariationSamples = 128;

    private readonly BandwidthFilter _bandwidth = new();
    private readonly BandwidthFilter _latestBandwidth = new();
    private readonly AverageRate _average = new();
    private readonly AckAggregation _aggregation = new();
    private readonly PathDelay _delay = new(datagramSize);
    private readonly RandomLoss _loss = new(datagramSize);
    private double _shortTermBandwidth = double.PositiveInfinity;
    private double _longTermInFlight = double.PositiveInfinity;
    private double _pacingRate;
    private double _variation;
    private double _window = CongestionWindow.InitialDatagrams * datagramSize;
    private int _datagramSize = datagramSize;
    private long _hostBacklog = PathDelay.MaximumHostBacklog;
    private long _networkUntil;
    private long _latestDelivered;
    private long _delivered;
    private long _roundEnd;
    private bool _isRoundStart;
    private bool _isRoundQueued;
    private bool _isRestarting;
    private Undo _undo;

    public long Window => Math.Min((long)_window, maximum);

    public long ControlWindow => Math.Max(Window, Math.Min((long)InFlightAt(1), maximum));

    /// <summary>The estimated bandwidth in bytes per nanosecond.</summary>
    public double Bandwidth => Math.Max(Math.Min(_bandwidth.Maximum, _shortTermBandwidth), IsHostLimited ? MinimumHostRate : 0);

    public BbrPhase Phase { get; private set; } = BbrPhase.Startup;

    /// <summary>The minimum RTT, or <see cref="long.MaxValue"/> before the first sample.</summary>
    public long MinimumRtt => _delay.Minimum;

    /// <summary>The share of packets that the path loses at any rate.</summary>
    public double RandomLossShare => _loss.Share;

    /// <inheritdoc cref="PathDelay.IsHostLimited"/>
    public bool IsHostLimited => _delay.IsHostLimited;

    /// <summary>
    /// The lowest bandwidth assumed within one machine. If it is busy, both processes wait for a processor, and the delivery rate
    /// is one window per wait. A window for that rate would reduce it further.
    /// </summary>
    private double MinimumHostRate => isSameMachine ? (double)_hostBacklog / PathDelay.HostBacklog : 0;

    private bool IsShortPath => _delay.Minimum < AverageRate.Span;

    private double MinimumWindow =>
        (IsHostLimited ? CongestionWindow.MinimumDatagrams : CongestionWindow.MinimumFor(_delay.Minimum)) * (double)_datagramSize;

    public double PacingRate(RttEstimator rtt) =>
        _pacingRate > 0
            ? _pacingRate
            : StartupGain * CongestionWindow.InitialDatagrams * _datagramSize / Math.Max(rtt.Smoothed, 1);

    public void OnDatagramSize(int size) => _datagramSize = _delay.DatagramSize = _loss.DatagramSize = size;

    public void OnSent(in SentPacket packet)
    {
        if (packet.Delivery.InFlight > packet.Size || !packet.Delivery.IsAppLimited)
            return;
        // Restart from idle (section 5.4).
        _isRestarting = true;
        _aggregation.Restart(packet.SentAt);
        _average.Restart();
        if (IsProbingBandwidth)
            _pacingRate = Bandwidth * PacingMargin;
    }

    public void OnAcknowledged(in AckSample sample)
    {
        _delivered = sample.TotalDelivered;
        UpdateRound(sample.Delivery);
        if (sample.HasRtt)
            _delay.OnSample(sample.Rtt.LatestAdjusted, sample.Now);
        _variation += (sample.Rtt.Variation - _variation) / VariationSamples;
        _delay.IsNoisy = _loss.Share >= RandomLoss.NoticeableShare || _variation > _delay.Minimum / 32.0;
        UpdateBandwidth(sample);
        _loss.OnDelivered(sample.Bytes);
        _aggregation.OnAcknowledged(sample.Now, sample.Bytes, Bandwidth, Window);
        if (_isRoundStart)
            OnRound(sample.Delivery.AtSend.IsAppLimited, sample.Now);
        UpdatePhase(sample);
        _isRestarting = false;
        SetPacingRate();
        SetWindow(sample.Bytes);
    }

    public void OnLost(in SentPacket packet, long totalLost)
    {
        _loss.OnLost(packet.Size);
        if (!_isProbeSample || packet.Delivery.IsAppLimited)
            return;
        var lostSinceSent = totalLost - packet.Delivery.Lost;
        if (!_loss.IsExcess(lostSinceSent, packet.Delivery.InFlight))
            return;
        // HandleInflightTooHigh (section 5.5.10): too much was in flight when this packet was sent.
        _isProbeSample = false;
        _longTermInFlight = Math.Max(packet.Delivery.InFlight - lostSinceSent, LossBeta * InFlightAt(1));
        if (Phase == BbrPhase.ProbeUp)
            _isInFlightTooHigh = true;
    }

    public void OnCongestion(long now, long minimumRtt) => _undo = new Undo(_shortTermBandwidth, _longTermInFlight);

    /// <inheritdoc/>
    /// <remarks>Keeps the model: the path is often the same after an outage. Acknowledgements restore the window.</remarks>
    public void OnPersistentCongestion() => _window = CongestionWindow.MinimumDatagrams * _datagramSize;

    public void OnSpuriousCongestion()
    {
        _shortTermBandwidth = Math.Max(_shortTermBandwidth, _undo.ShortTermBandwidth);
        _longTermInFlight = Math.Max(_longTermInFlight, _undo.LongTermInFlight);
    }

    private void UpdateRound(in DeliverySample delivery)
    {
        _isRoundStart = delivery.HasPacket && delivery.AtSend.Delivered >= _roundEnd;
        if (_isRoundStart)
            StartRound();
    }

    private void StartRound() => _roundEnd = _delivered;

    private void UpdateBandwidth(in AckSample sample)
    {
        var delivery = sample.Delivery;
        var average = _average.OnAcknowledged(sample.Now, sample.TotalDelivered, delivery.AtSend.IsAppLimited);
        // A sample over less than the minimum RTT would overestimate the rate (section 4.1).
        var rate = delivery.Interval >= _delay.Minimum ? delivery.Rate : 0;
        var isAppLimited = delivery.AtSend.IsAppLimited;
        if (_hasLeftStartup && IsShortPath)
        {
            // A burst between pauses has no average. If it was delivered within a span, the path carries at least that much.
            var minimum = delivery.Interval <= AverageRate.Span ? (double)delivery.Delivered / AverageRate.Span : 0;
            rate = minimum > _bandwidth.Maximum ? Math.Max(minimum, average) : average;
            isAppLimited = _average.WasAppLimited;
        }
        if (rate <= 0)
            return;
        _latestBandwidth.Add(rate);
        _latestDelivered = Math.Max(_latestDelivered, delivery.Delivered);
        if (rate >= _bandwidth.Maximum || !(isAppLimited || Phase == BbrPhase.ProbeRtt))
            _bandwidth.Add(rate);
    }

    /// <summary>Updates the model once per round trip.</summary>
    private void OnRound(bool isAppLimited, long now)
    {
        var hasLost = now < _networkUntil;
        if (!hasLost)
            _hostBacklog = PathDelay.MaximumHostBacklog;
        _delay.UpdateHostLimited(Math.Max(_bandwidth.Maximum, MinimumHostRate), hasLost && MinimumHostRate < Pacer.HighRate);
        var lowest = _delay.EndRound();
        _isRoundQueued = lowest != long.MaxValue && lowest > _delay.Minimum + _delay.Tolerance(_bandwidth.Maximum)
            && _delay.IsQueued(_bandwidth.Maximum);
        _aggregation.OnRound();
        CheckFullBandwidth(isAppLimited);
        if (Phase == BbrPhase.Startup)
            _loss.OnStartupRound(_fullRounds == 0 && !isAppLimited);
        else if (Phase is BbrPhase.ProbeUp or BbrPhase.ProbeRefill || (IsDrainPhase && _phaseRounds < RoundsToDrain))
            _loss.OnProbingRound();
        else
            AdaptToCongestion(_loss.OnSteadyRound(_isRoundQueued), now);
        _latestBandwidth.Advance();
        _latestDelivered = 0;
    }

    /// <summary>When not probing, a queue or loss limits the bandwidth to the latest delivery rate (section 5.5.10.3).</summary>
    private void AdaptToCongestion(LossCause loss, long now)
    {
        if (loss == LossCause.ConfirmedRandom)
            _shortTermBandwidth = double.PositiveInfinity;
        if (IsHostLimited && loss == LossCause.Congestion)
        {
            // Something between the hosts has a smaller buffer than the backlog, so there is a network after all. Within one
            // machine it is probably the receiver's socket, so reduce the backlog first.
            _networkUntil = now + NetworkMemory;
            _hostBacklog /= 2;
            _loss.Restart();
            return;
        }
        _queuedRounds = _isRoundQueued ? _queuedRounds + 1 : 0;
        if (!_isRoundQueued && loss != LossCause.Congestion)
            return;
        _isDrainingQueue |= _isRoundQueued;
        var tolerance = _delay.Tolerance(_bandwidth.Maximum);
        // On short and slow paths, the flow's own bursts reach the tolerance, too.
        _hasMetOthers |= _isRoundQueued && Phase == BbrPhase.ProbeCruise && _phaseRounds > 1
            && (tolerance <= _delay.Minimum / 8.0 || _delay.Recent > _delay.Minimum + 1.5 * tolerance);
        // Probe again soon, because the cause may disappear.
        _probeWait = Math.Min(_probeWait, now - _cycleStart + LimitedRounds * Math.Max(_delay.Minimum, AverageRate.Span));
        _shortTermBandwidth = Math.Min(Bandwidth, Math.Max(_latestBandwidth.Maximum, QueueBeta * Bandwidth));
    }

    private void SetPacingRate()
    {
        var gain = PacingGain;
        var rate = gain * Bandwidth;
        if (!_hasLeftStartup)
            _pacingRate = Math.Max(_pacingRate, rate);
        else if (IsHostLimited)
            _pacingRate = Math.Max(gain, HostGain) * Bandwidth;
        else
            _pacingRate = gain > 1 ? rate : rate * PacingMargin;
    }

    private void SetWindow(long acknowledged)
    {
        // If the hosts are the bottleneck, the backlog already covers bursts of acknowledgements.
        var aggregation = IsHostLimited ? 0 : Math.Min(_aggregation.Extra, InFlightAt(1));
        var target = InFlightAt(WindowGain) + aggregation;
        if (_hasLeftStartup)
            _window = Math.Min(_window + acknowledged, target);
        else if (_window < target || _delivered < CongestionWindow.InitialDatagrams * _datagramSize)
            _window += acknowledged;
        if (Phase == BbrPhase.ProbeRtt)
            _window = Math.Min(_window, ProbeRttWindow);
        var limit = Phase is BbrPhase.ProbeCruise or BbrPhase.ProbeRtt ? InFlightWithHeadroom : _longTermInFlight;
        if (_hasLeftStartup)
            _window = Math.Min(_window, Math.Max(limit, InFlightAt(1)));
        _window = Math.Max(_window, MinimumWindow);
        _window = Math.Min(_window, maximum);
    }

    /// <summary>
    /// The bandwidth-delay product times <paramref name="gain"/>, plus room for pacing bursts and delayed acknowledgements.
    /// </summary>
    private double InFlightAt(double gain)
    {
        if (!_delay.HasSample || Bandwidth <= 0)
            return CongestionWindow.InitialDatagrams * _datagramSize;
        var product = gain * Bandwidth * _delay.Minimum;
        if (IsHostLimited)
            return Math.Max(product + Math.Min(Bandwidth * PathDelay.HostBacklog, _hostBacklog), MinimumWindow);
        var delayedAcks = Math.Min(AckDatagrams * _datagramSize, Bandwidth * maximumAckDelay);
        var burst = Math.Max(2 * _datagramSize, Bandwidth * Pacer.Quantum);
        return Math.Max(product + delayedAcks + burst, MinimumWindow);
    }

    private readonly record struct Undo(double ShortTermBandwidth, double LongTermInFlight);
}

/// <summary>
/// The maximum delivery rate of the current and the previous period (draft-ietf-ccwg-bbr section 5.5.3). Bytes per nanosecond.
/// </summary>
internal sealed class BandwidthFilter
{
    private double _previous;
    private double _current;

    public double Maximum => Math.Max(_previous, _current);

    public void Add(double rate) => _current = Math.Max(_current, rate);

    /// <summary>Starts a new period, unless the current one has no samples.</summary>
    public void Advance()
    {
        if (_current == 0)
            return;
        _previous = _current;
        _current = 0;
    }
}
