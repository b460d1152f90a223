namespace ActorUdp.TestKit.Processes;

/// <summary>The virtual clock as applications see it: a timer belongs to the process that creates it. Thread-safe.</summary>
internal sealed class ApplicationClock(TimeProvider clock) : TimeProvider
{
    public override long TimestampFrequency => clock.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

    public override long GetTimestamp() => clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (NodeProcess.Current is not { } process)
            return clock.CreateTimer(callback, state, dueTime, period);

        // After a pause, a periodic timer fires only once.
        var isWaiting = false;
        return clock.CreateTimer(OnDue, null, dueTime, period);

        void OnDue(object? none)
        {
            if (!Interlocked.Exchange(ref isWaiting, true))
                process.Post(Fire);
        }

        void Fire()
        {
            Volatile.Write(ref isWaiting, false);
            callback(state);
        }
    }
}
