using System.Diagnostics;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// The clock of whoever calls it: virtual inside the simulation, and real outside. Code may keep it in a static field, so it
/// decides anew at each call. Thread-safe.
/// </summary>
internal sealed class AmbientClock : TimeProvider
{
    // Code often takes a timestamp of 0 for none, or for long ago.
    private static readonly TimeSpan _uptime = TimeSpan.FromDays(1);

    public static AmbientClock Instance { get; } = new();

    /// <summary>The clock of the caller's network. Null: the caller is outside the simulation.</summary>
    public static ApplicationClock? Simulated
    {
        get
        {
            Escapes.Check();
            return NodeProcess.Current?.Clock ?? Turns.Simulating?.Clock;
        }
    }

    public static long ToStopwatchTicks(TimeSpan time) =>
        (long)((Int128)time.Ticks * Stopwatch.Frequency / TimeSpan.TicksPerSecond);

    public static long TickCount() => Simulated is { } clock
        ? (_uptime + clock.Read()).Ticks / TimeSpan.TicksPerMillisecond
        : Environment.TickCount64;

    public override DateTimeOffset GetUtcNow() =>
        Simulated is { } clock ? SimulatedClock.Beginning + clock.Read() : DateTimeOffset.UtcNow;

    public override long GetTimestamp() =>
        Simulated is { } clock ? ToStopwatchTicks(_uptime + clock.Read()) : Stopwatch.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        (Simulated ?? System).CreateTimer(callback, state, dueTime, period);
}
