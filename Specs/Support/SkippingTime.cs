using System.Collections.Concurrent;

namespace ActorUdp.Specs;

/// <summary>
/// The system's clock, but a spec can skip the time that it would have to wait. Unlike virtual time, it also runs by itself,
/// which nodes with real sockets need. Thread-safe.
/// </summary>
public sealed class SkippingTime : TimeProvider
{
    private readonly ConcurrentDictionary<Alarm, bool> _alarms = [];
    private long _skipped;

    /// <summary>Whether the date skips, too.</summary>
    public bool SkipsDate { get; init; }

    public override DateTimeOffset GetUtcNow() =>
        base.GetUtcNow() + GetElapsedTime(0, SkipsDate ? Interlocked.Read(ref _skipped) : 0);

    public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, () => callback(state));
        _alarms[alarm] = true;
        alarm.Change(dueTime, period);
        return alarm;
    }

    /// <summary>Puts the clock forward, and fires the timers that are due.</summary>
    public void Skip(TimeSpan time)
    {
        Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));
        foreach (var alarm in _alarms.Keys)
            alarm.Check();
    }

    private sealed class Alarm : ITimer
    {
        private readonly Lock _gate = new();
        private readonly SkippingTime _time;
        private readonly Action _fire;
        private readonly Timer _real;
        private TimeSpan? _due;
        private TimeSpan _period;

        public Alarm(SkippingTime time, Action fire) => (_time, _fire, _real) = (time, fire, new Timer(_ => Check()));

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                _due = dueTime == Timeout.InfiniteTimeSpan ? null : _time.GetElapsedTime(0) + dueTime;
                _period = period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan;
                return _real.Change(dueTime, Timeout.InfiniteTimeSpan);
            }
        }

        public void Check()
        {
            while (TakeDue())
                _fire();
        }

        public void Dispose()
        {
            _time._alarms.TryRemove(this, out _);
            _real.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private bool TakeDue()
        {
            lock (_gate)
            {
                if (_due - _time.GetElapsedTime(0) is not { } left)
                    return false;
                if (left <= TimeSpan.Zero)
                    return Change(_period, _period);
                _real.Change((long)Math.Ceiling(left.TotalMilliseconds), Timeout.Infinite);
                return false;
            }
        }
    }
}
