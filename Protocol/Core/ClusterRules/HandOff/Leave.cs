using static ActorUdp.Protocol.LeaveStep;

namespace ActorUdp.Protocol;

/// <summary>
/// Decides what a leaving node waits for. It takes the <see cref="LeaveStep"/>s in their order, and each has a condition that ends
/// it. A phase of Akka's shutdown calls <see cref="Begin"/>, and then <see cref="Poll"/> until that returns true. Pure. One thread
/// at a time may call these two, and any thread the others. Nanoseconds.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="member">Its membership.</param>
/// <param name="budget">Its time.</param>
/// <param name="watch">Begins to look at actors.</param>
/// <param name="waitsLong">Whether it waits for backlogs. Otherwise, actors get <see cref="HandOffLimits.Brief"/>.</param>
internal sealed class Leave<TActor>(
    ILeavingNode<TActor> node, IOwnMember member, LeaveBudget budget, Func<Families<TActor>> watch, bool waitsLong)
    where TActor : notnull
{
    private const long Second = MonotonicNanos.PerSecond;

    // Long enough for a coordinator or a singleton to move.
    private const long MovePatience = 6 * Second;

    // An exiting node is removed as soon as it is unreachable, which by default takes longer.
    private const long ShortLimit = 3 * Second;
    private const long AnswerLimit = 5 * Second;

    // The view of the cluster changes in steps, and writes may have just begun.
    private const long SettleTime = Second / 10;
    private const long GossipInterval = Second / 10;

    private readonly Families<TActor> _families = watch();

    // It has its own watch, so that its looks make no singleton count as stuck sooner.
    private readonly BacklogPace<TActor> _singletonPace = new(watch());

    private volatile LeaveStep _step;
    private volatile bool _lingers;
    private volatile bool _hasHeldProxies;
    private long _regionsEndAt = long.MaxValue;
    private long _now;
    private long _phaseAt;
    private long _phaseLimit;
    private long _gossipAt = long.MinValue;
    private bool _isHost;

    // These belong to the current step.
    private long _progressAt;
    private int _left;
    private WorkOff<TActor>? _workOff;
    private FamilyDrain? _drain;

    public LeaveStep Step => _step;

    public LeaveBudget Budget => budget;

    public bool WaitsLong => waitsLong;

    /// <summary>How long an entity gets after its shard has closed, also in a rebalance.</summary>
    public long DrainTime => waitsLong ? HandOffLimits.Close : HandOffLimits.Brief;

    /// <summary>Knows which actors have been stuck since the shutdown began; null before that.</summary>
    public Families<TActor>? Families => _step == NotBegun ? null : _families;

    /// <summary>The entities that haven't worked off their backlog before the shards closed.</summary>
    public IReadOnlySet<TActor> Unfinished { get; private set; } = new HashSet<TActor>();

    /// <summary>Whether this node no longer waits for any other one before it becomes Leaving.</summary>
    public bool IsReadyToExit => _step >= AkkaLeaves;

    /// <summary>Whether all proxies were asked to hold their messages while this node was still Up.</summary>
    public bool HasHeldProxies => _hasHeldProxies;

    /// <summary>Whether the replicator must outlive the membership.</summary>
    public bool Lingers => _lingers;

    private bool Rests => _step is AkkaStopsRegions or AkkaLeaves or AkkaExits or AkkaEndsCluster or AkkaTerminates;

    // Since the step began, or last made progress.
    private long Waited => _now - _progressAt;

    // Without a successor, actors would finish requests whose next step has no recipient.
    private bool MayFinishWork => budget.WorkTime(_now) > 0 && node.AnyActorHasSuccessor;

    // The leader moves no member while one is unreachable, so nothing is about to be handed over then.
    private bool IsUpAndFree => member.IsUp && !member.IsStuck;

    private bool ExitsInOrder => member is { MayWait: true, AreAllReachable: true } && node.AnyMemberStays;

    /// <summary>Whether Akka alone would have stopped a region by now, and others may be waiting for that, or no wait helps.</summary>
    /// <param name="ignoredFor">For how long its coordinator has known of the leave, and moved none of its remaining shards.</param>
    /// <param name="now">The current time.</param>
    public bool IsOverdue(long ignoredFor, long now)
    {
        var isIgnored = !waitsLong && ignoredFor >= MovePatience;
        return now >= Volatile.Read(ref _regionsEndAt) && (isIgnored || !member.MayWait);
    }

    /// <summary>A phase begins. If Akka has given up the last one, its remaining steps are left out.</summary>
    /// <param name="first">Its first step.</param>
    /// <param name="limit">How long it may take.</param>
    /// <param name="now">The current time.</param>
    public void Begin(LeaveStep first, long limit, long now)
    {
        budget.Begin(now);
        _now = now;
        _phaseAt = now;
        _phaseLimit = limit;
        Enter(first);
    }

    /// <summary>Takes all steps that are due. Returns whether the phase is over.</summary>
    public bool Poll(long now)
    {
        _now = now;
        while (!Rests)
        {
            if (MayWait() && !Advance())
                return false;
            End();
            var next = _step + 1;
            while (!Applies(next))
                next++;
            Enter(next);
        }
        return true;
    }

    private bool Applies(LeaveStep step) => step switch
    {
        WorkOffEntities => waitsLong,
        WorkOffLast => waitsLong && !node.AllActorsHaveSuccessors,
        DrainLast => !node.AllActorsHaveSuccessors,
        AwaitYounger or FinishMoves => node.HandsOver,
        WorkOffSingletons => waitsLong && node.HandsOver,
        Announce => IsUpAndFree && node.HandsOver,
        AwaitSeen => node.SharesReplicator,
        Pad when waitsLong => member.HasHurried || node.OthersLeave,
        Pad => node.ProxiesAwaitExit,
        _ => true,
    };

    private void Enter(LeaveStep step)
    {
        _step = step;
        _progressAt = _now;
        switch (step)
        {
            case AskWhoStays:
                if (member.Times.Regions > 0)
                    Volatile.Write(ref _regionsEndAt, _now + member.Times.Regions);
                if (member.LeavesInOrder)
                    node.Begin();
                else
                    _step = AkkaStopsRegions;
                break;
            case WorkOffEntities:
                _workOff = new(new(_families, () => node.Entities), budget);
                break;
            case MoveShards:
                node.MoveShards();
                break;
            case WorkOffLast:
                _workOff = new(new(_families, LastActors), budget);
                break;
            case DrainLast:
                _drain = new(_now, DrainTime);
                break;
            case AkkaStopsRegions:
                node.MoveLastShards();
                break;
            case WorkOffSingletons:
                _workOff = new(new(_families, () => node.Singletons), budget);
                break;
            case Announce:
                _isHost = true;
                _hasHeldProxies = waitsLong;
                _drain = new(_now, HandOffLimits.SingletonClose);
                node.Announce(holdsProxies: waitsLong);
                break;
            case AwaitSeen:
                _gossipAt = _now;
                break;
            case AkkaTerminates:
                node.FinishRelays();
                break;
        }
    }

    /// <summary>What ends a step, whatever it waits for.</summary>
    private bool MayWait()
    {
        if (!budget.AllowsAnyWait(_now) || _now - _phaseAt >= _phaseLimit)
            return false;
        return _step switch
        {
            AskWhoStays or AwaitSingletons or MoveShards => member.MayWait && budget.AllowsFences(_now),
            < AkkaLeaves => IsUpAndFree && budget.AllowsFences(_now),
            < AkkaExits => ExitsInOrder,

            // The margin runs from the removal, so actors that haven't stopped must end at once.
            _ => !node.HostsActors,
        };
    }

    /// <summary>Does the work of the current step. Returns whether it is over.</summary>
    private bool Advance()
    {
        if (!IsReadyToExit)
            node.AskWhoStays();
        return _step switch
        {
            AskWhoStays => !node.AwaitsRoles || Waited >= HandOffLimits.QuestionInterval,
            WorkOffEntities => AreEntitiesWorkedOff(),
            AwaitSingletons => AreShardsLate() || !NeedsMovingSingleton(),
            MoveShards => AreShardsLate() || node.HasMovedShards,
            WorkOffLast or WorkOffSingletons => !MayFinishWork || _workOff!.IsOver(member.Times.Singletons, budget.WorkTime(_now), _now),
            DrainLast => IsDrained(LastActors()),
            AwaitOlder => !node.IsSingletonOnItsWay || Waited >= MovePatience,
            AwaitYounger => HaveYoungerExited(),
            FinishMoves => !node.IsCoordinatorBusy || Waited >= MovePatience,
            Announce => !node.HandsOver || IsAnnounced(),
            BecomeExiting => HasBecomeExiting(),
            AwaitSeen => IsExitSeen(),
            AwaitProxies => !node.IsProxyHolding,
            Pad => _now - _phaseAt >= member.Times.Exit || !budget.AllowsFences(_now),
            Linger => !_lingers || Waited >= member.Times.Removal,
            SettleRelays => node.AreRelaysSettled,
            _ => true,
        };
    }

    private void End()
    {
        switch (_step)
        {
            case WorkOffEntities:
                Unfinished = _workOff!.Unfinished(_now);
                break;
            case Announce when waitsLong && IsUpAndFree:
                if (LacksAnswer())
                    node.OnUnconfirmed(Waited);
                break;
            case AwaitSeen:
                _lingers = node.RemembersEntities && ExitsInOrder;
                break;
            case Linger:
                _lingers = false;
                break;
        }
    }

    private IEnumerable<TActor> LastActors() => node.LastEntities.Concat(node.Singletons);

    private bool NeedsMovingSingleton() => node.IsProxyHolding && member.IsUp && MayFinishWork;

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
        if (TimeBeforeSingletons() <= 0)
            return true;
        if (!member.IsUp && _now - _phaseAt >= ShortLimit)
            return true;

        // Each region must agree to a move, so all members must be reachable.
        return Waited >= (member.AreAllReachable ? MovePatience : ShortLimit);
    }

    private bool HaveYoungerExited()
    {
        NoteProgress(node.LeaversAhead);

        // Where one other member leaves, more may have begun since their last answers.
        var mayBeOutdated = node.OthersLeave && Waited <= HandOffLimits.QuestionInterval;
        if (_left == 0 && !mayBeOutdated)
            return true;
        Hurry();
        return Waited >= MovePatience || TimeBeforeSingletons() <= 0;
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
        var waits = LacksAnswer() || node.IsSingletonOnItsWay;
        return !waits || Waited >= AnswerLimit;
    }

    private bool LacksAnswer()
    {
        var waitsInMailbox = node.ProxiesAwaitExit && node.IsSingletonBehind;
        return !node.IsAnnounced && !waitsInMailbox;
    }

    /// <summary>Gossip keeps Akka's pace, because other actors use that time. A host only hurries it if somebody pays for the wait.</summary>
    private bool HasBecomeExiting()
    {
        if (member.IsExiting)
            return true;
        if (!_isHost)
            return false;
        node.AskWhoStays();
        var isAwaited = node.ProxiesAwaitExit || node.OthersLeave;

        // After the timeout of this phase, the singletons would stop without a hand-over.
        if (isAwaited || Waited >= _phaseLimit / 2)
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

    private void NoteProgress(int left)
    {
        if (left != _left)
            _progressAt = _now;
        _left = left;
    }

    private void Hurry()
    {
        if (_now < _gossipAt)
            return;

        // A cluster that needs long is large or busy.
        _gossipAt = _now + Math.Min(GossipInterval + ((_now - _phaseAt) / 4), HandOffLimits.QuestionInterval);
        node.Gossip();
    }
}
