using System.Collections.Concurrent;
using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// The feature <c>lossless-hand-off</c> in one actor system. It creates the parts, and gives the actors of Akka's sharding and
/// singletons their filters. No part gets this object. Thread-safe.
/// </summary>
internal sealed class LosslessHandOff
{
    private readonly LocalNode _local;
    private readonly RemotePeers _peers;
    private readonly ITraces? _traces;
    private readonly LocalSingletons _singletons = new();
    private readonly ConcurrentQueue<Relay> _armedRelays = [];
    private readonly Filters _filters;
    private readonly Membership _members;
    private readonly Neighbours _neighbours;
    private readonly LossReports _reports;
    private readonly UnfinishedWork _unfinished;
    private readonly LeavingNode _node;
    private readonly Leave<IActorRef> _leave;
    private readonly Departure _departure;

    public LosslessHandOff(LocalNode local, UdpSettings settings, RemotePeers peers, ITraces? traces)
    {
        var budget = new LeaveBudget(MonotonicNanos.ToNanos(settings.GracePeriod), isGuess: !settings.IsGracePeriodSet);
        _local = local;
        _peers = peers;
        _traces = traces;
        _filters = new(local);
        _members = new(local);
        _neighbours = new(local, _members);
        _reports = new(local, budget);
        _unfinished = new(_singletons, _members, _reports);
        _node = new(local, _filters, _singletons, _members, _neighbours, _reports, _armedRelays);
        _leave = new(_node, _members, budget, ActorInternals.Watch, settings.WaitsForBacklogs);
        _departure = new(local, _leave);
        local.System.ActorPipelineResolver.Register(_unfinished);
    }

    /// <summary>Lets another feature change the queue from which a filter takes its messages. Optional.</summary>
    public Func<MailboxType, FilteredActor, Props, MailboxType>? BeforeFilter { get; init; }

    /// <summary>Whether fast failover is about to remove a member that has crashed.</summary>
    public required Func<MonotonicNanos, bool> IsRemovalNear { get; init; }

    /// <inheritdoc cref="Departure.WithinBudget"/>
    public Task WithinBudget(Task work) => _departure.WithinBudget(work);

    /// <summary>Creates an actor with a filter, as Akka's provider would without one. Null: it isn't such an actor.</summary>
    public IInternalActorRef? TryCreate(ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path)
    {
        var kind = props.Type == typeof(NodeFilter.Actor) ? FilteredActor.Node : HandOffInternals.ActorOf(props, path);
        if (kind == FilteredActor.None)
            return null;
        if (kind != FilteredActor.Node)
            _departure.Prepare();
        if (kind == FilteredActor.Manager)
            _singletons.Add(supervisor, path.Name, HandOffInternals.RoleOf(props));

        // A coordinator has no proxies.
        if (kind == FilteredActor.Manager && MailboxFilter.Of(supervisor) is GuardianFilter)
            return null;
        if (kind is FilteredActor.Manager or FilteredActor.Proxy && IsDeployed(system, props, path))
            return null;
        if (HandOffInternals.RemembersWithReplicators(props))
            _node.OnRemembersEntities();
        var dispatcher = system.Dispatchers.Lookup(props.Dispatcher);
        var relay = kind is FilteredActor.Region or FilteredActor.Proxy ? NewRelay(props, path, kind) : null;

        // Inside the queue for traces, which calls the actor itself.
        var mailbox = system.Mailboxes.GetMailboxType(props, dispatcher.Configurator.Config);
        mailbox = _traces?.Inside(mailbox, WithFilter) ?? WithFilter(mailbox);
        var created = relay is null
            ? new LocalActorRef(system, props, dispatcher, mailbox, supervisor, path)
            : relay.Actor = new RelayingRef(relay, system, props, dispatcher, mailbox, supervisor, path);
        if (kind != FilteredActor.Shard)
            _filters.Add(MailboxFilter.Of(created)!);
        return created;

        MailboxType WithFilter(MailboxType inner) =>
            new FilteredQueue.Type(BeforeFilter?.Invoke(inner, kind, props) ?? inner, actor => NewFilter(kind, actor, relay));
    }

    // Only Akka's provider applies routers and akka.actor.deployment.
    private static bool IsDeployed(ActorSystemImpl system, Props props, ActorPath path) =>
        props.RouterConfig is not Akka.Routing.NoRouter || system.Provider.Deployer.Lookup(path) is not null;

    private Relay NewRelay(Props props, ActorPath path, FilteredActor kind) =>
        new(_local, _members, _neighbours, props, path, kind)
        {
            Traces = _traces,
            OnArmed = _armedRelays.Enqueue,
            IsFinishingSingleton = actor => !_leave.IsReadyToExit && _singletons.ManagerOf(actor) is not null,
        };

    private MailboxFilter NewFilter(FilteredActor kind, IActorRef actor, Relay? relay) => kind switch
    {
        FilteredActor.Region => new RegionFilter(_filters, actor, relay!, _leave, _members, _neighbours, _peers, _reports),
        FilteredActor.Shard => new ShardFilter(_filters, actor, _leave, _members, _neighbours, _unfinished, _reports),
        FilteredActor.Proxy => new ProxyFilter(_filters, actor, relay!, _leave, _members, _singletons, _peers, _reports),
        FilteredActor.Manager => new ManagerFilter(_filters, actor, _leave, _members, _neighbours, _reports),
        FilteredActor.Replicator => new ReplicatorFilter(_filters, actor, _leave, _members),
        FilteredActor.Guardian => new GuardianFilter(_filters, actor),
        FilteredActor.Node => new NodeFilter(_filters, actor, _leave, _members, _singletons),
        _ => new CoordinatorFilter(_filters, actor, _leave, _members, IsRemovalNear),
    };

    /// <summary>Lets <c>ClusterSharding.ShardRegion</c> still return a stopped region whose messages are relayed.</summary>
    private sealed class GuardianFilter(Filters filters, IActorRef guardian) : MailboxFilter(filters, guardian)
    {
        protected override bool Passes(in Envelope envelope) =>
            envelope.Message is not Terminated { ActorRef: RelayingRef { Relay.IsOn: true } };
    }
}
