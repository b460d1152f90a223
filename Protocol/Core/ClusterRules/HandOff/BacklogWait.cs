namespace ActorUdp.Protocol;

/// <summary>
/// One long wait of a <see cref="Leave{TActor}"/>: the node serves on while actors process their backlogs. Pure. Nanoseconds.
/// </summary>
internal sealed class BacklogWait<TActor>(Backlogs<TActor> backlogs, LeaveBudget budget)
    where TActor : notnull
{
    // Null while backlogs get time.
    private HashSet<TActor>? _unfinished;

    /// <summary>The actors that still had their backlog when its time ended.</summary>
    public HashSet<TActor> Unfinished(long now) => _unfinished ?? backlogs.Unfinished(now);

    /// <param name="akkasWait">How long Akka may wait for the actors after their stop message.</param>
    /// <param name="timeLeft">The time of these actors, including their drain.</param>
    /// <param name="now">The current time.</param>
    public bool IsOver(long akkasWait, long timeLeft, long now)
    {
        if (backlogs.AreWorkedOff(now))
            return true;
        if (_unfinished is null && budget.AllowsBacklog(akkasWait, now))
            return false;
        _unfinished = Unfinished(now);

        // At least half of a drain must remain, also for a busy machine.
        if (timeLeft <= HandOffLimits.Close / 2)
            return true;

        // The drain would wait as long for a stuck actor, but with all callers.
        return !backlogs.AwaitsOnlyStuckActors(now);
    }
}
