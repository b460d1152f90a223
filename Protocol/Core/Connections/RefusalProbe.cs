namespace ActorUdp.Protocol;

/// <summary>
/// Handles "port unreachable" on an established connection. The peer may be restarting, so it is probed soon, and then less
/// often. If it doesn't respond for a while, it is unreachable. Nanoseconds.
/// </summary>
internal sealed class RefusalProbe(Dialer jitter)
{
    private const long FirstProbeMinimum = 10 * MonotonicNanos.PerMillisecond;
    private const long FirstProbeMaximum = 20 * MonotonicNanos.PerMillisecond;
    private const long UnreachableAfter = 250 * MonotonicNanos.PerMillisecond;
    private const long MaximumIntervalBefore = 100 * MonotonicNanos.PerMillisecond;

    private long _firstRefusal = Deadline.Never;
    private long _interval;

    /// <summary>When to send the next probe.</summary>
    public long NextProbe { get; private set; } = Deadline.Never;

    /// <summary>Whether a datagram was refused since the last response.</summary>
    public bool HasRefused => _firstRefusal != Deadline.Never;

    /// <summary>The network refused a datagram.</summary>
    /// <returns>Whether the peer is unreachable.</returns>
    public bool OnRefused(long now, long maximumInterval)
    {
        if (_firstRefusal == Deadline.Never)
            _firstRefusal = now;
        var isUnreachable = now - _firstRefusal >= UnreachableAfter;
        if (NextProbe != Deadline.Never)
            return isUnreachable;
        _interval = _interval == 0 ? jitter.Between(FirstProbeMinimum, FirstProbeMaximum) : _interval * 2;
        _interval = Math.Min(_interval, isUnreachable ? maximumInterval : Math.Min(maximumInterval, MaximumIntervalBefore));
        NextProbe = now + _interval;
        return isUnreachable;
    }

    /// <summary>The probe is being sent.</summary>
    public void OnProbe() => NextProbe = Deadline.Never;

    /// <summary>The peer responded.</summary>
    public void Reset()
    {
        _firstRefusal = Deadline.Never;
        _interval = 0;
        NextProbe = Deadline.Never;
    }
}
