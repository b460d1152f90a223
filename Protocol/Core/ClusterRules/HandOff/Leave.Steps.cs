using static ActorUdp.Protocol.LeaveStep;

namespace ActorUdp.Protocol;

// What each step of a leave waits for.
internal sealed partial class Leave<TActor>
{
    private const long Second = MonotonicNanos.PerSecond;

    // Long enough for a coordinator or a singleton to move.
    private const long MoveTimeout = 6 * Second;

    // An exiting node is removed as soon as it is unreachable, which by default takes longer.
    private const long ShortLimit = 3 * Second;
    private const long AnswerLimit = 5 * Second;

    // Long enough for the removal of a node whose end the leader has to find out by itself.
    private const long RemovalLimit = 10 * Second;

    // The view of the cluster changes in steps, and writes may have just begun.
    private const long SettleTime = Second / 10;

    // Without a successor, actors would finish requests whose next step has no recipient.
    private bool MayFinishWork => budget.WorkTime(_now) > 0 && node.AnyActorHasSuccessor;

    // The leader moves no member while one is unreachable, so nothing is about to be handed over then.
    private bool IsUpAndFree => member.IsUp && !member.IsStuck;

    /// <summary>Null where the leave rests while Akka's own phases run.</summary>
    private Rule? RuleOf(LeaveStep step) => step switch
    {
        AskWhoStays => new()
        {
            Begin = BeginLeave,
            While = MayMove,
            Until = () => !node.AwaitsRoles,
            Limit = HandOffLimits.QuestionInterval,
        },
        AwaitEntityBacklogs => new()
        {
            Applies = waitsLong,
            Begin = () => _backlogWait = new(new(_trees, () => node.Entities), budget),
            While = MayServe,
            Until = AreEntitiesWorkedOff,
            End = () => Unfinished = _backlogWait!.Unfinished(_now),
        },
        AwaitSingletons => new()
        {
            While = () => MayMove() && member.IsUp && MayFinishWork && !AreShardsLate(),
            Until = () => !node.IsProxyHolding,
            Limit = MoveTimeout,
        },
        MoveShards => new()
        {
            Begin = node.MoveShards,
            While = () => MayMove() && !AreShardsLate(),
            Until = () => node.HasMovedShards,
            Limit = MoveTimeout,
        },
        AwaitLastBacklogs => BacklogRule(applies: waitsLong && !node.AllActorsHaveSuccessors, LastActors),
        DrainLast => new()
        {
            Applies = !node.AllActorsHaveSuccessors,
            Begin = () => _drain = new(_now, DrainTime),
            While = MayServe,
            Until = AreLastDrained,
            Limit = DrainTime,
        },
        MoveLastShards => new() { Begin = node.MoveLastShards, While = MayMove, Until = () => true },
        AwaitOlder => new() { While = MayServe, Until = () => !node.IsSingletonOnItsWay, Limit = MoveTimeout },
        AwaitYounger => new()
        {
            Applies = node.HandsOver,
            While = () => MayServe() && TimeBeforeSingletons() > 0,
            Until = HaveYoungerExited,
            Limit = MoveTimeout,
        },
        FinishMoves => new()
        {
            Applies = node.HandsOver,
            While = MayServe,
            Until = () => !node.IsCoordinatorBusy,
            Limit = MoveTimeout,
        },
        AwaitSingletonBacklogs => BacklogRule(applies: waitsLong && node.HandsOver, () => node.Singletons),
        Announce => new()
        {
            Applies = IsUpAndFree && node.HandsOver,
            Begin = BeginAnnouncement,
            While = () => MayServe() && node.HandsOver,
            Until = IsAnnounced,
            Limit = AnswerLimit,
            End = ReportMissingAnswer,
        },
        BecomeExiting => new() { While = ExitsInOrder, Until = HasBecomeExiting },
        AwaitSeen => new()
        {
            Applies = node.SharesReplicator || (node.HandsOver && node.OthersLeave),
            Begin = () => _gossipAt = _now,
            While = ExitsInOrder,
            Until = IsExitSeen,
            End = () => _keepsReplicator = node.SharesReplicator && node.RemembersEntities && ExitsInOrder(),
        },
        AwaitProxies => new() { While = ExitsInOrder, Until = () => !node.IsProxyHolding },
        Pad => new()
        {
            Applies = waitsLong ? member.HasSpedUpGossip || node.OthersLeave : node.ProxiesAwaitExit,
            While = () => ExitsInOrder() && budget.AllowsFences(_now),
            Until = () => _now - _phaseAt >= member.Times.Exit,
        },
        KeepReplicator => new()
        {
            Begin = BeginToKeepReplicator,
            While = () => _keepsReplicator && HasNoActors(),
            Until = IsRemovalSeen,
            Limit = RemovalLimit,
            End = () => _keepsReplicator = false,
        },
        SettleRelays => new() { While = HasNoActors, Until = () => node.AreRelaysSettled, Limit = HandOffLimits.Relays },
        FinishRelays => new() { Begin = node.FinishRelays, While = HasNoActors, Until = () => true },
        _ => null,
    };

    private Rule BacklogRule(bool applies, Func<IEnumerable<TActor>> actors) => new()
    {
        Applies = applies,
        Begin = () => _backlogWait = new(new(_trees, actors), budget),
        While = () => MayServe() && MayFinishWork,
        Until = () => _backlogWait!.IsOver(member.Times.Singletons, budget.WorkTime(_now), _now),
    };

    private bool MayMove() => member.MayWait && budget.AllowsFences(_now);

    private bool MayServe() => IsUpAndFree && budget.AllowsFences(_now);

    private bool ExitsInOrder() => member is { MayWait: true, IsStuck: false } && node.AnyMemberStays;

    // The margin runs from the removal, so actors that haven't stopped must end at once.
    private bool HasNoActors() => !node.HostsActors;

    private IEnumerable<TActor> LastActors() => node.LastEntities.Concat(node.Singletons);

    private void BeginLeave()
    {
        if (member.Times.Regions > 0)
            Volatile.Write(ref _regionsEndAt, _now + member.Times.Regions);
        if (member.LeavesInOrder)
            node.Begin();
        else
            Enter(AkkaStopsRegions);
    }

    private bool AreLastDrained()
    {
        if (!waitsLong)
            node.LimitIntake(node.LastEntities, until: _progressAt + DrainTime);
        return IsDrained(LastActors());
    }

    private bool IsDrained(IEnumerable<TActor> actors) => _drain!.IsOver(_trees.Look(actors, _now), _now) || !MayFinishWork;

    /// <summary>How long the steps before those of the singletons may still take.</summary>
    private long TimeBeforeSingletons() => waitsLong && node.Singletons.Any()
        ? budget.WorkTimeBeforeSingletons(_singletonPace.TimeNeeded(node.Singletons, _now), _now)
        : budget.WorkTime(_now);

    private bool AreEntitiesWorkedOff()
    {
        // The time until a singleton counts as stuck runs from now, too.
        _trees.Look(node.Singletons, _now);

        // The callers of a stalled shard wait until the region stops, so they would pay for this time.
        if (node.IsShardStalled || !MayFinishWork)
            return true;

        // A singleton works on while the shards stop. For what is in its mailbox then, it needs Akka's wait, too.
        var times = member.Times;
        var singletonTime = node.IsSingletonBehind ? _singletonPace.TimeNeeded(node.Singletons, _now) - HandOffLimits.Close : 0;
        var akkasWait = Math.Max(times.Regions, Math.Min(singletonTime, times.Regions + times.Singletons));
        return _backlogWait!.IsOver(akkasWait, TimeBeforeSingletons(), _now);
    }

    private bool AreShardsLate()
    {
        NoteProgress(node.UnmovedShards);
        if (node.IsShardDraining)
            _progressAt = _now;
        if (_progressAt == _now && !waitsLong)
            budget.OnHandOff(_now);
        if (TimeBeforeSingletons() <= 0)
            return true;
        if (!member.IsUp && _now - _phaseAt >= ShortLimit)
            return true;

        // Each region must agree to a move, so all members must be reachable.
        return !member.AreAllReachable && Waited >= ShortLimit;
    }

    private bool HaveYoungerExited()
    {
        NoteProgress(node.LeaversAhead);

        // Where one other member leaves, more may have begun since their last answers.
        var mayBeOutdated = node.OthersLeave && Waited <= HandOffLimits.QuestionInterval;
        if (_left == 0 && !mayBeOutdated)
            return true;
        SpeedUpGossip();
        return false;
    }

    private void BeginAnnouncement()
    {
        _isHome = true;
        _hasHeldProxies = waitsLong;
        _drain = new(_now, HandOffLimits.SingletonClose);
        node.Announce(holdsProxies: waitsLong || !node.CanAskLate);
    }

    private bool IsAnnounced()
    {
        // A member that is about to exit only answers afterwards.
        if (node.OthersLeave)
            SpeedUpGossip();

        // As one actor tree, because they may give each other work. This node is Up, so no other manager is about to start them.
        if (waitsLong && !IsDrained(node.Singletons))
        {
            _progressAt = _now;
            return false;
        }

        // The home of another role may have announced its exit at the same time.
        return !LacksAnswer() && !node.IsSingletonOnItsWay;
    }

    private bool LacksAnswer()
    {
        var waitsInMailbox = node.ProxiesAwaitExit && node.IsSingletonBehind;
        return !node.IsAnnounced && !waitsInMailbox;
    }

    private void ReportMissingAnswer()
    {
        if (waitsLong && IsUpAndFree && LacksAnswer())
            node.OnUnconfirmed(Waited);
    }

    /// <summary>
    /// Gossip keeps Akka's pace, because other actors use that time. A node only speeds it up if somebody pays for the wait.
    /// </summary>
    private bool HasBecomeExiting()
    {
        if (member.IsExiting)
            return true;
        node.AskWhoStays();

        // Akka prefers members that haven't seen the gossip, so one that has just ended gets most of it.
        var isAwaited = node.OthersLeave || (_isHome && node.ProxiesAwaitExit);

        // After the timeout of this phase, the singletons would stop without a hand-over.
        if (isAwaited || (_isHome && Waited >= _phaseLimit / 2))
            SpeedUpGossip();
        return false;
    }

    private bool IsExitSeen()
    {
        if (member.IsExitSeen)
            return Waited >= SettleTime;
        _progressAt = _now;
        SpeedUpGossip();
        return false;
    }

    private void BeginToKeepReplicator()
    {
        if (_keepsReplicator)
            node.AskForRemoval();
    }

    private bool IsRemovalSeen()
    {
        if (node.RemovalNews == RemovalNews.Owed)
            _owedAt = _now;

        // A member with Akka alone, or with release 0.9.0, can't tell. The long waits rely on no answer.
        var isTold = node.RemovalNews != RemovalNews.Unknown && !waitsLong;
        return (isTold || Waited >= member.Times.Removal) && _now - _owedAt >= SettleTime;
    }
}
