using ActorUdp.Protocol;

namespace ActorUdp.Timing;

/// <summary>An object that a <see cref="DeadlineTimer"/> notifies at a deadline.</summary>
internal interface IDeadlineTarget
{
    /// <summary>The deadline has passed. Called on the timer's thread. Must not block.</summary>
    void OnDeadline();
}

/// <summary>
/// Notifies connections at their next timeout. One thread serves all peers and sleeps until the earliest deadline. The actor
/// system's scheduler is too coarse for pacing and loss recovery. With a custom clock there is no thread: a timer of that clock
/// fires the deadlines. Thread-safe.
/// </summary>
internal sealed class DeadlineTimer : IDisposable
{
    // A thread that must be woken for an earlier deadline keeps postponed entries that are at most so many nanoseconds away.
    // A busy connection soon needs them again.
    private const long NearEntry = 10 * MonotonicNanos.PerMillisecond;

    private readonly TransportClock _clock;
    private readonly object _lock = new();
    private readonly PriorityQueue<Deadline, long> _queue = new();
    private readonly Thread? _thread;
    private readonly ISleeper? _sleeper;
    private readonly Action? _wakeHost;
    private readonly Func<long, bool>? _shortenSleep;
    private readonly ITimer? _alarm;
    private bool _stopped;

    // Guarded by the lock: the end of the thread's current sleep, or the lowest value while the thread is awake.
    private long _sleepsUntil = long.MinValue;

    /// <summary>Creates a timer with its own thread.</summary>
    /// <param name="clock">The clock for the deadlines.</param>
    /// <param name="name">The name of the thread.</param>
    public DeadlineTimer(TransportClock clock, string name)
    {
        _clock = clock;
        if (!TryCreateAlarm(out _alarm))
        {
            _sleeper = LinuxSleeper.TryCreate() ?? (ISleeper)new MonitorSleeper();
            _thread = new Thread(Run) { IsBackground = true, Name = name };
            _thread.UnsafeStart();
        }
    }

    /// <summary>Creates a timer for a thread that also has other work, and calls <see cref="FireDue"/> regularly.</summary>
    /// <param name="clock">The clock for the deadlines.</param>
    /// <param name="wakeHost">Ends the sleep of that thread. Does nothing if it is awake.</param>
    /// <param name="shortenSleep">Lets its sleep end in so many nanoseconds. Returns false if it is awake. Optional.</param>
    public DeadlineTimer(TransportClock clock, Action wakeHost, Func<long, bool>? shortenSleep = null)
    {
        _clock = clock;
        if (TryCreateAlarm(out _alarm))
            return;
        _wakeHost = wakeHost;
        _shortenSleep = shortenSleep;
    }

    /// <summary>
    /// The deadline of one target. Postponing it is cheap: the earlier queue entry stays, and the deadline is queued again when
    /// that entry is due. Each further entry of a deadline is earlier than the existing ones, so there are only a few.
    /// </summary>
    public sealed class Deadline(DeadlineTimer timer, IDeadlineTarget target)
    {
        // The queued times, with the earliest on top. Guarded by the timer's lock.
        private readonly Stack<long> _queued = new();
        private long _earliest = long.MaxValue;

        // Queue entries before this time don't notify the target.
        private long _notBefore = long.MinValue;

        private volatile IDeadlineTarget? _target = target;

        /// <summary>The target is never notified again. Entries that are still queued no longer keep it in memory.</summary>
        public void Release() => _target = null;

        /// <summary>Replaces the deadline. Null removes it.</summary>
        public void Move(MonotonicNanos? at)
        {
            Volatile.Write(ref _notBefore, at?.Value ?? long.MaxValue);

            // Pop writes _earliest and then reads _notBefore. This method does the opposite, so at least one of them sees the
            // other's new value. Without the barriers, both could read old values, and the deadline would be lost.
            Interlocked.MemoryBarrier();
            Set(at);
        }

        /// <summary>
        /// Adds a deadline unless there is an earlier one. Null does nothing. Not for targets that use <see cref="Move"/>.
        /// </summary>
        public void Set(MonotonicNanos? at)
        {
            if (at is { } time && time.Value < Volatile.Read(ref _earliest))
                timer.Add(this, time.Value);
        }

        internal bool IsPostponed => _earliest < Volatile.Read(ref _notBefore);

        internal bool Push(long at)
        {
            if (at >= _earliest)
                return false;
            _queued.Push(at);
            Volatile.Write(ref _earliest, at);
            return true;
        }

        /// <summary>Removes the entry that is due.</summary>
        /// <returns>The new time if the deadline was postponed, or null if it is due.</returns>
        internal long? Pop()
        {
            var at = _queued.Pop();
            Volatile.Write(ref _earliest, _queued.TryPeek(out var next) ? next : long.MaxValue);
            Interlocked.MemoryBarrier();
            var notBefore = Volatile.Read(ref _notBefore);
            return at < notBefore ? notBefore : null;
        }

        internal void Fire() => _target?.OnDeadline();
    }

    public void Dispose()
    {
        lock (_lock)
            _stopped = true;
        _sleeper?.Wake();
        _wakeHost?.Invoke();
        _alarm?.Dispose();
        if (Thread.CurrentThread != _thread)
            _thread?.Join();
    }

    /// <summary>Fires all deadlines that are due. Only for the thread that hosts this timer.</summary>
    /// <returns>The nanoseconds until the next deadline, or <see cref="long.MaxValue"/>.</returns>
    public long FireDue()
    {
        var wait = long.MaxValue;
        while (_alarm is null && TryNext(out var due, out wait) && due is not null)
            due.Fire();
        return wait;
    }

    private void Add(Deadline deadline, long at)
    {
        lock (_lock)
        {
            if (!deadline.Push(at))
                return;
            var first = !_queue.TryPeek(out _, out var earliest) || at < earliest;
            _queue.Enqueue(deadline, at);
            if (!first)
                return;
            SetAlarm();
            if (at >= _sleepsUntil)
                return;
            _sleepsUntil = at;

            // Under the lock, so that a later deadline can't replace an earlier one.
            if (_shortenSleep?.Invoke(at - _clock.Now.Value) == true)
                return;
        }
        _sleeper?.Wake();
        _wakeHost?.Invoke();
    }

    private bool TryCreateAlarm(out ITimer? alarm)
    {
        alarm = _clock.Provider == TimeProvider.System
            ? null
            : _clock.Provider.CreateTimer(_ => OnAlarm(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        return alarm is not null;
    }

    /// <summary>Fires one deadline at a time, so that a simulation can process its effects before the next one.</summary>
    private void OnAlarm()
    {
        Deadline? due = null;
        lock (_lock)
        {
            if (!_stopped && _queue.TryPeek(out _, out var at) && at <= _clock.Now.Value)
                due = TakeFirst();
            SetAlarm();
        }
        due?.Fire();
    }

    private void SetAlarm()
    {
        if (_alarm is not null && _queue.TryPeek(out _, out var at))
            _alarm.Change(Durations.ForTimer(at - _clock.Now.Value), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Removes the first deadline from the queue. Returns null if it was postponed.</summary>
    private Deadline? TakeFirst()
    {
        var first = _queue.Dequeue();
        if (first.Pop() is not { } later)
            return first;
        Requeue(first, later);
        return null;
    }

    private void Requeue(Deadline deadline, long at)
    {
        if (at != long.MaxValue && deadline.Push(at))
            _queue.Enqueue(deadline, at);
    }

    private void Run()
    {
        while (TryNext(out var due, out var wait))
        {
            if (due is null)
                _sleeper!.Sleep(wait);
            else
                due.Fire();
        }
        _sleeper!.Dispose();
    }

    /// <summary>Returns a deadline that is due, or the nanoseconds to sleep. False if the timer has stopped.</summary>
    private bool TryNext(out Deadline? due, out long wait)
    {
        due = null;
        wait = long.MaxValue;
        lock (_lock)
        {
            _sleepsUntil = long.MinValue;
            while (!_stopped && due is null && _queue.TryPeek(out var first, out var at))
            {
                wait = at - _clock.Now.Value;
                if (wait <= 0)
                {
                    due = TakeFirst();
                }
                else if (first.IsPostponed && (_shortenSleep is not null || wait > NearEntry))
                {
                    // Another thread may have moved it back meanwhile.
                    Requeue(_queue.Dequeue(), first.Pop() ?? at);
                }
                else
                {
                    _sleepsUntil = at;
                    return true;
                }
                wait = long.MaxValue;
            }
            if (due is null)
                _sleepsUntil = long.MaxValue;
            return !_stopped;
        }
    }
}
