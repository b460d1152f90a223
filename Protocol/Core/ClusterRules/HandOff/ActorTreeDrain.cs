namespace ActorUdp.Protocol;

/// <summary>
/// Decides when entities or singletons may be stopped, after new requests have begun to wait elsewhere. Their callers wait
/// meanwhile, so the limit is fixed. Pure. Nanoseconds.
/// </summary>
/// <param name="closedAt">When the requests ended.</param>
/// <param name="limit">How long requests may take from then on.</param>
internal sealed class ActorTreeDrain(long closedAt, long limit = HandOffLimits.Close)
{
    // For timers and loops, from the end of the last request.
    private const long ShortTime = MonotonicNanos.PerSecond / 2;

    private readonly long _end = closedAt + limit;
    private long _requestedAt = closedAt;

    /// <summary>
    /// Whether the backlog is too long to end now. Then only requests that the stop message would overtake count.
    /// </summary>
    public bool IsEndless { get; init; }

    public bool IsOver(in TreeWork work, long now)
    {
        if (work.HasRequests)
            _requestedAt = now;
        else if (IsEndless)
            return true;
        return !work.IsBusy || now - _requestedAt >= ShortTime || now >= _end;
    }
}
