using static ActorUdp.Protocol.LeaveStep;

namespace ActorUdp.Protocol;

/// <summary>
/// Decides what a leaving node waits for. It takes the <see cref="LeaveStep"/>s in their order, and <see cref="RuleOf"/> says
/// what ends each of them. A phase of Akka's shutdown calls <see cref="Begin"/>, and then <see cref="Poll"/> until that returns
/// true. Pure. One thread at a time may call these two, and any thread the others. Nanoseconds.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="member">Its membership.</param>
/// <param name="budget">Its time.</param>
/// <param name="watch">Begins to look at actors.</param>
/// <param name="waitsLong">Whether it waits for backlogs. Otherwise, actors get <see cref="HandOffLimits.Brief"/>.</param>
internal sealed partial class Leave<TActor>(
    ILeavingNode<TActor> node, IOwnMember member, LeaveBudget budget, Func<ActorTrees<TActor>> watch, bool waitsLong)
    where TActor : notnull
{
    private const long GossipInterval = MonotonicNanos.PerSecond / 10;

    private readonly ActorTrees<TActor> _trees = watch();

    // It has its own watch, so that its looks make no singleton count as stuck sooner.
    private readonly BacklogPace<TActor> _singletonPace = new(watch());

    private volatile LeaveStep _step;
    private volatile bool _keepsReplicator;
    private volatile bool _hasHeldProxies;
    private long _regionsEndAt = long.MaxValue;
    private long _now;
    private long _phaseAt;
    private long _phaseLimit;
    private long _gossipAt = long.MinValue;
    private long _owedAt = long.MinValue / 2;
    private bool _isHome;

    // These belong to the current step.
    private Rule? _rule;
    private long _progressAt;
    private int _left;
    private BacklogWait<TActor>? _backlogWait;
    private ActorTreeDrain? _drain;

    public LeaveStep Step => _step;

    public LeaveBudget Budget => budget;

    public bool WaitsLong => waitsLong;

    /// <summary>How long an entity gets after its shard has closed, also in a rebalance.</summary>
    public long DrainTime => waitsLong ? HandOffLimits.Close : HandOffLimits.Brief;

    /// <summary>Knows which actors have been stuck since the shutdown began; null before that.</summary>
    public ActorTrees<TActor>? ActorTrees => _step == NotBegun ? null : _trees;

    /// <summary>The entities that haven't processed their backlog before the shards closed.</summary>
    public IReadOnlySet<TActor> Unfinished { get; private set; } = new HashSet<TActor>();

    /// <summary>Whether this node no longer waits for any other one before it becomes Leaving.</summary>
    public bool IsReadyToExit => _step >= AkkaLeaves;

    /// <summary>Whether all proxies were asked to hold their messages while this node was still Up.</summary>
    public bool HasHeldProxies => _hasHeldProxies;

    /// <summary>Whether the replicator must outlive the membership.</summary>
    public bool KeepsReplicator => _keepsReplicator;

    // Since the step began, or last made progress.
    private long Waited => _now - _progressAt;

    /// <summary>
    /// Whether Akka alone would have stopped a region by now, and others may be waiting for that, or no wait helps.
    /// </summary>
    /// <param name="ignoredFor">For how long none of its shards has moved, although no coordinator is being handed over.</param>
    /// <param name="now">The current time.</param>
    public bool IsOverdue(long ignoredFor, long now)
    {
        var isIgnored = !waitsLong && ignoredFor >= MoveTimeout;
        return now >= Volatile.Read(ref _regionsEndAt) && (isIgnored || !member.MayWait);
    }

    /// <summary>A phase begins. If Akka has given up the last one, its remaining steps are left out.</summary>
    /// <param name="first">Its first step.</param>
    /// <param name="limit">How long it may take.</param>
    /// <param name="now">The current time.</param>
    public void Begin(LeaveStep first, long limit, long now)
    {
        budget.Begin(now);
        if (first < AkkaExits)
            budget.OnHandOff(now);
        _now = now;
        _phaseAt = now;
        _phaseLimit = limit;
        Enter(first);
    }

    /// <summary>Takes all steps that are due. Returns whether the phase is over.</summary>
    public bool Poll(long now)
    {
        _now = now;
        while (_rule is { } rule)
        {
            if (Waits(rule))
                return false;
            rule.End?.Invoke();
            var next = _step + 1;
            while (RuleOf(next)?.Applies == false)
                next++;
            Enter(next);
        }
        return true;
    }

    private void Enter(LeaveStep step)
    {
        _step = step;
        _rule = RuleOf(step);
        _progressAt = _now;
        _rule?.Begin?.Invoke();
    }

    private bool Waits(Rule rule)
    {
        if (!budget.AllowsAnyWait(_now) || _now - _phaseAt >= _phaseLimit || !rule.While())
            return false;
        if (!IsReadyToExit)
            node.AskWhoStays();
        if (rule.Until() || Waited >= rule.Limit)
            return false;

        // With Akka alone, the singletons wouldn't get this time, in which they may begin more jobs than they can finish.
        if (!IsReadyToExit && !waitsLong)
            node.LimitIntake(node.Singletons, until: _now + member.Times.Exit + HandOffLimits.Brief);
        return true;
    }

    private void NoteProgress(int left)
    {
        if (left != _left)
            _progressAt = _now;
        _left = left;
    }

    private void SpeedUpGossip()
    {
        if (_now < _gossipAt)
            return;

        // A cluster that needs long is large or busy.
        _gossipAt = _now + Math.Min(GossipInterval + ((_now - _phaseAt) / 4), HandOffLimits.QuestionInterval);
        node.Gossip();
    }

    /// <summary>One step of the leave.</summary>
    private sealed class Rule
    {
        /// <summary>Whether the step is needed now. Otherwise, it is left out.</summary>
        public bool Applies { get; init; } = true;

        public Action? Begin { get; init; }

        /// <summary>Whether waiting is safe, and can help.</summary>
        public required Func<bool> While { get; init; }

        /// <summary>Whether the event has happened that the step waits for.</summary>
        public required Func<bool> Until { get; init; }

        /// <summary>The longest time without progress. The grace period and the phase always limit a step.</summary>
        public long Limit { get; init; } = long.MaxValue;

        public Action? End { get; init; }
    }
}
