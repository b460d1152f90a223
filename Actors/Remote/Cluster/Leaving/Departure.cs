using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote;

/// <summary>
/// The steps that an orderly leave adds to Akka's coordinated shutdown. They have phases of their own, so they take nothing from
/// the time that Akka gives actors to stop. Thread-safe.
/// </summary>
internal sealed class Departure(HandOffContext context)
{
    private const string Shards = "actor-udp-shards", Singletons = "actor-udp-singletons", Relays = "actor-udp-relays";
    private const long Second = MonotonicNanos.PerSecond;
    private const long PredecessorLimit = 6 * Second, MovesLimit = 6 * Second, ExitLimit = 8 * Second, RelayLimit = 2 * Second;
    private const long GossipInterval = Second / 10, GossipLimit = 3 * Second;

    // The proxies must still hold their messages when this node becomes Leaving.
    private const long SingletonLimit = ProxyHold.StepLimit - Second;

    private readonly ConcurrentQueue<Relay> _relays = [];
    private int _isPrepared;
    private long _deadline = long.MaxValue;
    private volatile bool _hasBegun, _hasMovedShards, _hasStoppedRegions, _isReadyToExit;

    public Neighbours Neighbours { get; } = new(context);

    public bool HasStoppedRegions => _hasStoppedRegions;

    /// <summary>Whether this node no longer waits for any other one before it becomes Leaving.</summary>
    public bool IsReadyToExit => _isReadyToExit;

    /// <summary>
    /// Whether a shard may wait for its entities. If the whole cluster stops, they would finish requests whose next step has no
    /// recipient.
    /// </summary>
    public bool MayDrain => Members.MayWait && !_hasMovedShards && (!_hasBegun || Neighbours.AnyStays());

    /// <summary>Whether Akka alone would have stopped the regions by now, and others may be waiting for that.</summary>
    public bool IsOverdue => context.Now.Value >= Volatile.Read(ref _deadline) && !Members.MayWait;

    /// <summary>For how many nanoseconds Akka lets a region hand its shards off.</summary>
    public long RegionTime =>
        MonotonicNanos.ToNanos(Shutdown.Timeout(CoordinatedShutdown.PhaseClusterShardingShutdownRegion)) - Second;

    private CoordinatedShutdown Shutdown => CoordinatedShutdown.Get(context.Remoting.System);

    private Membership Members => context.Membership;

    private IEnumerable<Member> LeavingHosts => context.Gates<NodeGate>().SelectMany(node => node.Hosts);

    /// <summary>This node uses sharding or singletons.</summary>
    public void Prepare()
    {
        if (Interlocked.Exchange(ref _isPrepared, 1) == 1)
            return;
        ShutdownInternals.AddPhase(Shutdown, Shards, CoordinatedShutdown.PhaseClusterShardingShutdownRegion, ShardsLeave.Limit);
        ShutdownInternals.AddPhase(
            Shutdown, Singletons, CoordinatedShutdown.PhaseClusterLeave, PredecessorLimit + MovesLimit + SingletonLimit);
        ShutdownInternals.AddPhase(Shutdown, Relays, CoordinatedShutdown.PhaseActorSystemTerminate, RelayLimit);
        AddTask(Shards, MoveShardsAsync);
        AddTask(Singletons, DrainSingletonsAsync);
        AddTask(CoordinatedShutdown.PhaseClusterExiting, ExitAsync);
        AddTask(Relays, SettleRelaysAsync);
    }

    /// <param name="phase">The phase of the shutdown.</param>
    /// <param name="task">Gets the nanoseconds that it may take without a timeout of that phase.</param>
    public void AddTask(string phase, Func<long, Task> task) => Shutdown.AddTask(phase, "actor-udp-hand-off", async () =>
    {
        await task(MonotonicNanos.ToNanos(Shutdown.Timeout(phase)) / 5 * 4).ConfigureAwait(false);
        return Done.Instance;
    });

    /// <summary>Lets a relay take over when its actor stops.</summary>
    public void Arm(Relay relay)
    {
        if (relay.IsArmed)
            return;
        relay.Arm();
        _relays.Enqueue(relay);
    }

    /// <summary>Moves the shards away while all regions still run, until each entity has got its stop message.</summary>
    private async Task MoveShardsAsync(long _)
    {
        var leave = new ShardsLeave(context.Now);
        Volatile.Write(ref _deadline, RegionTime > 0 ? context.Now.Value + RegionTime : long.MaxValue);
        var regions = context.Gates<RegionGate>().ToList();
        if (!Members.Cluster.IsTerminated && (Members.IsUp || Members.HasLeft))
        {
            regions.ForEach(region => Arm(region.Relay));
            context.Gates<ProxyGate>().ToList().ForEach(proxy => Arm(proxy.Relay));

            // Shards without a next node finish their backlog together, while they can still send to each other.
            var last = regions.Where(region => !Members.Others(region.Relay.Role).Any());
            var drain = new ActorDrain<IActorRef>(ActorInternals.ChildrenOf, ActorInternals.LoadOf, context.Now);
            await UntilAsync(() => IsLate() || drain.Poll(
                last.SelectMany(region => region.ShardActors).SelectMany(ActorInternals.ChildrenOf), kept: 0, context.Now));

            // An entity may need the singleton to finish.
            _hasBegun = true;
            await UntilAsync(() => IsLate() || !context.IsProxyHolding || !Members.IsUp || !Neighbours.AnyStays());
            leave.OnProgress(context.Now);
            regions.ForEach(region => region.MoveShards());
            await UntilAsync(() => IsLate() || !Neighbours.AnyStays() || regions.TrueForAll(region => region.HasMovedShards));
        }
        _hasMovedShards = true;

        bool IsLate() =>
            leave.IsLate(new(context.Drained, context.IsDraining, Members.IsUp, Members.AreAllReachable), context.Now);
    }

    /// <summary>
    /// Lets the singletons finish their messages. This node is still Up, so no other manager is about to start them.
    /// </summary>
    private async Task DrainSingletonsAsync(long _)
    {
        _hasStoppedRegions = true;
        var singletons = context.Singletons;
        var moving = singletons.Managers.Where(manager => Neighbours.AnyStays(manager.Role));

        // A singleton moves to the next oldest node. If that one leaves meanwhile, Akka waits for the margin.
        await WhileUpAsync(
            () => !moving.Any(manager => manager.Singleton is null && IsOnItsWay(manager.Role)), PredecessorLimit);
        moving = moving.Where(manager => manager.Singleton is not null);
        await WhileUpAsync(() => !moving.Any() || !context.Gates<CoordinatorGate>().Any(gate => gate.IsBusy), MovesLimit);
        if (moving.Any() && Members is { IsUp: true, IsStuck: false })
            await HoldProxiesAsync(moving).ConfigureAwait(false);
        _isReadyToExit = true;
    }

    /// <summary>Asks all proxies to hold their messages, and waits until the singletons have finished the earlier ones.</summary>
    private async Task HoldProxiesAsync(IEnumerable<LocalSingletons.Manager> moving)
    {
        var start = context.Now.Value;
        var holds = Members.Cluster.State.Members.Where(member => member.Status != MemberStatus.Down)
            .Select(member => (member.Address, Answer: Neighbours.Ask(member.Address, NodeGate.Hold))).ToArray();
        var silent = holds.Where(hold => !hold.Answer.IsCompleted && Members.Find(hold.Address) is not null);
        var own = moving.Where(manager => !manager.IsOfCoordinator).Select(manager => manager.Singleton).OfType<IActorRef>();
        var awaits = new LongAwaits<IActorRef>(ActorInternals.LoadOf);
        var isFenced = await WhileUpAsync(() => !silent.Any() || !moving.Any() || IsBlocked(), SingletonLimit);

        // As one family, because they may give each other work.
        var all = ActorRefs.Nobody;
        var drain = new ActorDrain<IActorRef>(
            actor => actor == all ? own : ActorInternals.ChildrenOf(actor), ActorInternals.LoadOf, context.Now);
        await WhileUpAsync(
            () => IsBlocked() || drain.Poll([all], kept: 0, context.Now), start + SingletonLimit - context.Now.Value);
        foreach (var singleton in own)
        {
            if (drain.Busy.Count > 0 && ActorInternals.HasWorkOutsideMailbox(singleton))
                Report(HandOffWait.Drain, singleton, "hasn't finished its messages");
            else if (!isFenced)
                Report(HandOffWait.Fence, singleton, $"{silent.FirstOrDefault().Address} hasn't confirmed its last messages");
        }

        // The answer may depend on a message that a proxy holds. A stop message waits for the handler and the mailbox anyway.
        bool IsBlocked() => awaits.Any(own, context.Now) && !own.Any(ActorInternals.HasWorkOutsideMailbox);

        void Report(HandOffWait wait, IActorRef singleton, string problem) =>
            context.OnTimeout(
                wait, singleton.Path.Parent, null, $"The singleton must move, but {problem}", context.Now.Value - start);
    }

    /// <summary>Whether an older node is handing over the singletons of a role, or this node is about to start them.</summary>
    private bool IsOnItsWay(string? role)
    {
        var older = Members.Cluster.State.Members.Where(member => member.IsOlderThan(Members.Cluster.SelfMember)
            && (string.IsNullOrEmpty(role) || member.HasRole(role))).ToList();
        return older.Exists(LeavingHosts.Contains)
            || (older.Count > 0 && older.TrueForAll(member => member.Status is MemberStatus.Leaving or MemberStatus.Exiting));
    }

    /// <summary>Spreads the news while proxies wait for it, and lets this node's proxies find the next singleton.</summary>
    private async Task ExitAsync(long limit)
    {
        var start = context.Now.Value;
        var gossipAt = start;
        await context.UntilAsync(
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
                return isExiting && !context.IsProxyHolding;
            },
            Math.Min(limit, ExitLimit)).ConfigureAwait(false);
    }

    private async Task SettleRelaysAsync(long _)
    {
        // This node may be removed by now, so actors that haven't stopped must end at once.
        await context.UntilAsync(() => context.HostsActors || _relays.All(relay => relay.IsSettled), RelayLimit)
            .ConfigureAwait(false);
        _relays.ToList().ForEach(relay => relay.Finish());
    }

    // The leader moves no member while one is unreachable, so nothing is about to be handed over then.
    private ConfiguredTaskAwaitable<bool> WhileUpAsync(Func<bool> isOver, long limit) =>
        UntilAsync(() => !Members.IsUp || Members.IsStuck || isOver(), limit);

    private ConfiguredTaskAwaitable<bool> UntilAsync(Func<bool> isOver, long limit = ShardsLeave.Limit) =>
        context.UntilAsync(
            () =>
            {
                if (!Members.MayWait)
                    return true;
                Neighbours.Refresh();
                return isOver();
            },
            limit).ConfigureAwait(false);
}
