using System.Collections.Concurrent;

namespace ActorUdp.Specs.Transport;

/// <summary>
/// The system's clock. Timers that start with five seconds or more only fire when a spec puts the clock forward. Thread-safe.
/// </summary>
internal sealed class FastForwardTime : TimeProvider
{
    private static readonly TimeSpan _long = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<(TimeSpan Due, Action Fire)> _timers = [];
    private long _passed;

    public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _passed);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime < _long)
            return base.CreateTimer(callback, state, dueTime, period);
        _timers.Enqueue((dueTime, () => callback(state)));
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Puts the clock forward, and fires the timers that are due by then. Call it once.</summary>
    public void Pass(TimeSpan time)
    {
        Interlocked.Add(ref _passed, (long)(time.TotalSeconds * TimestampFrequency));
        foreach ((var due, var fire) in _timers)
        {
            if (due <= time)
                fire();
        }
    }
}
