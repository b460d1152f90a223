namespace ActorUdp.Protocol;

/// <summary>What is known about the process of another node. <c>RemotePeerState</c> explains the values.</summary>
internal enum LifeSign
{
    Responsive,
    Busy,
    Silent,
    Ended,
}

/// <summary>What this node observes of another one, apart from its answers.</summary>
internal readonly record struct LifeFacts
{
    /// <summary>Whether a failure detector of this node misses its heartbeats.</summary>
    public bool IsLate { get; init; }

    /// <summary>Whether the cluster says so. That may be another member's observation.</summary>
    public bool IsUnreachable { get; init; }

    /// <summary>When its transport has last acknowledged something; null: never.</summary>
    public long? HeardAt { get; init; }

    public bool HasEnded { get; init; }

    /// <summary>Whether another member says that it is busy, while this node can't connect to it.</summary>
    public bool IsSaidBusy { get; init; }

    /// <summary>The latest stalls of this node.</summary>
    public (Stall Pool, Stall Pause) Own { get; init; }
}

/// <summary>Decides why the heartbeats of one process are late, and whether that deserves patience. Pure.</summary>
/// <param name="secret">See <see cref="LivenessMessage.Secret"/>.</param>
internal sealed class PeerLiveness(ulong secret)
{
    /// <summary>
    /// How long an answer counts, from its question. By default, Akka needs longer to suspect a node. So patience doesn't delay
    /// either side of a partition that begins in or after a stall.
    /// </summary>
    public const long Recent = 3 * MonotonicNanos.PerSecond;

    // How long a process has to answer the first question.
    private const long FirstAnswer = 3 * MonotonicNanos.PerSecond / 4;

    // A pool that was blocked for less time hasn't made a heartbeat late.
    private const long LongStall = 2 * MonotonicNanos.PerSecond;

    private long? _askedSince;

    // When its end was last observed. Only a later sign of life refutes that.
    private long? _endedAt;

    // Since when its transport answers, and neither node has a stall.
    private long _calmSince;
    private long _wantedUntil = long.MinValue;

    public ulong Secret => secret;

    public LifeSign Sign { get; private set; }

    /// <summary>The answer to the latest question; null: none.</summary>
    public LivenessMessage? Answer { get; private set; }

    /// <summary>Whether the process must be asked regularly, even if its heartbeats aren't late.</summary>
    public bool IsWanted(MonotonicNanos now) => Sign is LifeSign.Busy or LifeSign.Silent || now.Value < _wantedUntil;

    /// <summary>Something suggests that its answers are needed.</summary>
    public void Want(MonotonicNanos now) => _wantedUntil = now.Value + MonotonicNanos.PerSecond;

    public void OnAnswer(LivenessMessage answer, MonotonicNanos now)
    {
        if (answer.Secret == secret && answer.AskedAt <= now.Value && answer.AskedAt >= (Answer?.AskedAt ?? _askedSince))
            Answer = answer;
    }

    /// <returns>Null if there is none.</returns>
    public LivenessMessage? RecentAnswer(MonotonicNanos now, long within = Recent) =>
        now.Value - Answer?.AskedAt <= within ? Answer : null;

    /// <summary>Decides the <see cref="Sign"/>.</summary>
    /// <returns>Whether the process must be asked now.</returns>
    public bool Update(in LifeFacts facts, MonotonicNanos now)
    {
        if (!facts.IsLate && !facts.IsUnreachable && !IsWanted(now))
        {
            (_askedSince, _endedAt, Sign) = (null, null, LifeSign.Responsive);
            return false;
        }
        _endedAt = facts.HasEnded ? now.Value : Answer?.AskedAt > _endedAt || facts.HeardAt > _endedAt ? null : _endedAt;
        var answer = RecentAnswer(now);
        var isQuiet = answer is null && !(now.Value - facts.HeardAt < Recent);
        if (_askedSince is null || isQuiet || facts.Own.Pool.IsRecent || facts.Own.Pause.IsRecent
            || answer is { Pool.IsRecent: true } or { Pause.IsRecent: true })
        {
            _calmSince = now.Value;
        }
        var asked = now.Value - (_askedSince ??= now.Value);
        var mayBeDeaf = asked < FirstAnswer || facts.Own.Pause is { IsRecent: true, Age: < 2 * FirstAnswer };
        Sign = true switch
        {
            _ when _endedAt is not null => LifeSign.Ended,
            _ when isQuiet && facts.IsSaidBusy => LifeSign.Busy,
            _ when isQuiet && !facts.IsLate && !facts.IsUnreachable => LifeSign.Responsive,
            _ when isQuiet => mayBeDeaf ? Sign : LifeSign.Silent,
            _ when answer is { Pool: { Continues: true, Length: >= LongStall } } => LifeSign.Busy,

            // The next answer says why it was silent.
            _ when Sign == LifeSign.Silent && answer is null && now.Value - _calmSince < Recent => LifeSign.Silent,

            // Its pool works, or it can't say.
            _ when facts.IsLate && now.Value - _calmSince >= Recent => LifeSign.Busy,
            _ when facts.IsLate && Sign == LifeSign.Busy && !facts.Own.Pool.IsRecent => LifeSign.Busy,
            _ => LifeSign.Responsive,
        };
        return true;
    }

    /// <summary>Whether the process isn't suspected, although its heartbeats are overdue.</summary>
    /// <param name="overdue">For how many nanoseconds the next heartbeat is overdue.</param>
    /// <param name="pause">The failure detector's <c>acceptable-heartbeat-pause</c>. Older answers don't count.</param>
    /// <param name="own">This node's <c>busy-node-patience</c>, and the latest stall of its pool.</param>
    /// <param name="now">The current time.</param>
    public bool DeservesPatience(long overdue, long pause, (long Patience, Stall Pool) own, MonotonicNanos now) =>
        RecentAnswer(now, Math.Min(pause, Recent)) is { Accepts: true } answer
        && overdue < Math.Min(own.Patience, answer.Patience)
        && (own.Pool.IsRecent || answer.Pool.IsRecent);

    /// <summary>
    /// Whether a node may be patient at all. A busy member passes no gossip on. If two members can't reach each other, both would
    /// count it for their side, and the split-brain resolver would keep both. So while a member is suspected, only a side that
    /// has a majority without the busy members is patient.
    /// </summary>
    /// <param name="members">All members, with this node.</param>
    public static bool AllowsPatience(IEnumerable<(bool IsCounted, bool IsSuspected, bool Works)> members)
    {
        var (counted, working, isAnySuspected) = (0, 0, false);
        foreach (var (isCounted, isSuspected, works) in members)
        {
            isAnySuspected |= isSuspected;
            counted += isCounted ? 1 : 0;
            working += isCounted && works && !isSuspected ? 1 : 0;
        }
        return !isAnySuspected || 2 * working > counted;
    }
}
