namespace ActorUdp.TestKit.Time;

/// <summary>
/// A clock with timers. Its time only changes in <see cref="MoveTo"/>, and its timers only fire in <see cref="FireNext"/>. It
/// begins on 2000-01-01. Setting timers is thread-safe. Only one thread at a time may call the other two methods.
/// </summary>
internal sealed class SimulatedClock : TimeProvider
{
    private const long NanosPerTick = TimeSpan.NanosecondsPerTick;

    private readonly Lock _lock = new();

    // Active timers, ordered by due time, and then by creation.
    private readonly SortedSet<Alarm> _set =
        new(Comparer<Alarm>.Create((a, b) => (a.Due, a.Number).CompareTo((b.Due, b.Number))));
    private long _now;
    private long _made;

    public static DateTimeOffset Beginning { get; } = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public override long TimestampFrequency => 1_000_000_000;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <summary>Nanoseconds since the beginning.</summary>
    public long Now => Volatile.Read(ref _now);

    /// <summary>When the next timer fires, in nanoseconds since the beginning; null if no timer is active.</summary>
    public long? NextDue
    {
        get
        {
            lock (_lock)
                return _set.Min?.Due;
        }
    }

    public override long GetTimestamp() => Now;

    public override DateTimeOffset GetUtcNow() => Beginning + TimeSpan.FromTicks(Now / NanosPerTick);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, Interlocked.Increment(ref _made), () => callback(state));
        alarm.Change(dueTime, period);
        return alarm;
    }

    public bool IsOwn(ITimer? timer) => timer is Alarm alarm && alarm.Clock == this;

    /// <summary>Changes the time without firing timers.</summary>
    /// <param name="to">Nanoseconds since the beginning. A past time changes nothing.</param>
    public void MoveTo(long to) => Volatile.Write(ref _now, Math.Max(to, _now));

    /// <summary>Fires the first timer that is due.</summary>
    /// <returns>False if none is due.</returns>
    public bool FireNext()
    {
        Alarm? first;
        lock (_lock)
        {
            first = _set.Min;
            if (first is null || first.Due > _now)
                return false;
            _set.Remove(first);
            first.SetAgain();
        }
        first.Fire();
        return true;
    }

    // Very long times must not cause an overflow.
    private static long Nanos(TimeSpan span) => Math.Min(span.Ticks, long.MaxValue / 4 / NanosPerTick) * NanosPerTick;

    private sealed class Alarm(SimulatedClock clock, long number, Action fire) : ITimer
    {
        private long _period = -1;
        private bool _disposed;

        public SimulatedClock Clock => clock;

        public long Number => number;

        public long Due { get; private set; }

        public void Fire() => fire();

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ThrowIfNegative(dueTime);
            ThrowIfNegative(period);
            lock (clock._lock)
            {
                clock._set.Remove(this);
                if (_disposed)
                    return false;
                _period = period == Timeout.InfiniteTimeSpan || period == TimeSpan.Zero ? -1 : Nanos(period);
                if (dueTime != Timeout.InfiniteTimeSpan)
                {
                    Due = clock._now + Nanos(dueTime);
                    clock._set.Add(this);
                }
                return true;
            }
        }

        // The lock is held.
        public void SetAgain()
        {
            if (_period > 0)
            {
                Due += _period;
                clock._set.Add(this);
            }
        }

        public void Dispose()
        {
            lock (clock._lock)
            {
                _disposed = true;
                clock._set.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private static void ThrowIfNegative(TimeSpan span)
        {
            if (span != Timeout.InfiniteTimeSpan)
                ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        }
    }
}
