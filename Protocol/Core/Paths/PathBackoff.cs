namespace ActorUdp.Protocol;

/// <summary>
/// Says when a way of sending that has failed is tried again. Each try may delay messages, so the wait doubles after a
/// repeated failure, which is one soon after a return. Pure. Nanoseconds.
/// </summary>
internal sealed class PathBackoff
{
    /// <summary>A path that has healed must be in use within five minutes.</summary>
    public const long Longest = 240 * MonotonicNanos.PerSecond;

    private const long First = 5 * MonotonicNanos.PerSecond;

    // A way that has worked for so long begins anew.
    private const long Probation = 600 * MonotonicNanos.PerSecond;

    private long _wait = First;
    private long _probationEnd = long.MinValue;
    private bool _hasFailed;

    /// <summary>When the next try may begin.</summary>
    public long Until { get; private set; } = long.MinValue;

    /// <summary>Whether the last failure came soon after a return.</summary>
    public bool HasFailedAgain => _wait > First;

    /// <summary>The way is left. Further failures only count after a return.</summary>
    public void OnFailed(long now)
    {
        if (_hasFailed)
            return;
        _hasFailed = true;
        _wait = now < _probationEnd ? Math.Min(2 * _wait, Longest) : First;
        Until = now + _wait;
    }

    /// <summary>The way is used again.</summary>
    public void OnReturned(long now)
    {
        if (_hasFailed)
            _probationEnd = now + Probation;
        _hasFailed = false;
    }
}
