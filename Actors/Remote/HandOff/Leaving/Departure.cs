using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// The steps that an orderly leave adds to Akka's coordinated shutdown. They have phases of their own, so they take nothing from
/// the time that Akka gives actors to stop. Thread-safe.
/// </summary>
internal sealed class Departure(HandOffContext context)
{
    private const string Shards = "actor-udp-shards", Singletons = "actor-udp-singletons", Relays = "actor-udp-relays";
    private const long Second = MonotonicNanos.PerSecond;
    private const long RelayLimit = 2 * Second, GossipInterval = Second / 10, GossipLimit = 3 * Second;

    // Long enough for a coordinator or a singleton to move. An exiting node is removed as soon as it is unreachable, which by
    // default takes longer than the short limit.
    private const long MovePatience = 6 * Second, ShortLimit = 3 * Second, HoldLimit = 5 * Second;

    private readonly ConcurrentQueue<Relay> _relays = [];

    // Only for the phase of the shards. It has its own watch, so that its looks make no singleton count as stuck sooner.
    private readonly BacklogPace<IActorRef> _singletonPace = new(ActorInternals.Watch());

    private int _isPrepared;
    private long _deadline = long.MaxValue;

    // The roles of the regions that had shards when the shutdown began. Null: it hasn't begun.
    private volatile string?[]? _regionRoles;
    private volatile bool _hasMovedShards, _hasStoppedRegions, _isReadyToExit;

    public Neighbours Neighbours { get; } = new(context);

    public ReplicatorExit Replicators { get; } = new(context);

    public bool HasStoppedRegions => _hasStoppedRegions;

    /// <summary>Whether this node no longer waits for any other one before it becomes Leaving.</summary>
    public bool IsReadyToExit => _isReadyToExit;

    /// <summary>Knows which actors have been stuck since the shutdown began; null before that.</summary>
    public Families<IActorRef>? Families { get; private set; }

    /// <summary>The entities that haven't worked off their backlog before the shards closed.</summary>
    public IReadOnlySet<IActorRef> Unfinished { get; private set; } = new HashSet<IActorRef>();

    /// <summary>Whether Akka alone would have stopped the regions by now, and others may be waiting for that.</summary>
    public bool IsOverdue => context.Now.Value >= Volatile.Read(ref _deadline) && !Members.MayWait;

    /// <summary>For how many nanoseconds Akka lets a region hand its shards off.</summary>
    public long RegionTime =>
        MonotonicNanos.ToNanos(Shutdown.Timeout(CoordinatedShutdown.PhaseClusterShardingShutdownRegion)) - Second;

    // For how long Akka lets singletons stop.
    private long ExitTime => MonotonicNanos.ToNanos(Shutdown.Timeout(CoordinatedShutdown.PhaseClusterExiting)) - Second;

    private CoordinatedShutdown Shutdown => CoordinatedShutdown.Get(context.Local.System);

    private Membership Members => context.Membership;

    private WaitBudget Budget => context.Budget;

    private IEnumerable<string?> Roles => (_regionRoles ?? []).Union(context.Singletons.Own.Select(manager => manager.Role));

    // Without a successor, actors would finish requests whose next step has no recipient.
    private bool MayFinishWork => Budget.AllowsWork && Roles.Any(Neighbours.AnyStays);

    private IEnumerable<IActorRef> OwnSingletons => context.Singletons.Own.Select(one => one.Singleton).OfType<IActorRef>();

    private IEnumerable<Member> LeavingHosts => context.Filters<NodeFilter>().SelectMany(node => node.Hosts);

    /// <summary>Whether a shard with a role may still wait for its entities.</summary>
    public bool MayDrain(string? role) => Members.MayWait && (_regionRoles is null || (!_hasMovedShards && Neighbours.AnyStays(role)));

    /// <summary>This node uses sharding or singletons.</summary>
    public void Prepare()
    {
        if (Interlocked.Exchange(ref _isPrepared, 1) == 1)
            return;
        ShutdownInternals.AddPhase(Shutdown, Shards, CoordinatedShutdown.PhaseClusterShardingShutdownRegion, Budget.Total);
        ShutdownInternals.AddPhase(Shutdown, Singletons, CoordinatedShutdown.PhaseClusterLeave, Budget.Total);
        ShutdownInternals.AddPhase(Shutdown, Relays, CoordinatedShutdown.PhaseActorSystemTerminate, RelayLimit);
        AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, _ =>
        {
            Budget.Begin();
            return Task.CompletedTask;
        });
        AddTask(Shards, MoveShardsAsync);
        AddTask(Singletons, DrainSingletonsAsync);
        AddTask(CoordinatedShutdown.PhaseClusterExiting, ExitAsync);
        AddTask(CoordinatedShutdown.PhaseClusterExiting, Replicators.WaitUntilSeenAsync);
        AddTask(CoordinatedShutdown.PhaseClusterShutdown, Replicators.LingerAsync);
        AddTask(Relays, SettleRelaysAsync);
    }

    /// <summary>Lets a relay take over when its actor stops.</summary>
    public void Arm(Relay relay)
    {
        if (relay.TryArm())
            _relays.Enqueue(relay);
    }

    // The task gets the nanoseconds that it may take without a timeout of its phase.
    private void AddTask(string phase, Func<long, Task> task) => Shutdown.AddTask(phase, "actor-udp-hand-off", async () =>
    {
        await task(MonotonicNanos.ToNanos(Shutdown.Timeout(phase)) / 5 * 4).ConfigureAwait(false);
        return Done.Instance;
    });

    /// <summary>Moves the shards away while all regions still run, until each entity has got its stop message.</summary>
    private async Task MoveShardsAsync(long _)
    {
        var (start, progressAt, unmoved) = (context.Now.Value, context.Now.Value, 0);
        var families = Families = ActorInternals.Watch();
        Volatile.Write(ref _deadline, RegionTime > 0 ? context.Now.Value + RegionTime : long.MaxValue);
        var regions = context.Filters<RegionFilter>().ToList();
        _regionRoles = [.. regions.Where(region => region.ShardActors.Any()).Select(region => region.Relay.Role)];
        if (!Members.Cluster.IsTerminated && (Members.IsUp || Members.HasLeft))
        {
            regions.ForEach(region => Arm(region.Relay));
            context.Filters<ProxyFilter>().ToList().ForEach(proxy => Arm(proxy.Relay));
            await UntilAsync(() => Roles.Count() < 2 || Neighbours.HaveAnswered, Neighbours.Interval);
            await WorkOffEntitiesAsync(regions, families).ConfigureAwait(false);
            progressAt = context.Now.Value;

            // An entity may need the singleton to finish.
            await UntilAsync(() => IsLate() || !context.IsProxyHolding || !Members.IsUp || !MayFinishWork);
            progressAt = context.Now.Value;
            var (moving, last) = (regions.FindAll(HasSuccessor), regions.FindAll(region => !HasSuccessor(region)));
            moving.ForEach(region => region.MoveShards());
            await UntilAsync(() => IsLate() || moving.TrueForAll(region => region.HasMovedShards || !HasSuccessor(region)));

            // Actors without a successor have run so far. They finish together, while they can still send to each other.
            if (!Roles.All(Neighbours.AnyStays))
                await FinishAsync(() => EntitiesOf(last).Concat(OwnSingletons), families).ConfigureAwait(false);
            last.ForEach(region => region.MoveShards());
        }
        _hasMovedShards = true;

        bool HasSuccessor(RegionFilter region) => Neighbours.AnyStays(region.Relay.Role);

        // Each region must agree to a move, so all members must be reachable.
        bool IsLate()
        {
            var (now, left) = (context.Now.Value, regions.Sum(region => region.Unmoved.Count()));
            if (left != unmoved || context.IsDraining)
                (progressAt, unmoved) = (now, left);
            return ShardTime() <= 0 || (!Members.IsUp && now - start >= ShortLimit)
                || now - progressAt >= (Members.AreAllReachable ? MovePatience : ShortLimit);
        }
    }

    /// <summary>How long the shards may still get.</summary>
    private long ShardTime() => OwnSingletons.Any()
        ? Budget.WorkTimeBeforeSingletons(_singletonPace.TimeNeeded(OwnSingletons, context.Now.Value))
        : Budget.WorkTime;

    private static IEnumerable<IActorRef> EntitiesOf(IEnumerable<RegionFilter> regions) =>
        regions.SelectMany(region => region.ShardActors).SelectMany(ActorInternals.ChildrenOf);

    /// <summary>The shards still serve, so callers notice nothing.</summary>
    private async Task WorkOffEntitiesAsync(List<RegionFilter> regions, Families<IActorRef> families)
    {
        // A singleton works on while the shards stop. For what it has left then, it needs Akka's wait, too.
        var singletons = new Backlogs<IActorRef>(families, () => OwnSingletons);
        var entities = new Backlogs<IActorRef>(families, () => EntitiesOf(regions));
        await WhileUpAsync(() =>
        {
            _ = singletons.AreWorkedOff(context.Now.Value);
            var singletonTime = OwnSingletons.Any(HasFullMailbox) ? singletons.TimeLeft - HandOffLimits.Close : 0;
            var akkasWait = Math.Max(RegionTime, Math.Min(singletonTime, RegionTime + ExitTime));
            return IsStalled() || IsDone(entities) || !Budget.AllowsBacklog(akkasWait);
        });
        Unfinished = entities.Unfinished(context.Now.Value);
        await WhileUpAsync(() => IsStalled() || !ServesOn(entities, ShardTime()));

        // A rebalance has closed that shard. Its callers wait until the region stops, so they would pay for this time.
        bool IsStalled() => regions.SelectMany(region => region.ShardFilters).Any(shard => shard.IsStalled);

        static bool HasFullMailbox(IActorRef singleton) => ActorInternals.LoadOf(singleton).Queued > 0;
    }

    private async Task WorkOffAsync(Func<IEnumerable<IActorRef>> heads, Families<IActorRef> families)
    {
        var backlogs = new Backlogs<IActorRef>(families, heads);
        await WhileUpAsync(() => IsDone(backlogs) || !Budget.AllowsBacklog(ExitTime));
        await WhileUpAsync(() => !ServesOn(backlogs, Budget.WorkTime));
    }

    private bool IsDone(Backlogs<IActorRef> backlogs) => !MayFinishWork || backlogs.AreWorkedOff(context.Now.Value);

    /// <summary>
    /// Whether to serve on, although backlogs get no more time. The drain would wait as long for a stuck actor, but with all callers.
    /// </summary>
    /// <param name="backlogs">The entities or singletons.</param>
    /// <param name="timeLeft">Their time. At least half of a drain must remain, also for a busy machine.</param>
    private bool ServesOn(Backlogs<IActorRef> backlogs, long timeLeft) =>
        timeLeft > HandOffLimits.Close / 2 && !IsDone(backlogs) && backlogs.AwaitsOnlyStuckActors(context.Now.Value);

    private async Task FinishAsync(Func<IEnumerable<IActorRef>> heads, Families<IActorRef> families)
    {
        await WorkOffAsync(heads, families).ConfigureAwait(false);
        var drain = new FamilyDrain(context.Now.Value);
        await WhileUpAsync(() => !MayFinishWork || drain.IsOver(families.Look(heads(), context.Now.Value), context.Now.Value));
    }

    /// <summary>
    /// Lets the singletons finish their messages. This node is still Up, so no other manager is about to start them.
    /// </summary>
    private async Task DrainSingletonsAsync(long _)
    {
        _hasStoppedRegions = true;
        var moving = context.Singletons.Managers.Where(manager => Neighbours.AnyStays(manager.Role));

        // A singleton moves to the next oldest node. If that one leaves meanwhile, Akka waits for the margin.
        await WhileUpAsync(() => !moving.Any(manager => manager.Singleton is null && IsOnItsWay(manager.Role)), MovePatience);
        moving = moving.Where(manager => manager.Singleton is not null);
        await WhileUpAsync(() => !moving.Any() || !context.Filters<CoordinatorFilter>().Any(filter => filter.IsBusy), MovePatience);
        if (moving.Any())
            await WorkOffAsync(() => OwnSingletons, Families!).ConfigureAwait(false);
        if (moving.Any() && Members is { IsUp: true, IsStuck: false })
            await HoldProxiesAsync(moving).ConfigureAwait(false);
        _isReadyToExit = true;
    }

    /// <summary>Asks all proxies to hold their messages, and waits until the singletons have finished the earlier ones.</summary>
    private async Task HoldProxiesAsync(IEnumerable<LocalSingletons.Manager> moving)
    {
        var workedAt = context.Now.Value;
        var holds = Members.Cluster.State.Members.Where(member => member.Status != MemberStatus.Down)
            .Select(member => (member.Address, Answer: Neighbours.Ask(member.Address, NodeFilter.Hold))).ToArray();
        var silent = holds.Where(hold => !hold.Answer.IsCompleted && Members.Find(hold.Address) is not null);

        var drain = new FamilyDrain(context.Now.Value, HandOffLimits.SingletonClose);
        await WhileUpAsync(() => !moving.Any() || IsOver(context.Now.Value));
        var problem = $"The singleton must move, but {silent.FirstOrDefault().Address} hasn't confirmed its last messages";
        foreach (var manager in context.Singletons.Own.Intersect(moving).Where(_ => IsUnconfirmed()))
            context.Report(HandOffWait.Fence, manager.Actor.Path, shard: null, problem, context.Now.Value - workedAt);

        // The proxies' questions may only wait in the mailbox of a singleton.
        bool IsUnconfirmed() => Members is { IsUp: true, IsStuck: false } && silent.Any()
            && !OwnSingletons.Any(one => ActorInternals.LoadOf(one) is { IsRunning: true, Queued: > 0 });

        bool IsOver(long now)
        {
            // As one family, because they may give each other work.
            var works = !drain.IsOver(Families!.Look(OwnSingletons, now), now) && MayFinishWork;
            workedAt = works ? now : workedAt;
            return !works && (!IsUnconfirmed() || now - workedAt >= HoldLimit);
        }
    }

    /// <summary>Whether an older node is handing over the singletons of a role, or this node is about to start them.</summary>
    private bool IsOnItsWay(string? role)
    {
        var older = Members.Cluster.State.Members.Where(member => member.IsOlderThan(Members.Cluster.SelfMember)
            && (string.IsNullOrEmpty(role) || member.HasRole(role))).ToList();
        return older.Exists(LeavingHosts.Contains)
            || (older.Count > 0 && older.TrueForAll(member => member.Status is MemberStatus.Leaving or MemberStatus.Exiting));
    }

    /// <summary>
    /// Spreads the news while proxies wait for it, and lets this node's proxies find the next singleton. The other actors keep
    /// the time that Akka's slower gossip would have given them.
    /// </summary>
    private async Task ExitAsync(long limit)
    {
        var start = context.Now.Value;
        var gossipAt = start;
        await Budget.UntilAsync(
            () =>
            {
                if (!Members.MayWait || !Members.AreAllReachable || !Neighbours.AnyStays())
                    return true;
                var (now, isExiting) = (context.Now.Value, Members.Cluster.SelfMember.Status == MemberStatus.Exiting);
                if (!isExiting && now >= gossipAt && now - start < GossipLimit && LeavingHosts.Any())
                {
                    gossipAt = now + GossipInterval + ((now - start) / 4);
                    Members.Gossip();
                }
                return isExiting && !context.IsProxyHolding && (now >= Members.UnhurriedExit || !Budget.AllowsFences);
            },
            limit).ConfigureAwait(false);
    }

    private async Task SettleRelaysAsync(long limit)
    {
        // This node may be removed by now, so actors that haven't stopped must end at once.
        await Budget.UntilAsync(() => context.HostsActors || _relays.All(one => one.IsSettled), limit).ConfigureAwait(false);
        _relays.ToList().ForEach(relay => relay.Finish());
    }

    // The leader moves no member while one is unreachable, so nothing is about to be handed over then.
    private ConfiguredTaskAwaitable WhileUpAsync(Func<bool> isOver, long limit = long.MaxValue) =>
        UntilAsync(() => !Members.IsUp || Members.IsStuck || isOver(), limit);

    private ConfiguredTaskAwaitable UntilAsync(Func<bool> isOver, long limit = long.MaxValue) =>
        Budget.UntilAsync(
            () =>
            {
                if (!Members.MayWait || !Budget.AllowsFences)
                    return true;
                Neighbours.Refresh();
                return isOver();
            },
            limit).ConfigureAwait(false);
}
