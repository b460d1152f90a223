using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Liveness;

/// <summary>
/// Watches this node from the transport's thread, and asks the transports of nodes whose heartbeats are late. Neither needs
/// .NET's thread pool, so this isn't an actor. Thread-safe.
/// </summary>
internal sealed class LivenessWatch(
    LocalNode local, RemotePeers peers, DepartedNodes departed, Quarantines quarantines, ITestLinks? tests,
    Func<IReadOnlyList<MemberFacts>?> readMembers) : ILiveness, IDeadlineTarget, IRunnable
{
    private const string Recipient = "/system/actor-udp-liveness";

    // The time between two questions.
    private const long Soon = StallWatch.Interval / 2;

    // How often the transport's thread reads portable sockets while the pool doesn't.
    private const long HelpInterval = 10 * MonotonicNanos.PerMillisecond;

    private static readonly byte[] _envelope = [0, .. Messaging.Envelope.Heading(Recipient, replyTo: null)];

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerAddress, ObservedNode> _nodes = [];
    private readonly LivenessLog _log = new(local);
    private IReadOnlyList<MemberFacts> _members = [];
    private StallWatch? _self;
    private DeadlineTimer.Deadline? _deadline;
    private MessageDispatcher? _dispatcher;
    private long _roundAt = long.MinValue;

    public MonotonicNanos Now => Core.Services.Clock.Now;

    private TransportCore Core => local.Core;

    private long Patience => MonotonicNanos.ToNanos(Core.Services.Settings.BusyNodePatience);

    private bool IsJoining => _members.Any(member => member is { IsSelf: true, IsJoining: true });

    /// <summary>Called once, when the provider has started.</summary>
    /// <param name="cluster">The failure detectors of the cluster; null without one.</param>
    public void Start(Detectors? cluster)
    {
        var feature = LivenessInternals.Feature(local.System);
        if (Patience > 0)
            feature.Require($"Turn {SettingKeys.Section}.busy-node-patience off, or upgrade ActorUdp.");
        if (local.Checks.Works(feature, "The log only says why heartbeats are late when a member is unreachable."))
        {
            var watcher = LivenessInternals.DetectorsOfWatcher(local.System)!;
            Observe(new(watcher, local.Provider.RemoteSettings.WatchFailureDetectorConfig, IsOfCluster: false));
            if (cluster is not null)
                Observe(cluster);
        }
        lock (_lock)
            _self = new(Now, Core.Services.Environment.Network.IsSimulated ? () => default : ProcessStops.Read, _log.OnOwnStall);
        _dispatcher = local.System.Dispatchers.Lookup(UdpTransport.Dispatcher);
        Core.Recipients.Register(Recipient, new Messaging.Recipient(OnMessage));
        _deadline = new(Core.Threads.Timer, this);
        _deadline.Set(Now.Plus(StallWatch.Interval));
    }

    public LifeSign SignOf(Address address)
    {
        if (!AkkaAddresses.TryToPeer(address, out var name))
            return default;
        lock (_lock)
            return _nodes.GetValueOrDefault(name)?.Life.Sign ?? default;
    }

    public bool HasStalled(MonotonicNanos now)
    {
        lock (_lock)
            return _self is not null && (_self.Pool(now).IsRecent || _self.Pause(now).IsRecent);
    }

    public int CountBusy()
    {
        lock (_lock)
            return _nodes.Values.Count(node => node.Life.Sign == LifeSign.Busy);
    }

    public void OnHeartbeat(PatientDetector detector)
    {
        lock (_lock)
            NodeAt(detector.Node!)?.OnHeartbeat(detector);
    }

    /// <summary>Whether a node stays available, although Akka's failure detector suspects it.</summary>
    public bool IsPatient(PatientDetector detector)
    {
        lock (_lock)
        {
            if (Patience == 0 || _self is null || detector.Node is null || NodeAt(detector.Node) is not { } node)
                return false;
            var now = Now;
            _self.NoticePause(now);
            FollowMembers();
            var isDeserved = Deserves(node, detector, now);
            var isPatient = isDeserved && (!detector.Kind.IsOfCluster || AllowsPatience(now));
            _log.OnDecided(node, isPatient, isDeserved, detector.DelayAt(now));
            return isPatient;
        }
    }

    // Through the dispatcher, so that the TestKit can pause it. Otherwise, that is the thread of the deadline.
    void IDeadlineTarget.OnDeadline() => _dispatcher!.Schedule(this);

    public void Execute() => Run();

    public void Run()
    {
        if (Core.Services.IsShuttingDown)
            return;
        var now = Now;
        bool helps;
        lock (_lock)
        {
            if (now.Value >= _roundAt)
                _roundAt = now.Value + (Round(now) ? Soon : StallWatch.Interval);
            helps = _self!.Waited > 0 && !Core.Buffers.Portable.IsEmpty;
        }
        if (helps)
            Core.Buffers.Portable.Receive();
        _deadline!.Set(new(helps ? Math.Min(_roundAt, now.Value + HelpInterval) : _roundAt));
    }

    private void Observe(Detectors kind)
    {
        if (kind.AreAkkas)
            LivenessInternals.Wrap(kind.Registry, akkas => new PatientDetector(this, kind, (PhiAccrualFailureDetector)akkas));
        else if (Patience > 0)
            _log.OnOwnDetector(kind);
    }

    /// <returns>Whether a node was asked.</returns>
    private bool Round(MonotonicNanos now)
    {
        if (_self!.Look(now))
            QueueProbe();
        FollowMembers();
        var own = (Pool: _self.Pool(now), Pause: _self.Pause(now));
        var (isAsking, needsAll) = (false, own.Pool.Continues);
        foreach (var node in _nodes.Values)
        {
            if (!node.Refresh(now))
            {
                _nodes.Remove(node.Name);
                continue;
            }
            var facts = node.UsesAkkaRemote ? default : node.Observe(now) with { Own = own };
            var before = node.Life.Sign;
            var isAsked = node.Life.Update(facts with { IsSaidBusy = facts.IsLate && IsSaidBusy(node, now) }, now);
            if (node.Life.Sign != before)
                _log.OnChanged(node, before, now);
            if (isAsked && !node.IsReplaced)
                Send(node.Link, Describe(isAnswer: false, node.Life.Secret, now.Value, now));
            isAsking |= isAsked;
            needsAll |= facts.IsLate && Patience > 0;
        }

        // All members learn that this node is busy. And patience depends on members that this node doesn't monitor.
        foreach (var node in needsAll ? _nodes.Values : Enumerable.Empty<ObservedNode>())
            node.Life.Want(now);
        return isAsking || needsAll;
    }

    private void QueueProbe()
    {
        if (Core.Services.Environment.Network.IsSimulated)
            local.System.Dispatchers.Lookup(RemotingInternals.InternalDispatcher).Schedule(OnProbe);
        else
            ThreadPool.UnsafeQueueUserWorkItem(static liveness => liveness.OnProbe(), this, preferLocal: false);
    }

    private void OnProbe()
    {
        lock (_lock)
            _self!.OnProbeRan(Now);
    }

    private void FollowMembers()
    {
        var members = readMembers() ?? _members;
        if (ReferenceEquals(members, _members))
            return;
        _members = members;
        foreach (var node in _nodes.Values)
            node.Member = null;
        foreach (var member in members.Where(member => !member.IsSelf))
            NodeAt(member.Address)?.Member = member;
    }

    private ObservedNode? NodeAt(Address address) => !AkkaAddresses.TryToPeer(address, out var name) ? null
        : _nodes.TryGetValue(name, out var node) ? node
        : _nodes[name] = new(local, peers, departed, isTested: tests is not null, name, address);

    private void OnMessage(in ReceivedPayload received)
    {
        if (LivenessMessage.Read(received.Payload) is not { } message)
            return;

        // Heartbeats need both directions, too. Without answers, each node finds the other one silent.
        if (tests?.Find(received.Peer) is { IsBlocked: true })
            return;
        var (name, uid, now) = (received.Peer, received.Link.Connection.Peer.Uid, Now);
        lock (_lock)
        {
            _self!.NoticePause(now);
            FollowMembers();
            var node = _nodes.GetValueOrDefault(name) is { } known && known.Uid == AkkaUid.In(uid) ? known : null;
            if (message.IsAnswer)
            {
                node?.Life.OnAnswer(message, now);
                return;
            }

            // Anybody may claim a name. So a question only causes another one, and is answered on this node's own connection.
            if (message.Pool.Continues)
                node?.Life.Want(now);
            var flow = received.Link.Alias is { } alias ? Core.Outbound.Find(alias) : null;
            if ((flow ?? Core.Outbound.Find(name)) is not { } link || link.Connection.Parameters.Uid != uid)
                return;
            Send(link, Describe(isAnswer: true, message.Secret, message.AskedAt, now) with
            {
                Accepts = node?.Member is not ({ IsDown: true } or { IsUnreachable: true })
                    && !quarantines.Removed.Contains(name, AkkaUid.In(uid)),
                Awaited = node?.Member is { IsJoining: true } ? Awaited(now) : [],
            });
        }
    }

    private LivenessMessage Describe(bool isAnswer, ulong secret, long askedAt, MonotonicNanos now) =>
        new(isAnswer, secret, askedAt) { Patience = Patience, Pool = _self!.Pool(now), Pause = _self.Pause(now) };

    // Unreliable, so that neither flow control nor a lost datagram delays the next one.
    private static void Send(OutboundLink? link, LivenessMessage message)
    {
        if (link is { Connection.Parameters.Epoch: not 0 })
            link.Send(new() { Lane = ChannelKinds.UnreliableLane, Head = _envelope, Body = message.ToBytes() });
    }

    private bool Deserves(ObservedNode node, PatientDetector detector, MonotonicNanos now) =>
        !detector.IsSuspected && node.Member is not ({ IsUnreachable: true } or { IsDown: true })
        && (node.Life.DeservesPatience(detector.DelayAt(now), detector.Kind.AcceptablePause, (Patience, _self!.Pool(now)), now)
            || (detector.DelayAt(now) < Patience && IsSaidBusy(node, now)));

    private bool AllowsPatience(MonotonicNanos now) => PeerLiveness.AllowsPatience(_members.Select(member =>
    {
        if (member.IsSelf || NodeAt(member.Address) is not { } node)
            return (IsCounted: !member.IsJoining, IsSuspected: false, Works: true);
        var detector = node.ClusterDetector;
        var isSuspected = member.IsUnreachable || (detector is { IsOverdue: true } && !Deserves(node, detector, now));
        var works = !member.IsDown && (node.Life.RecentAnswer(now) is { } answer
            ? !answer.Pool.IsRecent
            : detector?.IsLate(now) == false);

        // A node that has shut down is on no side.
        return (IsCounted: !member.IsJoining, IsSuspected: isSuspected && !node.HasLeft, Works: works && !isSuspected);
    }));

    private AkkaUid[] Awaited(MonotonicNanos now) => Patience == 0 || IsJoining || !AllowsPatience(now) ? [] : [.. _nodes.Values
        .Where(node => node.ClusterDetector is { } detector && node.Life.RecentAnswer(now) is { Pool.IsRecent: true }
            && Deserves(node, detector, now))
        .Select(node => node.Uid)];

    // A blocked node accepts no connection. A node that joins meanwhile would have it downed, so it believes the other members.
    private bool IsSaidBusy(ObservedNode node, MonotonicNanos now) => node.Member is not null && IsJoining
        && _nodes.Values.Any(other => other.Member is not null && other.Life.RecentAnswer(now) is { Accepts: true } answer
            && answer.Awaited.Contains(node.Uid));
}
