namespace ActorUdp.Protocol;

/// <summary>
/// The rate below which reductions don't go: the minimum window in one <see cref="Period"/>. It keeps a flow from starving beside
/// others. On a path that carries even less, it falls to what arrives (RFC 8085 section 3.1). Datagrams and nanoseconds.
/// </summary>
internal sealed class LeastRate
{
    /// <summary>Without a queue, small windows act as if the RTT were at least this long (pol-senders).</summary>
    public const double UsualPeriod = 20 * MonotonicNanos.PerMillisecond;

    /// <summary>Up to this multiple of the least window, a flow counts as being at its least rate.</summary>
    public const double Near = 2;

    private const double LongestPeriod = MonotonicNanos.PerSecond / 2;
    private const double UsualRate = CongestionWindow.MinimumDatagrams / UsualPeriod;

    /// <summary>The rate falls if more than a third of so many packets is lost, and further at a fifth (pol-trickle).</summary>
    private const double SampleSize = 24;

    /// <summary>A path that has carried more than the usual rate is shared, and not slow, for up to 10 s (pol-deep-tcp).</summary>
    private const double LargestSurplus = UsualRate * 10 * MonotonicNanos.PerSecond;

    private (double Packets, long At) _surplus;
    private (double Lost, double Delivered, long Began) _sample;

    // What the path has delivered before the rate fell.
    private double _pathRate;

    public double Period { get; private set; } = UsualPeriod;

    /// <param name="lost">Packets that no allowance covers.</param>
    /// <param name="delivered">Packets that have arrived.</param>
    /// <param name="share">The window, divided by the least one.</param>
    /// <param name="round">The length of a round.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Whether the rate has fallen.</returns>
    public bool TryLower(double lost, double delivered, double share, double round, long now)
    {
        _surplus = (Math.Clamp(_surplus.Packets - UsualRate * (now - _surplus.At), 0, LargestSurplus) + delivered, now);
        if (share > Near)
        {
            (Period, _sample) = (Math.Max(UsualPeriod, Period * Near / share), (0, 0, now));
            return false;
        }
        (lost, delivered, var began) = _sample = (_sample.Lost + lost, _sample.Delivered + delivered, _sample.Began);
        if (lost + delivered < SampleSize)
            return false;
        _sample = (0, 0, now);
        if ((Period > UsualPeriod ? 4 : 2) * lost <= delivered || _surplus.Packets > SampleSize)
            return false;
        var rate = delivered / Math.Max(1, now - began);
        if (Period > UsualPeriod && rate < _pathRate / 2)
        {
            // A slow path would have delivered as much as before. So others have taken what this flow has left.
            (Period, _surplus.Packets) = (UsualPeriod, LargestSurplus);
            return false;
        }
        _pathRate = Period > UsualPeriod ? _pathRate : rate;
        Period = Math.Min(LongestPeriod, Math.Max(Period, round) * Math.Min(4, (lost + delivered) / delivered));
        return true;
    }
}
