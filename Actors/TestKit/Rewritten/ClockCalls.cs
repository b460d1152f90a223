namespace ActorUdp.TestKit.Rewritten;

[Replaces(typeof(DateTime))]
internal static class DateTimeCalls
{
    public static DateTime GetUtcNow() => AmbientClock.Instance.GetUtcNow().UtcDateTime;

    public static DateTime GetNow() => GetUtcNow().ToLocalTime();

    public static DateTime GetToday() => GetNow().Date;
}

[Replaces(typeof(DateTimeOffset))]
internal static class DateTimeOffsetCalls
{
    public static DateTimeOffset GetUtcNow() => AmbientClock.Instance.GetUtcNow();

    public static DateTimeOffset GetNow() => GetUtcNow().ToLocalTime();
}

[Replaces(typeof(Environment))]
internal static class EnvironmentCalls
{
    public static long GetTickCount64() => AmbientClock.TickCount();

    public static int GetTickCount() => (int)AmbientClock.TickCount();
}

[Replaces(typeof(TimeProvider))]
internal static class TimeProviderCalls
{
    public static TimeProvider GetSystem() => AmbientClock.Instance;
}
