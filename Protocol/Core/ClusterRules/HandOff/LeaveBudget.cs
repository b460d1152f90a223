namespace ActorUdp.Protocol;

/// <summary>
/// Decides how long a node that shuts down may still wait: only while the rest of its grace period is enough for the steps that
/// follow. So ActorUdp gets no node killed. Pure, and thread-safe. Nanoseconds.
/// </summary>
/// <param name="total">The grace period.</param>
/// <param name="isGuess">Whether it is only assumed. It then limits the waits, but never takes the hand-off's own time.</param>
internal sealed class LeaveBudget(long total, bool isGuess = false)
{
    // Akka's leave and exit usually take 2 to 4 s.
    private const long UsualExit = 5 * MonotonicNanos.PerSecond;
    private const long NotBegun = long.MinValue;

    private readonly long _exit = Math.Min(UsualExit, total / 4 * 3);
    private long _beganAt = NotBegun;
    private long _earliestEnd = NotBegun;
    private volatile bool _hasCutBacklog;

    public long Total { get; } = total;

    /// <summary>The shutdown has begun. Only the first call counts.</summary>
    public void Begin(long now) => Interlocked.CompareExchange(ref _beganAt, now, NotBegun);

    /// <summary>
    /// A part of the hand-off begins. The process still lives, so a guess that leaves no time for it was too low.
    /// </summary>
    public void OnHandOff(long now)
    {
        if (isGuess)
            Volatile.Write(ref _earliestEnd, now + HandOffWait.Fence.Limit() + _exit);
    }

    /// <summary>How long actors may still get.</summary>
    public long WorkTime(long now) => Left(now) - _exit;

    /// <summary>Whether the node may wait for the last messages before it leaves.</summary>
    public bool AllowsFences(long now) => Left(now) > _exit / 10 * 9;

    /// <summary>Whether more is left than the time for the end of the actor system.</summary>
    public bool AllowsAnyWait(long now) => Left(now) > _exit / 5 * 3;

    /// <summary>Whether a singleton may get its last messages. Akka's gossip is over by then, so little else follows.</summary>
    public bool AllowsHandOver(long now) => Left(now) > _exit / 5;

    /// <summary>Whether a longer grace period would have given the actors more time.</summary>
    public bool IsUsedUp(long now) => _hasCutBacklog || WorkTime(now) <= 0;

    /// <summary>How long the shards may still get, if singletons need their time afterwards. Those work on meanwhile.</summary>
    /// <param name="needed">
    /// The time for the messages that wait at the singletons. They get it on top, up to half of all time.
    /// </param>
    /// <param name="now">The current time.</param>
    public long WorkTimeBeforeSingletons(long needed, long now)
    {
        var half = (Total - _exit) / 2;
        var share = Math.Min((half / 2) + needed, half);
        return WorkTime(now) - Math.Min(share, HandOffLimits.SingletonClose);
    }

    /// <summary>Whether a backlog may still be processed. Some never end, so they get at most half of the grace period.</summary>
    /// <param name="akkasWait">How long Akka may wait for the actors after their stop message.</param>
    /// <param name="now">The current time.</param>
    public bool AllowsBacklog(long akkasWait, long now)
    {
        var allows = Left(now) > Math.Max(HandOffLimits.Close + akkasWait + _exit, Total / 2);
        _hasCutBacklog |= !allows;
        return allows;
    }

    private long Left(long now)
    {
        var beganAt = Volatile.Read(ref _beganAt);
        return beganAt == NotBegun ? Total : Math.Max(beganAt + Total, Volatile.Read(ref _earliestEnd)) - now;
    }
}
