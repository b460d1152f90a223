using System.Diagnostics;
using System.Runtime.CompilerServices;
using ActorUdp.TestKit.Limits;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// The real stopwatch always runs, too, because a static one is read inside and outside the simulation. Akka has such a one. A
/// running stopwatch shows the time of its reader. A stopped one keeps what it showed when it was stopped.
/// </summary>
[Replaces(typeof(Stopwatch))]
internal static class StopwatchCalls
{
    private static readonly ConditionalWeakTable<Stopwatch, Laps> _laps = [];

    public static long GetTimestamp() => AmbientClock.Instance.GetTimestamp();

    public static TimeSpan GetElapsedTime(long start) => Stopwatch.GetElapsedTime(start, GetTimestamp());

    public static Stopwatch StartNew()
    {
        var watch = new Stopwatch();
        Start(watch);
        return watch;
    }

    public static void Start(Stopwatch watch)
    {
        if (!watch.IsRunning && AmbientClock.Simulated is { } clock)
        {
            var before = GetElapsedTicks(watch);
            var laps = _laps.GetOrCreateValue(watch);
            laps.Network = clock.Id;
            laps.SimulatedZero = AmbientClock.ToStopwatchTicks(clock.Read()) - before;
        }
        else if (!watch.IsRunning && SpecClock.Current is { } time)
        {
            _laps.GetOrCreateValue(watch).StartInTest = (time.Turns.Clock.Id, time.Clock.GetUtcNow());
        }
        watch.Start();
    }

    public static void Stop(Stopwatch watch)
    {
        WarnIfOutrun(watch);
        long? shown = AmbientClock.Simulated is null ? null : GetElapsedTicks(watch);
        watch.Stop();
        if (shown is not null)
            _laps.GetOrCreateValue(watch).Correction = shown.Value - watch.ElapsedTicks;
    }

    public static void Reset(Stopwatch watch)
    {
        watch.Reset();
        _laps.Remove(watch);
    }

    public static void Restart(Stopwatch watch)
    {
        Reset(watch);
        Start(watch);
    }

    public static long GetElapsedTicks(Stopwatch watch)
    {
        WarnIfOutrun(watch);
        _laps.TryGetValue(watch, out var laps);
        if (!watch.IsRunning || AmbientClock.Simulated is not { } clock)
            return watch.ElapsedTicks + (laps?.Correction ?? 0);

        // If it was started elsewhere, it counts from the beginning of the network.
        var zero = laps?.Network == clock.Id ? laps.SimulatedZero : 0;
        return AmbientClock.ToStopwatchTicks(clock.Read()) - zero;
    }

    public static TimeSpan GetElapsed(Stopwatch watch) =>
        new((long)((Int128)GetElapsedTicks(watch) * TimeSpan.TicksPerSecond / Stopwatch.Frequency));

    public static long GetElapsedMilliseconds(Stopwatch watch) => GetElapsed(watch).Ticks / TimeSpan.TicksPerMillisecond;

    // A test may mean to measure real time, so this is no failure.
    private static void WarnIfOutrun(Stopwatch watch)
    {
        if (!watch.IsRunning || !SpecClock.IsOfTest || SpecClock.Current is not { } time)
            return;
        if (!_laps.TryGetValue(watch, out var laps) || laps.StartInTest.Network != time.Turns.Clock.Id)
            return;
        if (time.Clock.GetUtcNow() - laps.StartInTest.At > watch.Elapsed && Escapes.PlaceOfApplication() is { } place)
        {
            time.Warnings.Add($"The test's Stopwatch in {place} shows real time, but more virtual time has passed. "
                + "To check a limit, use network.Elapsed.");
        }
    }

    /// <summary>Times are in ticks of <see cref="Stopwatch"/>.</summary>
    private sealed class Laps
    {
        /// <summary>Where the stopwatch was last started. A reference would keep that network in memory.</summary>
        public long Network { get; set; }

        /// <summary>The time of that network at which the stopwatch would have shown zero.</summary>
        public long SimulatedZero { get; set; }

        /// <summary>The network that a test used when it started the stopwatch, and its time.</summary>
        public (long Network, DateTimeOffset At) StartInTest { get; set; }

        /// <summary>What finished laps add to the real stopwatch.</summary>
        public long Correction { get; set; }
    }
}
