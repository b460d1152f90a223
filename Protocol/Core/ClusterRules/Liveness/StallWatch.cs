namespace ActorUdp.Protocol;

/// <summary>Why the actors of a node didn't run. The numbers are on the wire.</summary>
internal enum StallCause : byte
{
    None = 0,

    /// <summary>Work has waited for .NET's thread pool.</summary>
    ThreadPool = 1,

    GarbageCollector = 2,

    /// <summary>The container had used up its processor time.</summary>
    Throttling = 3,

    /// <summary>The transport's thread didn't run either, and no other cause explains that.</summary>
    Pause = 4,
}

/// <summary>A time in which the actors of a node didn't run. The default value is none.</summary>
/// <param name="Cause">The cause.</param>
/// <param name="Length">For how many nanoseconds at least.</param>
/// <param name="Age">The nanoseconds since its end; 0: it continues.</param>
internal readonly record struct Stall(StallCause Cause, long Length, long Age)
{
    /// <summary>How long heartbeats may still be missing after a stall. Akka first processes what has piled up.</summary>
    public const long Aftermath = 3 * MonotonicNanos.PerSecond;

    public bool Continues => Cause != StallCause.None && Age == 0;

    public bool IsRecent => Cause != StallCause.None && Age < Aftermath;
}

/// <summary>The nanoseconds that show what has stopped a process so far.</summary>
/// <param name="Collecting">The pauses of the garbage collector, including the time in which it waited for a processor.</param>
/// <param name="Throttled">The time that the container's limit has refused, added up over all processors.</param>
/// <param name="Running">The time that the process has used, added up over all processors.</param>
/// <param name="Limited">The length of the scheduler's periods in which the container has reached its limit.</param>
internal readonly record struct StoppedTimes(long Collecting, long Throttled, long Running, long Limited)
{
    /// <summary>For how long the garbage collector may have worked. It can't have used more time than the process.</summary>
    public long ByCollector => Math.Min(Collecting, Running);

    /// <summary>For how long the limit has stopped the process: the share of the limited periods that was refused.</summary>
    public long ByLimit => Throttled <= 0 ? 0 : Math.Min(Throttled, (long)((double)Limited * Throttled / (Throttled + Running)));

    public static StoppedTimes operator -(StoppedTimes a, StoppedTimes b) =>
        new(a.Collecting - b.Collecting, a.Throttled - b.Throttled, a.Running - b.Running, a.Limited - b.Limited);
}

/// <summary>
/// Finds out when a node's actors can't run, and why. The transport's thread looks regularly, and gives the thread pool an empty
/// piece of work, the probe. If a look is late, the whole process was paused. If the probe is, the pool is blocked. Pure.
/// </summary>
/// <param name="began">The time of the first look.</param>
/// <param name="read">Returns the current times.</param>
/// <param name="ended">Gets each stall at its end.</param>
internal sealed class StallWatch(MonotonicNanos began, Func<StoppedTimes> read, Action<Stall> ended)
{
    /// <summary>The longest time between two looks.</summary>
    public const long Interval = MonotonicNanos.PerSecond / 2;

    /// <summary>Shorter delays aren't stalls.</summary>
    public const long Shortest = MonotonicNanos.PerSecond;

    private (long At, StoppedTimes Times) _look = (began.Value, read());

    // Since when the probe waits, without pauses. Null: it has run.
    private (long At, StoppedTimes Times)? _probe;
    private (Stall Stall, long End) _pool;
    private (Stall Stall, long End) _pause;

    /// <summary>For how many nanoseconds the probe had waited at the last look.</summary>
    public long Waited => _look.At - _probe?.At ?? 0;

    /// <summary>The latest time in which the pool was blocked.</summary>
    public Stall Pool(MonotonicNanos now) =>
        Waited >= Shortest ? Explain(_probe!.Value.Times, Waited, StallCause.ThreadPool) : Aged(_pool, now);

    /// <summary>The latest time in which the whole process was paused.</summary>
    public Stall Pause(MonotonicNanos now) => Aged(_pause, now);

    /// <summary>The regular look.</summary>
    /// <returns>Whether the caller must queue a probe.</returns>
    public bool Look(MonotonicNanos now)
    {
        Read(now);
        var isDue = _probe is null;
        _probe ??= _look;
        return isDue;
    }

    /// <summary>Call it before anything else is read. Directly after a pause, other code may run before the next look.</summary>
    public void NoticePause(MonotonicNanos now)
    {
        if (now.Value - _look.At - Interval >= Shortest)
            Read(now);
    }

    public void OnProbeRan(MonotonicNanos now)
    {
        if (now.Value - _probe?.At >= Shortest)
            Read(now);
        if (Pool(now) is { Continues: true } stall)
        {
            _pool = (stall, now.Value);
            ended(stall);
        }
        _probe = null;
    }

    private static Stall Aged((Stall Stall, long End) past, MonotonicNanos now) =>
        past.Stall.Cause == StallCause.None ? default : past.Stall with { Age = Math.Max(1, now.Value - past.End) };

    private void Read(MonotonicNanos now)
    {
        var before = _look;
        _look = (now.Value, read());
        var late = now.Value - before.At - Interval;
        if (late < Shortest)
            return;
        _pause = (Explain(before.Times, late, StallCause.Pause), now.Value);
        if (_probe is var (at, times))
            _probe = (at + late, _look.Times - (before.Times - times));
        ended(_pause.Stall);
    }

    // Many short pauses also make work wait for the pool. The limit comes first, because it also prolongs collections.
    private Stall Explain(StoppedTimes before, long length, StallCause otherwise) => new(
        2 * (_look.Times - before).ByLimit >= length ? StallCause.Throttling
            : 2 * (_look.Times - before).ByCollector >= length ? StallCause.GarbageCollector
            : otherwise,
        length,
        Age: 0);
}
