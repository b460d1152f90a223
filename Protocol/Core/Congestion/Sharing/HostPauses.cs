namespace ActorUdp.Protocol;

/// <summary>
/// Notices that the receiver has paused. Its socket may have overflowed then, which says nothing about the path. Nanoseconds.
/// </summary>
internal struct HostPauses
{
    private const long Pause = 3 * MonotonicNanos.PerMillisecond;

    /// <summary>After a pause, the receiver acknowledges more at once than a bottleneck delivers in a row.</summary>
    private const int BacklogBytes = 24 << 10;

    /// <summary>The losses are detected within this time, because the next packets arrive at once.</summary>
    private const long Aftermath = 4 * MonotonicNanos.PerMillisecond;

    /// <summary>A receiver that pauses more often is the bottleneck, and its losses count.</summary>
    private const long ShortestDistance = 2 * Aftermath;

    private long _acknowledgedAt;
    private long _pausedAt;

    /// <summary>Whether a pause may have caused a loss that is detected with the next acknowledgement.</summary>
    public readonly bool Explains => _pausedAt != 0 && _acknowledgedAt - _pausedAt < Aftermath;

    public void OnAcknowledged(in AckSample sample)
    {
        var isLate = sample.HasRtt && sample.Rtt.LatestAdjusted > sample.Rtt.Smoothed + Pause;
        var hasPaused = sample.Now - _acknowledgedAt > Pause && (isLate || sample.Bytes >= BacklogBytes);
        if (hasPaused && sample.Now - _pausedAt > ShortestDistance)
            _pausedAt = sample.Now;
        _acknowledgedAt = sample.Now;
    }
}
