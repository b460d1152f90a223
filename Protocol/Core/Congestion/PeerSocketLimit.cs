namespace ActorUdp.Protocol;

/// <summary>
/// What a sender knows about the receiver's socket: how much it holds, and which losses have happened there. TCP has no such
/// losses, because each of its connections has a buffer of its own. Bytes and nanoseconds.
/// </summary>
/// <param name="assumedBuffer">The bytes that the socket probably holds, unless the receiver sends a budget.</param>
internal sealed class PeerSocketLimit(long assumedBuffer)
{
    /// <summary>
    /// A receiver that runs empties its socket in this time. A longer path holds the rest of what is in flight.
    /// </summary>
    private const double DrainTime = MonotonicNanos.PerMillisecond / 2;

    /// <summary>A receiver has paused if it was silent, and then late, by more than a scheduler's time slice.</summary>
    private const long Pause = 5 * MonotonicNanos.PerMillisecond;

    private Budget? _budget;
    private long _overflowedAt = long.MinValue;
    private long _pausedAt = long.MinValue;

    /// <summary>The most bytes in flight.</summary>
    public double Limit { get; private set; } = double.PositiveInfinity;

    /// <summary>Whether the receiver has reported an overflow since a time.</summary>
    public bool HasOverflowedSince(long time) => _overflowedAt >= time;

    /// <summary>The same, or there is no other place to lose a datagram, and the receiver can't count overflows.</summary>
    public bool ExplainsLossSince(long time, PathDelay path) => HasOverflowedSince(time) || (_budget is null && path.IsLocal);

    /// <summary>Whether the socket was full because the receiver had paused. That says nothing about the path.</summary>
    public bool IsLostInPause(in SentPacket packet) =>
        packet.SentAt <= _pausedAt && (_budget is null || HasOverflowedSince(packet.SentAt));

    public void OnBudget(Budget budget, long now)
    {
        if (budget.Overflows > _budget?.Overflows)
            _overflowedAt = now;
        _budget = budget;
    }

    /// <summary>Takes an acknowledgement before <paramref name="path"/> does.</summary>
    public void OnAcknowledged(in AckSample sample, PathDelay path, bool isLossy)
    {
        var wasSilent = sample.Now - path.HeardAt > Math.Max(Pause, path.Slack);
        if (wasSilent && sample.Rtt.LatestAdjusted > path.Standing + Pause)
            _pausedAt = sample.Now;
        var share = _budget switch
        {
            { Bytes: not Budget.NoLimit and var bytes } => bytes,

            // Without a budget, any loss on a short path may be an overflow. A little room is left for control data.
            null when isLossy && path.IsShorterThanRound => assumedBuffer - assumedBuffer / 16,
            _ => double.PositiveInfinity,
        };
        Limit = share * Math.Max(1, path.Base / DrainTime);
    }
}
