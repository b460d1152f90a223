using static ActorUdp.Protocol.LeaveStep;

namespace ActorUdp.Protocol;

// What each step of a leave waits for.
internal sealed partial class Leave<TActor>
{
    private const long Second = MonotonicNanos.PerSecond;

    // Long enough for a coordinator or a singleton to move.
    private const long MovePatience = 6 * Second;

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
        WorkOffEntities => new()
        {
            Applies = waitsLong,
            Begin = () => _workOff = new(new(_families, () => node.Entities), budget),
            While = MayServe,
            Until = AreEntitiesWorkedOff,
            End = () => Unfinished = _workOff!.Unfinished(_now),
        },
        AwaitSingletons => new()
        {
            While = () => MayMove() && member.IsUp && MayFinishWork && !AreShardsLate(),
            Until = () => !node.IsProxyHolding,
            Limit = MovePatience,
        },
        MoveShards => new()
        {
            Begin = node.MoveShards,
            While = () => MayMove() && !AreShardsLate(),
            Until = () => node.HasMovedShards,
            Limit = MovePatience,
        },
        WorkOffLast => WorkOffRule(applies: waitsLong && !node.AllActorsHaveSuccessors, LastActors),
        DrainLast => new()
        {
            Applies = !node.AllActorsHaveSuccessors,
            Begin = () => _drain = new(_now, DrainTime),
            While = MayServe,
            Until = AreLastDrained,
            Limit = DrainTime,
        },
        MoveLastShards => new() { Begin = node.MoveLastShards, While = MayMove, Until = () => true },
        AwaitOlder => new() { While = MayServe, Until = () => !node.IsSingletonOnItsWay, Limit = MovePatience },
        AwaitYounger => new()
        {
            Applies = node.HandsOver,
            While = () => MayServe() && TimeBeforeSingletons() > 0,
            Until = HaveYoungerExited,
            Limit = MovePatience,
        },
        FinishMoves => new()
        {
            Applies = node.HandsOver,
            While = MayServe,
            Until = () => !node.IsCoordinatorBusy,
            Limit = MovePatience,
        },
        WorkOffSingletons => WorkOffRule(applies: waitsLong && node.HandsOver, () => node.Singletons),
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
            End = () => _lingers = node.SharesReplicator && node.RemembersEntities && ExitsInOrder(),
        },
        AwaitProxies => new() { While = ExitsInOrder, Until = () => !node.IsProxyHolding },
        Pad => new()
        {
            Applies = waitsLong ? member.HasHurried || node.OthersLeave : node.ProxiesAwaitExit,
            While = () => ExitsInOrder() && budget.AllowsFences(_now),
            Until = () => _now - _phaseAt >= member.Times.Exit,
        },
        Linger => new()
        {
            Begin = BeginToLinger,
            While = () => _lingers && HasNoActors(),
            Until = IsRemovalSeen,
            Limit = RemovalLimit,
            End = () => _lingers = false,
        },
        SettleRelays => new() { While = HasNoActors, Until = () => node.AreRelaysSettled, Limit = HandOffLimits.Relays },
        FinishRelays => new() { Begin = node.FinishRelays, While = HasNoActors, Until = () => true },
        _ => null,
    };

    private Rule WorkOffRule(bool applies, Func<IEnumerable<TActor>> actors) => new()
    {
        Applies = applies,
        Begin = () => _workOff = new(new(_families, actors), budget),
        While = () => MayServe() && MayFinishWork,
        Until = () => _workOff!.IsOver(member.Times.Singletons, budget.WorkTime(_now), _now),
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

    private bool IsDrained(IEnumerable<TActor> actors) => _drain!.IsOver(_families.Look(actors, _now), _now) || !MayFinishWork;

    /// <summary>How long the steps before those of the singletons may still take.</summary>
    private long TimeBeforeSingletons() => waitsLong && node.Singletons.Any()
        ? budget.WorkTimeBeforeSingletons(_singletonPace.TimeNeeded(node.Singletons, _now), _now)
        : budget.WorkTime(_now);

    private bool AreEntitiesWorkedOff()
    {
        // The time until a singleton counts as stuck runs from now, too.
        _families.Look(node.Singletons, _now);

        // The callers of a stalled shard wait until the region stops, so they would pay for this time.
        if (node.IsShardStalled || !MayFinishWork)
            return true;

        // A singleton works on while the shards stop. For what is in its mailbox then, it needs Akka's wait, too.
        var times = member.Times;
        var singletonTime = node.IsSingletonBehind ? _singletonPace.TimeNeeded(node.Singletons, _now) - HandOffLimits.Close : 0;
        var akkasWait = Math.Max(times.Regions, Math.Min(singletonTime, times.Regions + times.Singletons));
        return _workOff!.IsOver(akkasWait, TimeBeforeSingletons(), _now);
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
        Hurry();
        return false;
    }

    private void BeginAnnouncement()
    {
        _isHost = true;
        _hasHeldProxies = waitsLong;
        _drain = new(_now, HandOffLimits.SingletonClose);
        node.Announce(holdsProxies: waitsLong || !node.CanAskLate);
    }

    private bool IsAnnounced()
    {
        // A member that is about to exit only answers afterwards.
        if (node.OthersLeave)
            Hurry();

        // As one family, because they may give each other work. This node is Up, so no other manager is about to start them.
        if (waitsLong && !IsDrained(node.Singletons))
        {
            _progressAt = _now;
            return false;
        }

        // The host of another role may have announced its exit at the same time.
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
    /// Gossip keeps Akka's pace, because other actors use that time. A node only hurries it if somebody pays for the wait.
    /// </summary>
    private bool HasBecomeExiting()
    {
        if (member.IsExiting)
            return true;
        node.AskWhoStays();

        // Akka prefers members that haven't seen the gossip, so one that has just ended gets most of it.
        var isAwaited = node.OthersLeave || (_isHost && node.ProxiesAwaitExit);

        // After the timeout of this phase, the singletons would stop without a hand-over.
        if (isAwaited || (_isHost && Waited >= _phaseLimit / 2))
            Hurry();
        return false;
    }

    private bool IsExitSeen()
    {
        if (member.IsExitSeen)
            return Waited >= SettleTime;
        _progressAt = _now;
        Hurry();
        return false;
    }

    private void BeginToLinger()
    {
        if (_lingers)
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
