namespace ActorUdp.Protocol;

/// <summary>
/// A time on a monotonic clock, in nanoseconds since an origin that the caller chooses. The protocol never reads a clock: it
/// receives the time as an argument. Immutable and thread-safe.
/// </summary>
/// <param name="Value">Nanoseconds since the origin.</param>
internal readonly record struct MonotonicNanos(long Value) : IComparable<MonotonicNanos>
{
    /// <summary>Nanoseconds per microsecond.</summary>
    public const long PerMicrosecond = 1_000;

    /// <summary>Nanoseconds per millisecond.</summary>
    public const long PerMillisecond = 1_000_000;

    /// <summary>Nanoseconds per second.</summary>
    public const long PerSecond = 1_000_000_000;

    /// <summary>The origin of the clock.</summary>
    public static MonotonicNanos Zero => default;

    /// <summary>Converts a time span to nanoseconds, within the limit of <see cref="Durations.Finite"/>.</summary>
    /// <param name="span">The time span.</param>
    /// <returns>Nanoseconds.</returns>
    public static long ToNanos(TimeSpan span) => Durations.Finite(span).Ticks * 100;

    /// <summary>Adds nanoseconds.</summary>
    /// <param name="nanos">The nanoseconds to add; may be negative.</param>
    /// <returns>The resulting time.</returns>
    public MonotonicNanos Plus(long nanos) => new(Value + nanos);

    /// <inheritdoc/>
    public int CompareTo(MonotonicNanos other) => Value.CompareTo(other.Value);

    /// <summary>Adds a time span.</summary>
    public static MonotonicNanos operator +(MonotonicNanos time, TimeSpan span) => new(time.Value + ToNanos(span));

    /// <summary>The time from <paramref name="right"/> to <paramref name="left"/>, truncated to 100 ns.</summary>
    public static TimeSpan operator -(MonotonicNanos left, MonotonicNanos right) => new((left.Value - right.Value) / 100);

    /// <summary>Whether <paramref name="left"/> is earlier.</summary>
    public static bool operator <(MonotonicNanos left, MonotonicNanos right) => left.Value < right.Value;

    /// <summary>Whether <paramref name="left"/> is later.</summary>
    public static bool operator >(MonotonicNanos left, MonotonicNanos right) => left.Value > right.Value;

    /// <summary>Whether <paramref name="left"/> is earlier or equal.</summary>
    public static bool operator <=(MonotonicNanos left, MonotonicNanos right) => left.Value <= right.Value;

    /// <summary>Whether <paramref name="left"/> is later or equal.</summary>
    public static bool operator >=(MonotonicNanos left, MonotonicNanos right) => left.Value >= right.Value;
}

/// <summary>Points in time in nanoseconds. <see cref="Never"/> means that a timer is not set.</summary>
internal static class Deadline
{
    public const long Never = long.MaxValue;

    /// <summary>The earliest of several timers.</summary>
    public static long Earliest(params ReadOnlySpan<long> timers)
    {
        var earliest = Never;
        foreach (var timer in timers)
            earliest = Math.Min(earliest, timer);
        return earliest;
    }

    /// <summary>A time after a start, or <see cref="Never"/> if it has not started.</summary>
    public static long After(long start, long time) => start == Never ? Never : start + time;
}
