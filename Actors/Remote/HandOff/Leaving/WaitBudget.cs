using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>The time for all waits that ActorUdp adds to a shutdown: a third of <c>grace-period</c>. Thread-safe.</summary>
internal sealed class WaitBudget(HandOffContext context)
{
    private readonly Lock _lock = new();
    private long _used = HandOffLimits.Interval, _countedUntil = long.MinValue;

    /// <summary>In nanoseconds.</summary>
    public long Total => MonotonicNanos.ToNanos(context.Local.Core.Settings.GracePeriod) / 3;

    /// <summary>Whether actors may still get time. The last quarter is for fences, holds and relays.</summary>
    public bool AllowsWork => Volatile.Read(ref _used) < Total / 4 * 3;

    /// <summary>A sentence for warnings; empty while time is left.</summary>
    public string Remark => AllowsWork ? "" : " This node has used the time that actor-udp.grace-period = "
        + $"{SettingUnits.Format(context.Local.Core.Settings.GracePeriod)} allows for its actors.";

    /// <summary>Counts the time since a wait began, and returns whether it may go on. Waits that overlap count once.</summary>
    public bool TryUse(long since)
    {
        lock (_lock)
        {
            var now = context.Now.Value;
            (_used, _countedUntil) = (_used + now - Math.Max(since, _countedUntil), now);
            return _used < Total;
        }
    }

    /// <summary>Polls until a condition holds, or the budget ends, or a limit in nanoseconds.</summary>
    public async Task UntilAsync(Func<bool> holds, long limit = long.MaxValue)
    {
        var start = context.Now.Value;
        for (var last = start; ; await Task.Delay(MailboxFilter.Interval, context.Time).ConfigureAwait(false))
        {
            var hasTime = context.Departure.IsAkkaWaiting || TryUse(last);
            last = context.Now.Value;
            if (holds() || !hasTime || last - start >= limit)
                return;
        }
    }
}
