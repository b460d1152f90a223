using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Remote.Failover;
using ActorUdp.Remote.HandOff;
using ActorUdp.Remote.Joining;
using ActorUdp.Remote.Liveness;
using ActorUdp.Remote.Members;
using ActorUdp.Remote.Sharding;
using Akka.Cluster;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote;

/// <summary>Starts the actors of the cluster's features, and passes on to them what happens in this node. Thread-safe.</summary>
internal sealed class ClusterFeatures(DirectRemoting remoting, LivenessWatch liveness) : IClusterFeatures
{
    private readonly Readiness _readiness = new();
    private volatile Cluster? _cluster;
    private volatile KnownMembers _known = new(null, []);
    private IActorRef? _members;

    // Null if this version of Akka lacks something.
    private SeedCheck? _seeds;

    // Null without that setting.
    private IActorRef? _failover;

    // Null if lossless-hand-off is off, or can't work.
    private HandOffContext? _handOff;

    public string? JoinProblem => Members is [] ? _seeds?.Problem : null;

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
                IsJoining = member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp,
            })]);
            return _known.Members;
        }
    }

    public IPeerObserver? ObserverOf(PeerAddress name) => _seeds?.Find(name);

    public bool Reserves(PeerAddress name) => Members.Select(member => member.Address)
        .Concat(_seeds?.Others ?? []).Concat(_cluster?.Settings.SeedNodes ?? [])
        .Any(address => address.Port == name.Port && AkkaAddresses.TryToPeer(address, out var other) && other == name);

    public IReadOnlyList<MemberView> Describe()
    {
        if (_cluster is not { IsTerminated: false, State: var state, SelfUniqueAddress: var self })
            return [];
        var states = state.Members.ToDictionary(member => member, member => member.UniqueAddress.Equals(self)
            ? RemotePeerState.Responsive
            : RemotePeerStatus.StateOf(remoting, member.Address, state.Unreachable.Contains(member)));
        (Member, bool)[] working =
            [.. state.Members.Select(member => (member, states[member] == default && !state.Unreachable.Contains(member)))];
        return [.. state.Members.Select(member => new MemberView(
            $"{member.Address.Host}:{member.Address.Port}", member.UniqueAddress.Equals(self), $"{member.Status}",
            state.Unreachable.Contains(member), string.Join(", ", member.Roles.Order(StringComparer.Ordinal)),
                $"{member.AppVersion}",
            $"{states[member]}", _failover is null ? "off" : _readiness.Of(member, self, working)))];
    }

    public Features Prepare(UdpSettings settings)
    {
        if (JoinInternals.Feature().CheckOrWarn(remoting.Log, "A first seed node that is refused starts a second cluster."))
            _seeds = new SeedCheck(remoting.Local, remoting.Ports, IsConnectedPlain);
        const string Consequence = "The feature is off, so messages may be lost when a shard moves.";
        if (!settings.LosslessHandOff || !HandOffInternals.Feature(remoting.System).CheckOrWarn(remoting.Log, Consequence))
            return Features.None;
        _handOff = new HandOffContext(remoting.Local, remoting.Peers, remoting.Traces);
        return Features.HandOff;
    }

    /// <summary>Called once, when the cluster has started.</summary>
    public void Start()
    {
        var cluster = _cluster = Cluster.Get(remoting.System);
        liveness.Start(new(cluster.FailureDetector, cluster.Settings.FailureDetectorConfig, IsOfCluster: true));
        var members = AkkaProps.Create(
            () => new ClusterPeers(remoting.Log, remoting.Peers, remoting.Quarantines, remoting.TestLinks));
        _members = remoting.System.SystemActorOf(OrdinaryDispatcher.For(members), "actor-udp-cluster");
        if (_handOff is not null)
        {
            remoting.System.SystemActorOf(OrdinaryDispatcher.For(AkkaProps.Create<NodeFilter.Actor>()), NodeFilter.Name);
            if (GracePeriodNote.For(remoting.System.Settings.Config, GracePeriodNote.IsInContainer) is { } note)
                remoting.Log.Info(note);
        }
        if (!remoting.Core.Settings.FastFailover)
            return;
        FailoverInternals.Feature(remoting.System).Require();
        var context = new FailoverContext(remoting.Local, remoting.Peers, liveness, remoting.TestLinks);
        _failover = remoting.System.SystemActorOf(FastFailover.Props(context, _readiness), FastFailover.Name);
        var calls = AkkaProps.Create(() => new FirstSeedCalls(remoting.Local, remoting.Ports));
        if (FirstSeedCalls.AreNeeded(cluster))
            remoting.System.SystemActorOf(OrdinaryDispatcher.For(calls), FirstSeedCalls.Name);
    }

    /// <summary>Creates an actor of Akka whose mailbox a feature needs. Null: it isn't such an actor.</summary>
    public IInternalActorRef? TryCreate(ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path) =>
        _handOff?.TryCreate(system, props, supervisor, path) ?? _seeds?.TryCreate(system, props, supervisor, path);

    /// <summary>This node has created an actor.</summary>
    public void OnActorCreated(IActorRef actor, Props props)
    {
        if (FailoverInternals.IsRegion(props))
            CoordinatorCheck.OnRegionCreated(remoting.Local, actor, props);
        if (_failover is not null && FailoverInternals.IsHost(props))
            _failover.Tell(new FastFailover.HostStarted(actor, props), ActorRefs.NoSender);
    }

    /// <summary>Waits for a task during a shutdown, as long as the hand-off's budget allows.</summary>
    public Task WithinBudget(Task work) => _handOff?.Budget.UntilAsync(() => work.IsCompleted) ?? work;

    public bool Owns(string path) => path == FastFailover.Path && remoting.Core.Settings.FastFailover;

    public bool TryTake(object message, IActorRef? sender, UdpActorRef recipient)
    {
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

    public void OnRemovedBy(PeerAddress name, AkkaUid uid) =>
        _members?.Tell(new ClusterPeers.RemovedBy(name, uid), ActorRefs.NoSender);

    private bool IsConnectedPlain(Address node) =>
        remoting.Passive.IsOpen(node) || remoting.Peers.Find(node) is { Snapshot.IsPlain: true };

    private sealed record KnownMembers(ClusterEvent.CurrentClusterState? State, IReadOnlyList<MemberFacts> Members);
}
