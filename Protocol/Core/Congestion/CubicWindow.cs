namespace ActorUdp.Protocol;

/// <summary>
/// The window of Linux's CUBIC (RFC 9438), in datagrams and seconds: slow start, congestion avoidance, fast convergence and
/// proportional rate reduction (RFC 6937). It is a value, so a copy can undo a reduction.
/// </summary>
internal struct CubicWindow()
{
    /// <summary>The lowest threshold (RFC 9438 section 4.6).</summary>
    private const double LeastThreshold = 2;

    /// <summary>Without a peak, the window grows by at least this share in a round trip (<c>bictcp_update</c>).</summary>
    private const double LeastGrowth = 0.05;

    // W_max, W_est, K and t of section 4.1.2. Only the time in which the window may grow counts for t (section 5.8).
    // The peak is 0 until a loss has shown one, and after a timeout.
    private double _peak;
    private double _reno;
    private double _k;
    private double _seconds;

    /// <summary>cwnd.</summary>
    public double Size { get; private set; } = CongestionWindow.InitialDatagrams;

    /// <summary>ssthresh.</summary>
    public double Threshold { get; private set; } = double.PositiveInfinity;

    /// <summary>Whether a loss has lowered the threshold, and nothing that was sent since then has been acknowledged.</summary>
    public bool IsRecovering { get; private set; }

    public readonly bool IsInSlowStart => Size < Threshold && !IsRecovering;

    /// <summary>The window at which the cubic function is flat.</summary>
    private readonly double Plateau => Math.Max(_peak, Threshold);

    public void Scale(double factor)
    {
        Size *= factor;
        Threshold *= factor;
        _peak *= factor;
        _reno *= factor;
        _k *= Math.Cbrt(factor);
    }

    public void GrowInSlowStart(double datagrams) => Size = Math.Min(Size + datagrams, Threshold);

    public void EndSlowStart() => BeginEpoch(Size);

    /// <param name="datagrams">What was acknowledged.</param>
    /// <param name="elapsed">The time since the last acknowledgement.</param>
    /// <param name="rtt">The lowest round trip.</param>
    public void GrowInCongestionAvoidance(double datagrams, double elapsed, double rtt)
    {
        _seconds += elapsed;
        _reno += CubicFunction.Alpha * datagrams / Size;
        var target = CubicFunction.Target(_seconds, rtt, _k, Plateau, Size);
        if (_peak == 0)
            target = Math.Max(target, Size * (1 + LeastGrowth));
        Size = Math.Max(_reno, Size + (target - Size) * Math.Min(1, datagrams / Size));
    }

    /// <summary>Another limit has kept more than this from being sent, so the rest was never tested.</summary>
    public void LimitTo(double datagrams)
    {
        if (Size <= datagrams)
            return;
        Size = datagrams;
        _reno = Math.Min(_reno, datagrams);
    }

    /// <summary>A congestion event. The window comes down to the new threshold during the next round trip.</summary>
    public void Reduce()
    {
        if (IsRecovering)
            EndRecovery();

        // Fast convergence: a flow that hasn't reached its last peak leaves room for new flows (section 4.7).
        _peak = Size < _peak ? Size * (1 + CubicFunction.Beta) / 2 : Size;
        BeginEpoch(Math.Max(LeastThreshold, Math.Floor(CubicFunction.Beta * Math.Floor(Size))));
        IsRecovering = true;
    }

    /// <summary>During a recovery, only what has arrived is replaced, and not what was lost.</summary>
    public void OnLost(double datagrams)
    {
        if (IsRecovering)
            Size = Math.Max(1, Size - datagrams);
    }

    public void OnAcknowledgedInRecovery(double datagrams, double inFlight) =>
        Size = Size > Threshold
            ? Math.Max(Threshold, Math.Min(Size, inFlight + datagrams + 2) - (1 - CubicFunction.Beta) * datagrams)
            : Math.Min(Threshold, Size + 1);

    public void ContinueRecovery() => IsRecovering = true;

    public void EndRecovery()
    {
        IsRecovering = false;
        Size = Threshold;
    }

    /// <summary>A timeout (section 4.8). Slow start leads back to the threshold, where CUBIC begins without a history.</summary>
    public void Collapse()
    {
        _peak = 0;
        BeginEpoch(double.IsFinite(Threshold) ? Threshold : Size);
        IsRecovering = false;
        Size = 1;
    }

    private void BeginEpoch(double threshold)
    {
        Threshold = threshold;
        _reno = threshold;
        _k = CubicFunction.K(_peak, threshold);
        _seconds = 0;
    }
}
