using System.Collections.Immutable;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// The feature <c>lossless-hand-off</c> in one actor system. It gives the actors of Akka's sharding and singletons their filters,
/// and reports possible losses. Thread-safe.
/// </summary>
internal sealed class HandOffContext
{
    private ImmutableList<MailboxFilter> _filters = [];

    public HandOffContext(LocalNode local, RemotePeers peers, ITraces? traces)
    {
        (Local, Peers, Traces) = (local, peers, traces);
        (Membership, Departure, Budget, Leftovers) = (new(local), new(this), new(this), new(this));
        local.System.ActorPipelineResolver.Register(Leftovers);
    }

    public LocalNode Local { get; }

    public RemotePeers Peers { get; }

    public ITraces? Traces { get; }

    /// <summary>Lets another feature change the queue from which a filter takes its messages. Optional.</summary>
    public Func<MailboxType, FilteredActor, Props, MailboxType>? BeforeFilter { get; init; }

    /// <summary>Whether fast failover is about to remove a member that has crashed.</summary>
    public required Func<MonotonicNanos, bool> IsRemovalNear { get; init; }

    public Membership Membership { get; }

    public Departure Departure { get; }

    public WaitBudget Budget { get; }

    public Leftovers Leftovers { get; }

    public LocalSingletons Singletons { get; } = new();

    public TimeProvider Time => Local.Clock.Provider;

    public MonotonicNanos Now => Local.Clock.Now;

    public bool IsDraining => Filters<RegionFilter>().Any(region => region.Unmoved.Any(shard => shard.IsDraining));

    public bool IsProxyHolding => Filters<ProxyFilter>().Any(proxy => proxy.IsHolding);

    /// <summary>Whether a shard or a singleton exists on this node.</summary>
    public bool HostsActors => Singletons.Running.Any() || Filters<RegionFilter>().Any(region => region.ShardActors.Any());

    /// <summary>The filters of running actors, except those of shards.</summary>
    public IEnumerable<T> Filters<T>() => Volatile.Read(ref _filters).OfType<T>();

    /// <summary>Creates an actor with a filter, as Akka's provider would without one. Null: it isn't such an actor.</summary>
    public IInternalActorRef? TryCreate(ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path)
    {
        var kind = props.Type == typeof(NodeFilter.Actor) ? FilteredActor.Node : HandOffInternals.ActorOf(props, path);
        if (kind == FilteredActor.None)
            return null;
        if (kind != FilteredActor.Node)
            Departure.Prepare();
        if (kind == FilteredActor.Manager)
            Singletons.Add(supervisor, path.Name, HandOffInternals.RoleOf(props));
        if (kind == FilteredActor.Manager || (kind == FilteredActor.Proxy && IsDeployed(system, props, path)))
            return null;
        if (HandOffInternals.RemembersWithReplicators(props))
            Departure.Replicators.OnRemembersEntities();
        var dispatcher = system.Dispatchers.Lookup(props.Dispatcher);
        var relay = kind is FilteredActor.Region or FilteredActor.Proxy ? new Relay(this, props, path, kind) : null;

        // Inside the queue for traces, which calls the actor itself.
        var mailbox = system.Mailboxes.GetMailboxType(props, dispatcher.Configurator.Config);
        mailbox = Traces?.Inside(mailbox, WithFilter) ?? WithFilter(mailbox);
        var created = relay is null
            ? new LocalActorRef(system, props, dispatcher, mailbox, supervisor, path)
            : relay.Actor = new RelayingRef(relay, system, props, dispatcher, mailbox, supervisor, path);
        if (kind != FilteredActor.Shard)
            ImmutableInterlocked.Update(ref _filters, filters => filters.Add(MailboxFilter.Of(created)!));
        return created;

        MailboxType WithFilter(MailboxType inner) => new FilteredQueue.Type(BeforeFilter?.Invoke(inner, kind, props) ?? inner, actor => kind switch
        {
            FilteredActor.Region => new RegionFilter(this, actor, relay!),
            FilteredActor.Proxy => new ProxyFilter(this, actor, relay!),
            FilteredActor.Shard => new ShardFilter(this, actor),
            FilteredActor.Replicator => new ReplicatorExit.Filter(this, actor, Departure.Replicators),
            FilteredActor.Guardian => new GuardianFilter(this, actor),
            FilteredActor.Node => new NodeFilter(this, actor),
            _ => new CoordinatorFilter(this, actor),
        });
    }

    public void OnEnded(MailboxFilter filter) => ImmutableInterlocked.Update(ref _filters, filters => filters.Remove(filter));

    /// <param name="wait">The wait that should have prevented a problem.</param>
    /// <param name="actor">The path of the region, or of the singleton's manager.</param>
    /// <param name="shard">The shard; null if the wait concerns none.</param>
    /// <param name="problem">What has happened.</param>
    /// <param name="waited">In nanoseconds; null if the time doesn't matter.</param>
    public void Report(HandOffWait wait, ActorPath actor, string? shard, string problem, long? waited = null)
    {
        var type = Uri.UnescapeDataString(actor.Name);
        problem += waited is null ? "" : FormattableString.Invariant($" within {waited / 1e9:0.#} s");
        Local.Log.Warning(
            "{ShardType}: {Problem}.{Budget} The hand-off continues, and messages may be lost "
                + "(docs/troubleshooting.md#a-deployment-loses-messages).",
            type, problem, Budget.Remark);
        TransportMetrics.CountHandOffTimeout(Local.Metered, wait, type, shard);
    }

    // Only Akka's provider applies routers and akka.actor.deployment.
    private static bool IsDeployed(ActorSystemImpl system, Props props, ActorPath path) =>
        props.RouterConfig is not Akka.Routing.NoRouter || system.Provider.Deployer.Lookup(path) is not null;

    /// <summary>Lets <c>ClusterSharding.ShardRegion</c> still return a stopped region whose messages are relayed.</summary>
    private sealed class GuardianFilter(HandOffContext context, IActorRef guardian) : MailboxFilter(context, guardian)
    {
        protected override bool Passes(in Envelope envelope) =>
            envelope.Message is not Terminated { ActorRef: RelayingRef { Relay.IsOn: true } };
    }
}
