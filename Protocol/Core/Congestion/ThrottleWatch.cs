namespace ActorUdp.Protocol;

/// <summary>What a path has done while messages waited for it.</summary>
/// <param name="Loss">The share of the datagrams that were lost.</param>
/// <param name="Rate">The bytes per second that arrived.</param>
internal sealed record Throttle(double Loss, double Rate);

/// <summary>
/// Notices a path that carries little and loses much, although it has no queue. A policer or a router with a short queue
/// looks like that. Bytes and nanoseconds.
/// </summary>
internal sealed class ThrottleWatch
{
    /// <summary>Messages must wait for so long without a break.</summary>
    public const long Period = 5 * MonotonicNanos.PerSecond;

    private const double LeastLoss = 0.03;
    private const double HighestRate = 1e6;

    /// <summary>What busy hosts may add to the RTT.</summary>
    private const long Noise = 10 * MonotonicNanos.PerMillisecond;

    private (long At, long Delivered, long Sent, long Lost)? _start;
    private long _seenAt;
    private volatile Throttle? _current;

    /// <summary>Null if the last three periods have shown none. Any thread.</summary>
    public Throttle? Current => _current;

    /// <summary>The peer has been silent. That says nothing about a limit.</summary>
    public void OnOutage() => _start = null;

    /// <param name="loss">The counters of the connection.</param>
    /// <param name="rtt">Its RTT.</param>
    /// <param name="isWaiting">Whether data waits for the congestion window.</param>
    /// <param name="now">The current time.</param>
    public void OnAck(LossDetector loss, RttEstimator rtt, bool isWaiting, long now)
    {
        if (_current is not null && now - _seenAt > 3 * Period)
            _current = null;
        if (isWaiting && now - _start?.At < Period)
            return;
        var lost = loss.PacketsLost - loss.PacketsSpuriouslyLost;
        if (isWaiting && _start is { } start && rtt.Smoothed < 2 * rtt.Minimum + Noise)
        {
            var throttle = new Throttle(
                Math.Min(1, (double)(lost - start.Lost) / Math.Max(1, loss.NextNumber - start.Sent)),
                (double)(loss.Delivered - start.Delivered) * MonotonicNanos.PerSecond / (now - start.At));
            if (throttle is { Loss: >= LeastLoss, Rate: < HighestRate })
                (_current, _seenAt) = (throttle, now);
        }
        _start = isWaiting ? (now, loss.Delivered, loss.NextNumber, lost) : null;
    }
}
