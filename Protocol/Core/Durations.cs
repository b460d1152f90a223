namespace ActorUdp.Protocol;

/// <summary>
/// Akka's durations can have any size, and <c>infinite</c> is -1 ms. So each one passes this class before it is added to a time,
/// or given to a timer. A duration that doesn't fit becomes the longest one that does.
/// </summary>
internal static class Durations
{
    // Timeout.InfiniteTimeSpan. This assembly doesn't use System.Threading.
    private static readonly TimeSpan _infinite = TimeSpan.FromMilliseconds(-1);

    // A sum of 29 of these still fits into 64 bits of nanoseconds.
    private static readonly TimeSpan _longest = TimeSpan.FromDays(3650);

    // Some methods of .NET throw above 2^31 ms.
    private static readonly TimeSpan _longestTimer = TimeSpan.FromDays(24);

    /// <summary>A duration for sums and comparisons: at most 10 years. <see cref="MonotonicNanos.ToNanos"/> calls this.</summary>
    public static TimeSpan Finite(TimeSpan time) => AtMost(time, _longest);

    /// <summary>A duration for any timer, timeout or wait of .NET or Akka: at most 24 days.</summary>
    public static TimeSpan ForTimer(TimeSpan time) => AtMost(time, _longestTimer);

    /// <summary>The same for nanoseconds. It rounds up, so that the timer isn't early.</summary>
    public static TimeSpan ForTimer(long nanos)
    {
        var limited = Math.Clamp(nanos, 0, MonotonicNanos.ToNanos(_longestTimer));
        return new((limited + TimeSpan.NanosecondsPerTick - 1) / TimeSpan.NanosecondsPerTick);
    }

    private static TimeSpan AtMost(TimeSpan time, TimeSpan limit) => time == _infinite || time > limit ? limit : time;
}
