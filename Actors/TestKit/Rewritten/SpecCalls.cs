using ActorUdp.TestKit.Limits;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>The calls that are replaced in Akka's TestKit. Its other calls stay real.</summary>
internal static class SpecCalls
{
    public static DateTime GetUtcNow() => SpecClock.UtcNow;

    /// <summary>Follows each look at the clock by a method that checks a condition repeatedly.</summary>
    /// <param name="now">What the clock shows.</param>
    /// <param name="stop">When the method gives up. Zero: this is its first look.</param>
    /// <param name="limit">The method's limit.</param>
    /// <returns>The time that the method sees. It stands still until the limit is up.</returns>
    public static TimeSpan NowOfCheck(TimeSpan now, TimeSpan stop, TimeSpan limit)
    {
        if (stop == TimeSpan.Zero)
        {
            RepeatedCheck.Begin(limit);
            return now;
        }
        if (RepeatedCheck.Current is not { } check)
            return now;
        return check.IsOver ? stop + TimeSpan.FromTicks(1) : stop - limit;
    }

    /// <summary>The pause between two checks of a condition.</summary>
    public static Task Pause(TimeSpan pause, CancellationToken token) =>
        RepeatedCheck.Current?.PauseAsync(pause, token) ?? Task.Delay(pause, token);
}
