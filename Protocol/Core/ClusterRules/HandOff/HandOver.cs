namespace ActorUdp.Protocol;

/// <summary>
/// Decides when a singleton stops, after the next node has asked for it: when the last messages of all proxies have arrived, and
/// it has had a short time for them. Pure. Nanoseconds.
/// </summary>
/// <param name="askedAt">When the proxies were asked to hold their messages.</param>
internal sealed class HandOver(long askedAt)
{
    private long _worksSince = askedAt;

    public long AskedAt { get; } = askedAt;

    /// <summary>When the singleton's time ends, unless its last messages are still on their way.</summary>
    public long End => _worksSince + HandOffLimits.Brief;

    /// <param name="isConfirmed">Whether all proxies have answered. Their questions wait in the singleton's mailbox.</param>
    /// <param name="work">That of the singleton.</param>
    /// <param name="now">The current time.</param>
    public bool IsOver(bool isConfirmed, in TreeWork work, long now)
    {
        if (isConfirmed && !work.IsBusy)
            return true;

        // A slow network takes nothing from the singleton's time.
        if (!isConfirmed && work is { HasRequests: false, Backlog: 0 })
            _worksSince = now;
        return now >= End || now - AskedAt >= HandOffWait.Fence.Limit();
    }
}
