using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Rewritten;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Limits;

/// <summary>
/// The clock of Akka's TestKit in a test that uses a network. While the test calls that network, it shows virtual time. In
/// between, it runs like the real one, because the test may wait for real threads. Thread-safe.
/// </summary>
internal sealed class SpecClock(VirtualTime time)
{
    // As in Within.
    private const double ToleratedShare = 0.15;

    private static readonly TimeSpan _leastTolerance = TimeSpan.FromMilliseconds(50);
    private static readonly AsyncLocal<Binding?> _binding = new();

    // In ticks: the virtual time so far, less the real time that it replaces.
    private readonly StrongBox<long> _lead = new();

    // By the end of each Within: when that is in virtual time. Null: Within sees virtual time by itself.
    private readonly ConcurrentDictionary<TimeSpan, long?> _blocks = [];
    private long _replacedTicks;
    private long _takenBack;

    /// <summary>The time of the network that the calling test has used last. Null: there is none.</summary>
    public static VirtualTime? Current => _binding.Value is { } bound && bound.Time.TryGetTarget(out var used) ? used : null;

    /// <summary>Whether the caller neither belongs to a node or a client, nor has the turn.</summary>
    public static bool IsOfTest => !Turns.HasThread && NodeProcess.Current is null;

    /// <summary>What Akka's TestKit reads.</summary>
    public static DateTime UtcNow => DateTime.UtcNow.AddTicks(Rewriting.IsOn ? Lead : 0);

    /// <summary>The virtual time that counts for <c>Within</c>, in nanoseconds.</summary>
    public long Now => time.Clock.Now - Volatile.Read(ref _takenBack);

    private static long Lead => _binding.Value is { } bound ? bound.Offset + Volatile.Read(ref bound.Lead.Value) : 0;

    /// <summary>
    /// Makes this the clock of the caller and of all that it starts, unless it is a part of the simulation. The methods between
    /// the test and this one must not be async, or the test wouldn't see the change.
    /// </summary>
    /// <param name="isWait">Whether the call waits in real time, too. Then the longer of both times counts.</param>
    public Call Begin(bool isWait = false)
    {
        if (!IsOfTest)
            return default;
        var blocks = EndsOfWithin().Select(end => _blocks.GetOrAdd(end, ToVirtualTime)).Min();
        if (Current != time)
            _binding.Value = new(new(time), _lead, Offset: Lead - Volatile.Read(ref _lead.Value));
        Probes.WatchSystemOfTest();
        return new(this, Stopwatch.GetTimestamp(), Now, isWait, blocks);
    }

    /// <summary>
    /// The virtual time since some value of <see cref="Now"/> doesn't count, because the test has only waited for a real thread.
    /// </summary>
    public void TakeBackTo(long now) => Interlocked.Add(ref _takenBack, Math.Max(0, Now - now));

    // Within keeps its end in an AsyncLocal of its TestKit, as the time since the year 1. Only the context knows that object.
    private static IEnumerable<TimeSpan> EndsOfWithin()
    {
        var map = Fields.Read(ExecutionContext.Capture(), "m_localValues");
        var entries = (map as IEnumerable ?? Fields.Read(map, "_keyValues") as IEnumerable)?.Cast<object?>() ?? Fields.All(map);
        var values =
            entries.Select(entry => Fields.Read(entry, "key")).OfType<AsyncLocal<TimeSpan?>>().Select(local => local.Value);
        return values.OfType<TimeSpan>().Where(end => end.Ticks > SimulatedClock.Beginning.Ticks);
    }

    private long? ToVirtualTime(TimeSpan end)
    {
        if (Rewriting.IsOn && Current == time)
            return null;
        var left = TimeSpan.FromTicks(Math.Max(0, end.Ticks - UtcNow.Ticks));
        var tolerance = TimeSpan.FromTicks(Math.Max((left * ToleratedShare).Ticks, _leastTolerance.Ticks));
        return Now + MonotonicNanos.ToNanos(left + tolerance);
    }

    private void End(Call call)
    {
        var realTicks = Stopwatch.GetElapsedTime(call.RealStart).Ticks;
        var virtualTicks = Math.Max(0, Now - call.VirtualStart) / TimeSpan.NanosecondsPerTick;
        var replaced = Interlocked.Add(ref _replacedTicks, call.IsWait ? Math.Min(realTicks, virtualTicks) : realTicks);
        Volatile.Write(ref _lead.Value, (Now / TimeSpan.NanosecondsPerTick) - replaced);
    }

    private void ThrowIfOutrun(Call call)
    {
        var late = Now - call.EndOfWithin;
        if (late > 0 && Now > call.VirtualStart)
        {
            throw new TimeoutException(FormattableString.Invariant(
                $"The block of Within has exceeded its limit by more than {late / 1e9:0.###} s of virtual time."));
        }
    }

    /// <summary>A call of the network by the test. Dispose it when the call ends.</summary>
    internal readonly record struct Call(SpecClock? Clock, long RealStart, long VirtualStart, bool IsWait, long? EndOfWithin)
        : IDisposable
    {
        /// <exception cref="TimeoutException">The call is inside a <c>Within</c> that can't see that its time is up.</exception>
        public void ThrowIfOutrun() => Clock?.ThrowIfOutrun(this);

        public void Dispose() => Clock?.End(this);
    }

    // Contexts live long, so this must not keep a network in memory. The offset avoids a jump when a test changes its network.
    private sealed record Binding(WeakReference<VirtualTime> Time, StrongBox<long> Lead, long Offset);
}
