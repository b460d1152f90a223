using ActorUdp.Protocol;

namespace ActorUdp.Timing;

/// <summary>Sleeps on a monitor, with a resolution of one millisecond. Works on all systems.</summary>
internal sealed class MonitorSleeper : ISleeper
{
    private readonly object _lock = new();
    private bool _isWoken;

    /// <summary>Rounds the timeout of a sleep up.</summary>
    public static int ToMilliseconds(long nanos) =>
        nanos == long.MaxValue ? Timeout.Infinite : (int)Math.Ceiling(Durations.ForTimer(nanos).TotalMilliseconds);

    public void Sleep(long nanos)
    {
        lock (_lock)
        {
            if (!_isWoken)
                Monitor.Wait(_lock, ToMilliseconds(nanos));
            _isWoken = false;
        }
    }

    public void Wake()
    {
        lock (_lock)
        {
            _isWoken = true;
            Monitor.Pulse(_lock);
        }
    }

    public void Dispose()
    {
    }
}
