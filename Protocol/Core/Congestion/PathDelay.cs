namespace ActorUdp.Protocol;

/// <summary>
/// Measures the delay of a path in rounds. A round is a round trip, or <see cref="ShortestRound"/> if that is longer. Only the
/// lowest RTT of a round counts, because a host that waits for a processor delays single samples. Bytes and nanoseconds.
/// </summary>
/// <param name="isSameMachine">Whether the peer is on this machine.</param>
internal sealed class PathDelay(bool isSameMachine)
{
    /// <summary>Shorter rounds would measure the scheduling of threads.</summary>
    public const long ShortestRound = 2 * MonotonicNanos.PerMillisecond;

    /// <summary>The queue that keeps the link busy while a host waits for a processor.</summary>
    private const long LeastSlack = 2 * MonotonicNanos.PerMillisecond;

    /// <summary>
    /// Within one machine, delays come from waiting for a processor, and a smaller window doesn't shorten them.
    /// </summary>
    private const long LocalSlack = 100 * MonotonicNanos.PerMillisecond;

    /// <summary>The lowest RTT is kept at least so long, as in BBR (draft-ietf-ccwg-bbr, MinRTTFilterLen).</summary>
    private const long BasePeriod = 10 * MonotonicNanos.PerSecond;

    /// <summary>
    /// The silence is averaged over this time. One gap has at most the next weight, so that a single pause is no habit.
    /// </summary>
    private const double SilenceMemory = MonotonicNanos.PerSecond;
    private const double LargestGapWeight = 1 / 16.0;

    private const double None = double.PositiveInfinity;

    private (long At, long Delivered, double Lowest) _round = (0, 0, None);
    private (double Previous, double Current, long End) _base = (None, None, 0);
    private double _lastRate;

    // The usual gap between late acknowledgements, weighted by time. A queue delays them, but only hosts make such gaps.
    private double _silence;

    /// <summary>When the last acknowledgement arrived.</summary>
    public long HeardAt { get; private set; }

    /// <summary>The lowest RTT of the last round.</summary>
    public double Recent { get; private set; } = None;

    /// <summary>The lowest RTT of the last two rounds; 0 before the first.</summary>
    public double Standing { get; private set; }

    /// <summary>The lowest RTT of the last one or two periods; infinite before the first.</summary>
    public double Base => Math.Min(_base.Previous, _base.Current);

    /// <summary>The higher rate of the last two rounds.</summary>
    public double Rate { get; private set; }

    /// <summary>Whether the path is at most a local network.</summary>
    public bool IsShort => Base < RttEstimator.LocalPath;

    /// <summary>Whether a round has several round trips, if there is no queue.</summary>
    public bool IsShorterThanRound => Base < ShortestRound;

    /// <summary>Whether there is no network between the processes.</summary>
    public bool IsLocal => isSameMachine && IsShort;

    /// <summary>The queue that a flow needs to keep the link busy.</summary>
    public double Slack => Math.Max(SlackOfIdleHosts, 4 * _silence);

    /// <summary>The same if acknowledgements arrive without gaps.</summary>
    public double SlackOfIdleHosts => Math.Max(IsLocal ? LocalSlack : LeastSlack, Base / 4);

    /// <returns>Whether a round has ended.</returns>
    public bool OnAcknowledged(in AckSample sample)
    {
        var now = sample.Now;
        var rtt = (double)sample.Rtt.LatestAdjusted;
        _round.Lowest = Math.Min(_round.Lowest, rtt);
        _base.Current = Math.Min(_base.Current, rtt);
        var gap = Math.Min(now - HeardAt, rtt);
        _silence += (Math.Min(gap, rtt - Base) - _silence) * Math.Min(gap / SilenceMemory, LargestGapWeight);
        HeardAt = now;
        if (sample.SentAt < _round.At || now - _round.At < ShortestRound)
            return false;
        var rate = (double)(sample.TotalDelivered - _round.Delivered) / (now - _round.At);
        Rate = Math.Max(rate, _lastRate);
        Standing = Math.Min(_round.Lowest, Recent);
        Recent = _round.Lowest;
        if (now > _base.End)
            _base = (_base.Current, Standing, now + BasePeriod);
        _lastRate = rate;
        _round = (now, sample.TotalDelivered, None);
        return true;
    }
}
