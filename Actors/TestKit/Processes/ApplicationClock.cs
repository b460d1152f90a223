using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Processes;

/// <summary>The virtual clock as applications see it: a timer belongs to the process that creates it. Thread-safe.</summary>
internal sealed class ApplicationClock(SimulatedClock clock) : TimeProvider
{
    private static long _made;

    [ThreadStatic]
    private static bool _wasRead;

    /// <summary>Whether rewritten code has read the time in this turn.</summary>
    public static bool WasRead => _wasRead;

    /// <summary>Differs between networks, and is never 0.</summary>
    public long Id { get; } = Interlocked.Increment(ref _made);

    public override long TimestampFrequency => clock.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

    /// <summary>Call when a turn begins.</summary>
    public static void ForgetRead() => _wasRead = false;

    /// <summary>The time since the network began, for rewritten code.</summary>
    public TimeSpan Read()
    {
        _wasRead = true;
        return TimeSpan.FromTicks(clock.Now / TimeSpan.NanosecondsPerTick);
    }

    public override long GetTimestamp() => clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (NodeProcess.Current is not { } process)
            return clock.CreateTimer(callback, state, dueTime, period);

        // Akka's remoting needs its timeouts to terminate, while the network releases a host that has crashed.
        if (process.Ended.IsCompleted && process.IsReleased)
            return clock.CreateTimer(_ => process.Post(() => callback(state), isOfLibrary: true), null, dueTime, period);
        var timer = new ProcessTimer(process, clock, process.WithContext(() => callback(state)));
        timer.Change(dueTime, period);
        return timer;
    }

    public bool IsOwn(ITimer? timer) => clock.IsOwn(timer is ProcessTimer ofProcess ? ofProcess.Alarm : timer);

    /// <summary>It waits while its process is paused, and ends with it.</summary>
    private sealed class ProcessTimer : ITimer
    {
        private readonly NodeProcess _process;
        private readonly Action _callback;
        private bool _isWaiting;
        private volatile bool _isDisposed;

        public ProcessTimer(NodeProcess process, TimeProvider clock, Action callback)
        {
            _process = process;
            _callback = callback;
            Alarm = clock.CreateTimer(OnDue, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public ITimer Alarm { get; }

        public bool Change(TimeSpan dueTime, TimeSpan period) => Alarm.Change(dueTime, period);

        public void Dispose()
        {
            _isDisposed = true;
            Alarm.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        // After a pause, a periodic timer fires only once.
        private void OnDue(object? none)
        {
            if (_process.HasEnded)
                Dispose();
            else if (!Interlocked.Exchange(ref _isWaiting, true))
                _process.Post(Fire);
        }

        private void Fire()
        {
            Volatile.Write(ref _isWaiting, false);
            if (!_isDisposed)
                _callback();
        }
    }
}
