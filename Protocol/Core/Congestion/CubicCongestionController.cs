namespace ActorUdp.Protocol;

/// <summary>
/// Does what Linux's CUBIC does: <see cref="CubicWindow"/>, <see cref="HyStart"/> and <see cref="RetransmissionTimeout"/>. Two
/// rules of its own only lower that window: <see cref="PeerSocketLimit"/> and <see cref="QueueBound"/>. Bytes and nanoseconds.
/// </summary>
internal sealed class CubicCongestionController : ICongestionController
{
    /// <summary>
    /// Above 1, so that the window limits the rate (RFC 9002 section 7.7). After a pause of a process, a whole window leaves at
    /// this pace, and the part above 1 must fit into the path's queue.
    /// </summary>
    private const double PacingGain = 1.1;

    /// <summary>Linux's tcp_pacing_ss_ratio.</summary>
    private const double SlowStartPacingGain = 2;

    /// <summary>CSS_GROWTH_DIVISOR of RFC 9406.</summary>
    private const int ConservativeDivisor = 4;

    /// <summary>The most bytes in flight on a short path. Urgent messages wait behind them in a busy receiver's socket.</summary>
    private const long ShortPathWindow = 1 << 20;

    /// <summary>
    /// Linux waits 2 ms, rounded up to a tick of its clock, before it repeats a segment that fewer than three have passed
    /// (TCP_TIMEOUT_MIN_US). An earlier repair would often be dropped again, and end in a timeout that TCP doesn't have.
    /// </summary>
    private const long ReorderingTimer = 4 * MonotonicNanos.PerMillisecond;

    /// <summary>A path counts as lossy for so long after a congestion event. CUBIC usually has the next one sooner.</summary>
    private const long LossMemory = 10 * MonotonicNanos.PerSecond;

    /// <summary>
    /// The window of single requests on a lossy path. A repair releases the requests of a round trip at once, or of two if it is
    /// lost, too. So their answers need three times the usual window.
    /// </summary>
    private const int RequestWindow = 3 * CongestionWindow.InitialDatagrams;

    /// <summary>So many full datagrams in a row end that window. Fewer are what a dial or a pause leaves behind.</summary>
    private const int MostCredit = 512;

    /// <summary>
    /// A loss takes so much credit. So a path that drops one of 32 packets or more counts as full, also for requests.
    /// </summary>
    private const int CostOfLoss = 32;

    private readonly HyStart _hyStart = new();
    private readonly RetransmissionTimeout _timeout = new();
    private readonly PeerSocketLimit _socket;
    private readonly PathDelay _path;
    private readonly QueueBound? _queue;
    private readonly long _maximum;
    private CubicWindow _cubic = new();
    private CubicWindow? _undo;
    private CubicWindow? _beforeDoubt;
    private int _size;
    private long _now;
    private long _dataLostAt = long.MinValue;
    private long _congestedAt = long.MinValue / 2;

    // What was sent until then no longer reduces the window.
    private long _reducedAt = long.MinValue;

    // A recovery ends when a packet arrives that was sent later.
    private long _recoversAfter;
    private bool _owesReduction;
    private bool _isLosingAgain;

    // The datagrams that weren't full, less the full ones that needed the window for requests, and less the losses.
    private int _credit = MostCredit;

    /// <param name="settings">Limit the window, and say whether the queue has a bound.</param>
    /// <param name="datagramSize">The size of a full datagram.</param>
    /// <param name="isSameMachine">Whether the peer is on this machine.</param>
    public CubicCongestionController(ProtocolSettings settings, int datagramSize, bool isSameMachine)
    {
        _size = datagramSize;
        _maximum = settings.MaximumCongestionWindow;
        _socket = new(settings.GrantedReceiveBuffer);
        _path = new(isSameMachine);
        _queue = settings.CongestionControl == CongestionControl.Bounded ? new(_path) : null;
    }

    public long Window => (long)Math.Min(PathWindow, Math.Max(_socket.Limit, CongestionWindow.LeastDatagrams * _size));

    public long UsableWindow => (long)Math.Min(Window, _queue?.RttProbeLimit ?? double.PositiveInfinity);

    public bool IsTransfer => _timeout.IsTransfer;

    public bool IsRecovering => _cubic.IsRecovering;

    public bool MayOverload => IsTransfer && !_timeout.HasExpired;

    public long ResumesAt => _timeout.ResumesAt;

    public bool IsLossy => !_path.IsLocal && _now - _congestedAt < LossMemory;

    public long LossMargin => IsTransfer && !_cubic.IsRecovering ? ReorderingTimer : 0;

    public bool IsInSlowStart => _cubic.IsInSlowStart;

    // A flow that doesn't fill its window may send as much as a new connection, once its losses are repaired.
    private double Least => Math.Max(ForRequests, IsTransfer || IsRepairing ? 1 : CongestionWindow.InitialDatagrams);

    // A recovery also ends with the answer to a PING, although no data may get through.
    private bool IsRepairing => _cubic.IsRecovering || _isLosingAgain;

    // Single requests lose more packets for each byte than a transfer does. That would shrink their window, until they queue up
    // and become a transfer.
    private int ForRequests => IsLossy ? Math.Min(_credit, RequestWindow) : 0;

    private double CubicBytes => Math.Max(_cubic.Size, Least) * _size;

    private double Bound => Math.Max(_queue?.Limit ?? double.PositiveInfinity, CongestionWindow.LeastDatagrams * _size);

    private long Largest => _path.IsShort ? Math.Min(_maximum, ShortPathWindow) : _maximum;

    private double PathWindow => Math.Min(Math.Min(CubicBytes, Bound), Largest);

    public double PacingRate(RttEstimator rtt)
    {
        var doubles = _cubic.IsInSlowStart && (_queue?.IsOpen ?? true);

        // Linux paces by the smoothed RTT. Until a queue overflows, the lowest one makes up for the pauses of busy hosts.
        var period = IsLossy || _path.Standing == 0 ? Math.Max(rtt.Smoothed, 1) : _path.Standing;
        return (doubles ? SlowStartPacingGain : PacingGain) * PathWindow / period;
    }

    public void OnDatagramSize(int size)
    {
        var factor = (double)_size / size;
        _size = size;
        _cubic.Scale(factor);
        _undo = Scaled(_undo, factor);
        _beforeDoubt = Scaled(_beforeDoubt, factor);
    }

    public void OnWaiting(bool isWaiting, long now) => _timeout.OnWaiting(isWaiting, now);

    public void OnData(bool isFull)
    {
        if (!isFull)
            _credit = Math.Min(_credit + 1, MostCredit);
        else if (ForRequests > _cubic.Size)
            _credit--;
    }

    public bool OnProbeTimeout(long now) => _timeout.OnProbeTimeout(_cubic.IsRecovering, now);

    public void OnBudget(Budget budget, long now) => _socket.OnBudget(budget, now);

    public void OnAcknowledged(in AckSample sample)
    {
        var lastHeardAt = _path.HeardAt;
        _now = sample.Now;
        _isLosingAgain = sample.IsLosingAgain;
        _socket.OnAcknowledged(sample, _path, IsLossy);
        BoundQueue(sample, endsRound: _path.OnAcknowledged(sample));
        var isExcused = _socket.ExplainsLossSince(lastHeardAt, _path);
        if (_timeout.OnAcknowledged(sample, hasLost: _dataLostAt == sample.Now, isExcused))
            OnPersistentCongestion();
        else if (sample.SentAt <= _recoversAfter && _cubic.IsRecovering)
            _cubic.OnAcknowledgedInRecovery((double)sample.Bytes / _size, (double)sample.BytesInFlight / _size);
        else if (_cubic.IsRecovering && _owesReduction)
            Reduce(_reducedAt, sample.Now);
        else if (_cubic.IsRecovering)
            _cubic.EndRecovery();
        else if (sample.SentAt >= ResumesAt && IsUsed(sample))
            Grow(sample, elapsed: sample.Now - Math.Max(lastHeardAt, sample.EarliestSentAt));
    }

    public void OnCongestion(long now) => _undo = Tested();

    public void OnLost(in SentPacket packet, long now)
    {
        if (_socket.IsLostInPause(packet))
            return;
        if (!packet.IsBare)
            _dataLostAt = now;
        _credit = Math.Max(0, _credit - CostOfLoss);

        // TCP's recovery lasts until the lost data has arrived. Only then do other losses of that time reduce the window again.
        var isProbe = _timeout.IsStalled && _cubic.IsRecovering;
        var isNew = packet.SentAt > _reducedAt && !packet.IsRepair && !isProbe;
        if (isNew && _cubic.IsRecovering && packet.SentAt <= _recoversAfter)
            _owesReduction = true;
        else if (isNew)
            Reduce(packet.SentAt, now);
        else if (packet.IsRepair && !_cubic.IsInSlowStart)
            ContinueRecovery(now);
        _cubic.OnLost((double)packet.Size / _size);
    }

    public void OnPersistentCongestion()
    {
        _reducedAt = Math.Max(_reducedAt, ResumesAt - 1);
        _credit = 0;
        _cubic.Collapse();
        _hyStart.Reset();
    }

    public void OnSpuriousCongestion()
    {
        if (_undo is { } undo && undo.Size > _cubic.Size)
            _cubic = undo;
        _undo = null;
        _reducedAt = long.MinValue;
        _timeout.Cancel();
    }

    public void Restart(long now)
    {
        _cubic = new();
        _isLosingAgain = false;
        _undo = null;
        _beforeDoubt = null;
        _hyStart.Reset();
        _timeout.Cancel();

        // What was sent before may still be declared lost.
        _reducedAt = now;
    }

    public void OnSizeInDoubt() => _beforeDoubt = Tested();

    public void OnBlackHole()
    {
        _undo = _beforeDoubt;
        OnSpuriousCongestion();
    }

    private static CubicWindow? Scaled(CubicWindow? saved, double factor)
    {
        if (saved is not { } window)
            return null;
        window.Scale(factor);
        return window;
    }

    // CUBIC goes on while the queue's bound limits the flight. When that bound ends, only the part below it counts.
    private CubicWindow Tested()
    {
        var window = _cubic;
        window.LimitTo(Bound / _size);
        return window;
    }

    // A window that is mostly unused must not grow (RFC 9002 section 7.8). Linux demands half of it, too.
    private bool IsUsed(in AckSample sample) =>
        sample.IsWindowLimited && 2 * (sample.BytesInFlight + sample.Bytes + _size) >= Math.Min(_cubic.Size * _size, Bound);

    private void BoundQueue(in AckSample sample, bool endsRound)
    {
        var bound = Bound;
        _queue?.OnAcknowledged(sample, endsRound, PathWindow);
        if (endsRound && !_timeout.HasBacklog)
            _queue?.OnQuietRound();
        if (double.IsInfinity(Bound))
            _cubic.LimitTo(bound / _size);
    }

    private void Grow(in AckSample sample, long elapsed)
    {
        const double Second = MonotonicNanos.PerSecond;
        var datagrams = (double)sample.Bytes / _size;
        if (_cubic.IsInSlowStart)
            GrowInSlowStart(datagrams, sample);
        else
            _cubic.GrowInCongestionAvoidance(datagrams, elapsed / Second, _path.Base / Second);
        _cubic.LimitTo((double)Largest / _size);
    }

    private void GrowInSlowStart(double datagrams, in AckSample sample)
    {
        _cubic.GrowInSlowStart(_hyStart.IsConservative ? datagrams / ConservativeDivisor : datagrams);
        if (sample.HasRtt)
            _hyStart.OnRttSample(sample.Rtt.Latest);
        if (_hyStart.OnAcknowledged(sample.LargestNumber, sample.NextNumber))
            _cubic.EndSlowStart();
    }

    private void ContinueRecovery(long now)
    {
        _recoversAfter = now;
        _owesReduction &= _cubic.IsRecovering;
        _cubic.ContinueRecovery();
    }

    private void Reduce(long sentAt, long now)
    {
        _owesReduction = false;
        if (!_socket.HasOverflowedSince(sentAt))
            _congestedAt = now;
        _reducedAt = now;
        _recoversAfter = now;
        _cubic = Tested();
        _cubic.Reduce();

        // Single requests say nothing about a window that they don't need. A new connection could begin anew, too.
        if (!_timeout.HasBacklog && !_isLosingAgain && _cubic.Threshold < CongestionWindow.InitialDatagrams)
            _cubic = new();
        _hyStart.Reset();
        _queue?.OnCongestion();
    }
}
