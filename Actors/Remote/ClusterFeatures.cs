using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Remote.Failover;
using ActorUdp.Remote.HandOff;
using ActorUdp.Remote.Holding;
using ActorUdp.Remote.Joining;
using ActorUdp.Remote.Members;
using ActorUdp.Remote.Sharding;
using Akka.Cluster;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote;

/// <summary>Starts the actors of the cluster's features, and passes on to them what happens in this node. Thread-safe.</summary>
internal sealed class ClusterFeatures(NodeWiring node) : IMembers, ISendFilter
{
    private readonly Readiness _readiness = new();
    private readonly NearRemovals _removals = new();
    private readonly MixedCluster _mixed = new(node.Local, node.Peers);
    private volatile Cluster? _cluster;
    private volatile KnownMembers _known = new(null, []);
    private volatile OwnMembership? _membership;
    private volatile FailedMembers? _failed;
    private volatile bool _usesShardsOrSingletons;
    private IActorRef? _members;

    // Null if cluster-features is off, or this version of Akka lacks something.
    private SeedCheck? _seeds;

    // Null without that setting.
    private IActorRef? _failover;

    // Null if lossless-hand-off is off, or can't work.
    private LosslessHandOff? _handOff;

    // Null without that, and if this node holds no messages.
    private MessageHolding? _holding;

    public long HeldMessages => _holding?.HeldMessages ?? 0;

    /// <summary>
    /// Why seed nodes that run haven't answered. Null if that isn't known, or if this node has joined a cluster.
    /// </summary>
    public string? JoinProblem => Members is [] ? _seeds?.Problem : null;

    /// <inheritdoc cref="OwnMembership.FindProblem"/>
    public Problem? MembershipProblem => _membership?.FindProblem();

    /// <summary>Null until the cluster has started.</summary>
    public FailedMembers? Failed => _failed;

    // Whoever asks reads the state of regions and proxies next. Only the hand-off has checked that this Akka allows that.
    public Address? Awaited => _handOff is null ? null : _failed?.Awaited;

    public IReadOnlyList<MemberFacts> Members
    {
        get
        {
            if (_cluster is not { IsTerminated: false, State: var state } cluster)
                return [];
            var (last, known) = _known;
            if (ReferenceEquals(last?.Members, state.Members) && ReferenceEquals(last.Unreachable, state.Unreachable))
                return known;
            _known = new(state, [.. state.Members.Select(member => new MemberFacts(member.Address, member.UniqueAddress.Uid)
            {
                IsSelf = member.UniqueAddress.Equals(cluster.SelfUniqueAddress),
                IsUnreachable = state.Unreachable.Contains(member),
                IsDown = member.Status == MemberStatus.Down,
                IsExiting = member.Status == MemberStatus.Exiting,
                IsJoining = member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp,
            })]);
            return _known.Members;
        }
    }

    public IPeerObserver? ObserverOf(PeerAddress name) => _seeds?.Find(name);

    public bool PrefersTcp(PeerAddress name) => _mixed.PrefersTcp(name);

    public void OnTransportKnown() => _members?.Tell(new ClusterPeers.TransportKnown(), ActorRefs.NoSender);

    public bool Reserves(PeerAddress name) => Members.Select(member => member.Address)
        .Concat(_seeds?.Others ?? []).Concat(_cluster?.Settings.SeedNodes ?? [])
        .Any(address => address.Port == name.Port && AkkaAddresses.TryToPeer(address, out var other) && other == name);

    /// <summary>All members, for operators.</summary>
    public IReadOnlyList<MemberView> Describe()
    {
        if (_cluster is not { IsTerminated: false, State: var state, SelfUniqueAddress: var self })
            return [];
        var states = state.Members.ToDictionary(member => member, member => member.UniqueAddress.Equals(self)
            ? RemotePeerState.Responsive
            : node.Statuses.StateOf(member.Address, state.Unreachable.Contains(member)));
        (Member, bool)[] working =
            [.. state.Members.Select(member => (member, states[member] == default && !state.Unreachable.Contains(member)))];
        return [.. state.Members.Select(member => new MemberView(
            FailedMembers.NameOf(member), member.UniqueAddress.Equals(self), $"{member.Status}",
            state.Unreachable.Contains(member), string.Join(", ", member.Roles.Order(StringComparer.Ordinal)),
            $"{member.AppVersion}", $"{states[member]}", _failover is null ? "off" : _readiness.Of(member, self, working)))];
    }

    /// <summary>The transport is about to start. Returns what other nodes must know about the features.</summary>
    public Features Prepare(UdpSettings settings)
    {
        if (!settings.ClusterFeatures)
            return Features.None;
        if (node.Local.Checks.Works(JoinInternals.Feature(), "A first seed node that is refused starts a second cluster."))
            _seeds = new SeedCheck(node.Local, node.Ports, IsConnectedOverAkkaRemote);

        // The check of the hand-off loads the package of sharding anyway. Without it, the first region causes these checks.
        if (settings.LosslessHandOff)
        {
            ShardRouting.Works(node.Local);
            CoordinatorCheck.Works(node.Local);
        }
        const string Consequence = "The feature is off, so messages may be lost when a shard moves.";
        if (!settings.LosslessHandOff || !node.Local.Checks.Works(HandOffInternals.Feature(node.Local.System), Consequence))
            return Features.None;
        if (MessageHolding.IsOn(settings))
            _holding = new MessageHolding(node.Local, this, node.Shards, node.Traces, node.Quarantines.Removed, node.TurnEncoder);
        _handOff = new LosslessHandOff(node.Local, settings, node.Peers, node.Traces)
        {
            BeforeFilter = _holding is null ? null : _holding.Wrap,
            IsRemovalNear = _removals.Any,
        };
        return Features.HandOff | Features.LateHold;
    }

    /// <summary>Called once, when the cluster has started.</summary>
    public void Start()
    {
        var cluster = _cluster = Cluster.Get(node.Local.System);
        _membership = new(node.Local, cluster);
        var isOn = node.Local.Settings.ClusterFeatures;
        node.Liveness.Start(
            isOn ? new(cluster.FailureDetector, cluster.Settings.FailureDetectorConfig, IsOfCluster: true) : null);
        var failed = _failed = new(node.Local, cluster, HasEnded) { UsesShardsOrSingletons = () => _usesShardsOrSingletons };
        var members = AkkaProps.Create(() => new ClusterPeers(
            node.Local.Log, node.Peers, node.Quarantines, node.TestLinks, failed, node.Links.Undialable, _mixed));
        _members = node.Local.System.SystemActorOf(OrdinaryDispatcher.For(members), UndialableMembers.Recipient);
        if (_handOff is not null)
        {
            node.Local.System.SystemActorOf(
                OrdinaryDispatcher.For(AkkaProps.Create<NodeFilter.Actor>()), LeaveQuestions.Recipient);
            if (GracePeriodNote.For(node.Local.Settings) is { } note)
                node.Local.Log.Info(note);
        }
        if (!node.Local.Settings.FastFailover)
            return;
        FailoverInternals.Feature(node.Local.System).Require();
        var context = new FailoverContext(node.Local, node.Peers, node.Refs, node.ForAkka, node.Liveness, node.TestLinks);
        _failover = node.Local.System.SystemActorOf(FastFailover.Props(context, _readiness, _removals), FastFailover.Name);
        var calls = AkkaProps.Create(() => new FirstSeedCalls(node.Local, node.Ports));
        if (FirstSeedCalls.AreNeeded(cluster))
            node.Local.System.SystemActorOf(OrdinaryDispatcher.For(calls), FirstSeedCalls.Name);
    }

    /// <summary>Creates an actor of Akka whose mailbox a feature needs. Null: it isn't such an actor.</summary>
    public IInternalActorRef? TryCreate(ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path) =>
        _handOff?.TryCreate(system, props, supervisor, path) ?? _seeds?.TryCreate(system, props, supervisor, path);

    /// <summary>This node has created an actor.</summary>
    public void OnActorCreated(IActorRef actor, Props props)
    {
        if (FailoverInternals.IsHost(props) || HandOffInternals.IsSingletonProxy(props))
            _usesShardsOrSingletons = true;
        if (FailoverInternals.IsRegion(props) && node.Local.Settings.ClusterFeatures)
            CoordinatorCheck.OnRegionCreated(node.Local, actor, props);
        if (_failover is not null && FailoverInternals.IsHost(props))
            _failover.Tell(new FastFailover.HomeStarted(actor, props), ActorRefs.NoSender);
    }

    /// <summary>Waits for a task during a shutdown, as long as the hand-off's budget allows.</summary>
    public Task WithinBudget(Task work) => _handOff?.WithinBudget(work) ?? work;

    /// <summary>Whether a path, without an address, is that of a feature's actor.</summary>
    public bool Owns(string path) => path == FastFailover.Path && node.Local.Settings.FastFailover;

    public bool TryTake(object message, IActorRef? sender, UdpActorRef recipient)
    {
        if (_holding is { IsActive: true } && _holding.TryTake(message, sender, recipient))
            return true;
        if (_failover is null || sender is null || !FailoverInternals.IsHandOverToMe(message))
            return false;
        _failover.Tell(new FastFailover.HandOverAsked(message, recipient, sender), ActorRefs.NoSender);
        return true;
    }

    public void OnSystemMessage(ISystemMessage message)
    {
        if (_failover is not null && FastFailover.RegionWatched.Of(message) is { } watched)
            _failover.Tell(watched, ActorRefs.NoSender);
    }

    public void OnSilence(PeerAddress name, AkkaUid uid, bool isSilent)
    {
        if (isSilent)
            _holding?.Silent.Add(name, uid);
        else
            _holding?.Silent.Remove(uid);
    }

    public void OnRemovedBy(PeerAddress name, AkkaUid uid) =>
        _members?.Tell(new ClusterPeers.RemovedBy(name, uid), ActorRefs.NoSender);

    private bool HasEnded(Address member)
    {
        // Such a member ends because it is downed.
        if (AkkaAddresses.TryToPeer(member, out var name) && node.Links.Undialable.Contains(name))
            return false;
        return node.Statuses.StateOf(member, isUnreachable: true) == RemotePeerState.Ended;
    }

    private bool IsConnectedOverAkkaRemote(Address other) =>
        node.Passive.IsOpen(other) || node.Peers.Find(other) is { Snapshot.UsesAkkaRemote: true };

    private sealed record KnownMembers(ClusterEvent.CurrentClusterState? State, IReadOnlyList<MemberFacts> Members);
}
