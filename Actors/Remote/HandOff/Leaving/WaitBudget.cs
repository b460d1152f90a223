using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Decides how long a node that shuts down may still wait: only while the rest of <c>grace-period</c> is enough for the steps
/// that follow. So ActorUdp gets no node killed. Nanoseconds. Thread-safe.
/// </summary>
internal sealed class WaitBudget(HandOffContext context)
{
    // Akka's leave and exit usually take 2 to 4 s.
    private const long UsualExit = 5 * MonotonicNanos.PerSecond;

    private long _beganAt = long.MinValue;
    private volatile bool _hasCutWork;

    /// <summary>The grace period.</summary>
    public long Total => MonotonicNanos.ToNanos(context.Local.Settings.GracePeriod);

    /// <summary>Whether actors may still get time.</summary>
    public bool AllowsWork => WorkTime > 0;

    /// <summary>How long actors may still get.</summary>
    public long WorkTime => Left - Exit;

    /// <summary>Whether the node may wait for the last messages before it leaves.</summary>
    public bool AllowsFences => Left > Exit / 10 * 9;

    /// <summary>A sentence for warnings; empty while time is left.</summary>
    public string Remark => _hasCutWork || (Volatile.Read(ref _beganAt) != long.MinValue && !AllowsWork)
        ? $" This node has used the time that actor-udp.grace-period = {SettingUnits.Format(context.Local.Settings.GracePeriod)} "
            + "allows for its actors."
        : "";

    private long Exit => Math.Min(UsualExit, Total / 4 * 3);

    private long Left
    {
        get
        {
            Begin();
            return Volatile.Read(ref _beganAt) + Total - context.Now.Value;
        }
    }

    /// <summary>The shutdown has begun. Only the first call counts.</summary>
    public void Begin() => Interlocked.CompareExchange(ref _beganAt, context.Now.Value, long.MinValue);

    /// <summary>How long the shards may still get, if singletons need their time afterwards. Those work on meanwhile.</summary>
    /// <param name="needed">The time for the messages that wait at the singletons. They get it on top, up to half of all time.</param>
    public long WorkTimeBeforeSingletons(long needed)
    {
        var half = (Total - Exit) / 2;
        var share = Math.Min((half / 2) + needed, half);
        return WorkTime - Math.Min(share, HandOffLimits.SingletonClose);
    }

    /// <summary>Whether a backlog may still be worked off. Some never end, so they get at most half of the grace period.</summary>
    /// <param name="akkasWait">How long Akka may wait for the actors after their stop message.</param>
    public bool AllowsBacklog(long akkasWait)
    {
        var allows = Left > Math.Max(HandOffLimits.Close + akkasWait + Exit, Total / 2);
        _hasCutWork |= !allows;
        return allows;
    }

    /// <summary>Polls until a condition holds, or only the time for the end of the actor system is left, or until a limit.</summary>
    public async Task UntilAsync(Func<bool> holds, long limit = long.MaxValue)
    {
        var start = context.Now.Value;
        while (!holds() && Left > Exit / 5 * 3 && context.Now.Value - start < limit)
            await Task.Delay(MailboxFilter.Interval, context.Time).ConfigureAwait(false);
    }
}
