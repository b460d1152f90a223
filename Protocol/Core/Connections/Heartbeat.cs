namespace ActorUdp.Protocol;

/// <summary>Schedules the PINGs of an idle connection. Nanoseconds.</summary>
internal struct Heartbeat
{
    /// <summary>After this many PINGs without a message, the interval doubles.</summary>
    private const int PingsUntilQuiet = 2;

    /// <summary>Aligned to 1/64 of the interval, so that the connections of a node share wake-ups.</summary>
    private const int Ticks = 64;

    /// <summary>
    /// The first PING after a message is later by this part of the interval. Akka's own heartbeats have the same interval, and
    /// each of them would follow a PING.
    /// </summary>
    private const int GraceDivisor = 8;

    private readonly long _interval;
    private int _pings;
    private long _grace;

    public Heartbeat(TimeSpan interval) => _interval = MonotonicNanos.ToNanos(interval);

    /// <summary>When the next PING is due.</summary>
    /// <param name="lastSent">When the last datagram was sent.</param>
    public readonly long After(long lastSent)
    {
        var interval = _pings >= PingsUntilQuiet ? 2 * _interval : _interval;
        var due = lastSent + interval + _grace;
        return due - (due % (interval / Ticks));
    }

    public void OnPing() => (_pings, _grace) = (_pings + 1, 0);

    public void OnMessage() => (_pings, _grace) = (0, _interval / GraceDivisor);
}
