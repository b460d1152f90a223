using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace ActorUdp.TestKit.Rewritten;

[Replaces(typeof(PeriodicTimer))]
internal static class PeriodicTimerCalls
{
    public static PeriodicTimer New(TimeSpan period) => New(period, AmbientClock.Simulated ?? TimeProvider.System);

    [SuppressMessage(
        "Usage", "CA1816", Justification = "The finalizer would end a wait, and so continue the code of a crashed node.")]
    public static PeriodicTimer New(TimeSpan period, TimeProvider clock)
    {
        var timer = new PeriodicTimer(period, clock);
        if (AmbientClock.Simulated is not null)
            GC.SuppressFinalize(timer);
        return timer;
    }
}

/// <summary><see cref="Timer"/> is sealed. So a node gets a real one that never fires, and a virtual one does its work.</summary>
[Replaces(typeof(Timer))]
[Replaces(typeof(ITimer))]
internal static class TimerCalls
{
    private static readonly TimeSpan _never = Timeout.InfiniteTimeSpan;
    private static readonly ConditionalWeakTable<ITimer, ITimer> _virtual = [];

    public static Timer New(TimerCallback callback)
    {
        var timer = new Timer(callback);
        if (AmbientClock.Simulated is { } clock)
            Pair(timer, clock, callback, state: timer);
        return timer;
    }

    public static Timer New(TimerCallback callback, object? state, int due, int period) =>
        New(callback, state, ToTime(due), ToTime(period));

    public static Timer New(TimerCallback callback, object? state, uint due, uint period) =>
        New(callback, state, ToTime(due), ToTime(period));

    public static Timer New(TimerCallback callback, object? state, long due, long period) =>
        New(callback, state, ToTime(due), ToTime(period));

    public static Timer New(TimerCallback callback, object? state, TimeSpan due, TimeSpan period)
    {
        if (AmbientClock.Simulated is not { } clock)
            return new(callback, state, due, period);
        var timer = new Timer(callback, state, _never, _never);
        Pair(timer, clock, callback, state).Change(due, period);
        return timer;
    }

    public static bool Change(Timer timer, int due, int period) => Change(timer, ToTime(due), ToTime(period));

    public static bool Change(Timer timer, uint due, uint period) => Change(timer, ToTime(due), ToTime(period));

    public static bool Change(Timer timer, long due, long period) => Change(timer, ToTime(due), ToTime(period));

    public static bool Change(Timer timer, TimeSpan due, TimeSpan period) => Change((ITimer)timer, due, period);

    public static bool Change(ITimer timer, TimeSpan due, TimeSpan period) => _virtual.TryGetValue(timer, out var twin)
        ? !IsDisposed(timer) && twin.Change(due, period)
        : timer.Change(due, period);

    private static TimeSpan ToTime(long milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static TimeSpan ToTime(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static TimeSpan ToTime(uint milliseconds) =>
        milliseconds == uint.MaxValue ? _never : TimeSpan.FromMilliseconds(milliseconds);

    // Dispose can't be redirected, because it is called through an interface, and by .NET itself.
    private static bool IsDisposed(ITimer real) => !real.Change(_never, _never);

    private static ITimer Pair(Timer real, TimeProvider clock, TimerCallback callback, object? state)
    {
        ITimer? twin = null;
        twin = clock.CreateTimer(Fire, null, _never, _never);
        _virtual.Add(real, twin);
        return twin;

        void Fire(object? none)
        {
            if (IsDisposed(real))
                twin!.Dispose();
            else
                callback(state);
        }
    }
}
