using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote;

/// <summary>
/// A host and port that Akka's messages are sent to. It dials the link, and lets the messages follow its route. Usually, it has one
/// <see cref="RemotePeer"/>: others have a wrong system name, or that of an earlier process. Thread-safe.
/// </summary>
/// <param name="remoting">The remoting.</param>
/// <param name="name">The transport's name for the node.</param>
/// <param name="introducer">The connection whose messages name the node; null if the application does.</param>
internal sealed class AkkaNode(UdpRemoting remoting, PeerAddress name, Introducer? introducer) : IRemoteNode
{
    // Longer than the intervals at which Akka sends heartbeats, and joins a cluster.
    private const long Recently = 10 * MonotonicNanos.PerSecond;

    // Lanes take it while they hold their own lock, so nothing under it may wait for a lane.
    private readonly Lock _lock = new();
    private volatile RemotePeer[] _peers = [];
    private volatile Phase _phase;
    private volatile PeerLink? _link;
    private volatile Introducer? _introducer = introducer;
    private long _heldAt = long.MinValue / 2;

    // The system that has answered that it doesn't have ActorUdp.
    private Address? _plain;

    // The incarnation that the cluster has removed, or 0.
    private volatile int _removedMember;

    private enum Phase
    {
        // The route has no connection. Messages wait.
        Waiting,
        Connected,

        // Akka's own remoting carries the messages. There is no link.
        Plain,

        // Messages wait until the next turn has told the route: the node has ActorUdp now, or is known by another name.
        Switched,
        Renamed,

        // The table has forgotten this object.
        Retired,
    }

    public PeerAddress Name => name;

    public Introducer? Introducer => _introducer;

    public RemotePeer[] Peers => _peers;

    public SentSystemMessages SystemMessages { get; } = new();

    /// <summary>The last link. It may be removed, and is null before the first dial.</summary>
    public PeerLink? Link => _link;

    public bool IsConnected => _phase == Phase.Connected;

    public bool IsPlain => _phase == Phase.Plain;

    public bool Responds => _link is { Route.Responds: true };

    public bool IsHolding => Array.Exists(_peers, peer => peer.IsHolding);

    /// <summary>Whether messages for the node aren't confirmed yet.</summary>
    public bool IsAwaited => IsHolding || _link?.Connection.IsDrained == false;

    /// <summary>Whether the node can't be reached, although there have been messages for it recently.</summary>
    public bool IsUnavailable => !IsPlain && _link?.Waits.Unavailable is not null && Now - Volatile.Read(ref _heldAt) < Recently;

    /// <summary>Whether the cluster has removed the node, and no other process has connected from its address since then.</summary>
    public bool IsRemovedMember => _removedMember is not 0 and int removed
        && (Dialers is not [var latest, ..] || (int)(uint)latest.Connection.Peer.Uid == removed);

    /// <summary>Akka's UID of the process that the last link was connected to, or 0.</summary>
    public int Uid => (int)(uint)(_link?.Connection.RemoteUid ?? 0);

    private long Now => remoting.Core.Clock.Now.Value;

    private InboundLink[] Dialers => remoting.Core.Peers.DialersAt(name);

    /// <summary>Returns the peer with an address, and adds it if necessary. Null if this object is retired.</summary>
    public RemotePeer? Add(Address address)
    {
        lock (_lock)
        {
            if (_phase == Phase.Retired)
                return null;
            if (Array.Find(_peers, peer => peer.Address.Equals(address)) is { } known)
                return known;

            // The connection may be to a process that has ended, and whose address this system has taken over.
            if (_peers.Length > 0 && _phase is Phase.Waiting or Phase.Connected)
                _phase = Phase.Renamed;
            _peers = [.. _peers, new RemotePeer(remoting, this, address)];
            _link?.Wake();
            return remoting.List(_peers[^1]);
        }
    }

    /// <summary>
    /// The application or a connection refers to the node. The limits of the first connection that did so no longer apply if the
    /// application does, or the node itself.
    /// </summary>
    public void OnNamed(Introducer? by)
    {
        if (_introducer is null || _introducer == by || by?.IsDialer(name) == false)
            return;
        lock (_lock)
        {
            // Another thread may have requested the node meanwhile.
            if ((_introducer = _introducer is null ? null : by) is { } dialer)
                _link?.Introductions.TryAdd(dialer);
            else
                _link?.Request(keeps: false);
        }
    }

    /// <summary>Dials a member of the cluster before the first message.</summary>
    public void OnMemberAdded()
    {
        _removedMember = 0;
        Dial();
    }

    /// <summary>
    /// The cluster has removed the node. If it is still running, it gets messages until it ends: singletons hand over their state.
    /// Otherwise, nobody waits for it any more.
    /// </summary>
    public void OnMemberRemoved(int uid)
    {
        if (_link is not { IsRemoved: false } link || (Uid != 0 && Uid != uid))
            return;
        _removedMember = uid;
        if (IsConnected && !link.Route.Responds && IsRemovedMember)
            link.Drop(UndeliveredReason.Closed);
        link.Wake();
    }

    /// <summary>A message waits.</summary>
    public void OnHolding()
    {
        if (!IsConnected)
            Volatile.Write(ref _heldAt, Now);

        // The first link may be removed at this moment. If the next one is, too, the transport doesn't dial the node.
        if ((IsConnected ? _link : Dial()) is { IsRemoved: true } && Dial() is { IsRemoved: true, Waits.Unavailable: { } why })
        {
            GiveUp(remoting.Core.IsShuttingDown ? UdpRemoting.ShuttingDown : new(UnsentReason.NoAnswer, why.Message), includesSystem: true);
            Retire();
        }
        _link?.Wake();
    }

    /// <summary>A system message is lost, or may be. The process is quarantined if it answers again.</summary>
    public void OnSystemLost()
    {
        if (Uid != 0)
            remoting.Incomplete.Add(name, Uid);
    }

    /// <summary>The node has answered that it doesn't have ActorUdp.</summary>
    public void OnPlain(Address system)
    {
        _link!.Drop(UndeliveredReason.PeerRestarted);
        lock (_lock)
            (_plain, _phase) = (system, Phase.Plain);
        remoting.Log.Info("{0} doesn't use ActorUdp. Messages to it use Akka.Remote.", system);

        // Other peers must not wait for a long backlog.
        ThreadPool.UnsafeQueueUserWorkItem(
            static peers => Array.ForEach(peers, peer => peer.MovePlain()), _peers, preferLocal: false);
    }

    /// <summary>The node sends messages over this transport, so it has ActorUdp.</summary>
    /// <remarks>Messages that still travel through Akka's own remoting must arrive first. The answer to a question follows them.</remarks>
    public void OnInbound()
    {
        if (TryChange(Phase.Plain, Phase.Switched))
            Dial();
        else if (_link is { } link)
            link.Post(now => OnDialed(link, now));
    }

    /// <summary>Akka's own connection to a system has ended. No message that travelled through it can arrive any more.</summary>
    public void OnDisassociated(Address system)
    {
        if (!system.Equals(_plain))
            return;
        if (TryChange(Phase.Plain, Phase.Waiting) || TryChange(Phase.Switched, Phase.Waiting))
            Dial();
        else if (_link is { } link)
            link.Post(now => link.Route.Fire(RouteInput.PlainEnded, now));
    }

    /// <summary>
    /// Whether the node responds and hasn't confirmed all messages. Or whether messages wait for a node that has just sent some
    /// itself, and that will therefore respond soon.
    /// </summary>
    /// <param name="includes">Decides which links matter, once the path to the node is known.</param>
    public bool IsSending(Func<PeerLink, bool> includes) => IsConnected
        ? _link is { Route.Responds: true, Connection.State: OutboundState.Established } link && includes(link) && IsAwaited
        : !IsPlain && IsHolding && Array.Exists(Dialers, dialer => dialer.LastTurn >= Now - Recently);

    /// <returns>The number of messages, without system messages.</returns>
    public int GiveUp(Rejection why, bool includesSystem) => _peers.Sum(peer => peer.GiveUp(why, includesSystem));

    /// <summary>Quarantines the process that the node was connected to.</summary>
    public void Quarantine(string reason)
    {
        foreach (var peer in Uid == 0 ? [] : _peers)
        {
            remoting.Log.Error("{0} is quarantined: {1}.", peer.Address, reason);
            remoting.Quarantine(peer.Address, Uid);
        }
    }

    void IRemoteNode.OnTurn(RouteWork work, MonotonicNanos now)
    {
        var link = _link!;
        if (_phase != (link.Route.IsConnected ? Phase.Connected : Phase.Waiting) && !Follow(link, now))
            return;
        var more = false;
        foreach (var peer in _peers)
            more |= peer.MoveWaiting();

        // After a pause, a new message waits for an answer again. That changes what the route has just decided.
        if (more || (!IsConnected && link.Route.OnMessageWaits(new(Volatile.Read(ref _heldAt)))))
        {
            link.Wake();
        }
        else if (work.HasFlag(RouteWork.GiveUp) && IsHolding)
        {
            foreach (var peer in _peers)
                peer.GiveUp(peer.Report.WhyGivenUp, work.HasFlag(RouteWork.GiveUpSystem) || peer.HasOverdueSystemMessage);
        }
        SystemMessages.Confirm(link.Connection, static connection => connection.IsDrained);
    }

    void IRemoteNode.OnEvent(in ConnectionEvent happened)
    {
        var peers = _peers;
        switch (happened.Kind)
        {
            case ConnectionEventKind.Connected:
                _removedMember = 0;
                remoting.Departed.Remove(name);
                if (remoting.Incomplete.Contains(name, Uid))
                    Quarantine("system messages to it were lost");
                break;
            case ConnectionEventKind.Restarted:
                // The systems with earlier names no longer exist.
                Retire(keepsNewest: true);
                break;
            case ConnectionEventKind.TlsFailed:
                _link!.Route.OnTlsFailed(new(Now));
                break;
            case ConnectionEventKind.Rejected when happened.Text == OutboundConnection.BlockedHere:
                // Akka's log says that all messages to it become dead letters.
                GiveUp(new(UnsentReason.Quarantined, ReasonText.NodeQuarantined) { IsKnown = true }, includesSystem: true);
                break;
            case ConnectionEventKind.Rejected when happened is { Reject: RejectReason.Refused, Text: RefusalText.Removed }:
                remoting.Members?.Tell(new ClusterPeers.RemovedBy(name, (int)(uint)happened.PeerUid), ActorRefs.NoSender);
                break;
            case ConnectionEventKind.Undelivered
                when SystemMessages.MayBeLost && happened.Undelivered != UndeliveredReason.PeerRestarted:
                OnSystemLost();
                break;
            case ConnectionEventKind.ClosedByPeer when happened.Close == CloseReason.Shutdown:
                // Akka would log that it can't connect. If the node returns, it is reached over UDP at once.
                remoting.Departed.Add(name);
                break;
        }
        foreach (var peer in peers)
            peer.Report.OnEvent(happened);
    }

    void IRemoteNode.SendAgain(PeerLink link, List<(int Channel, byte[] Message)> unread)
    {
        // If several names of actor systems share the connection, all but one are wrong. Then the messages are reported as lost.
        if (_peers is [var peer])
            new UnreadMessages(remoting, link).SendAgain(unread, peer);
    }

    void IRemoteNode.OnRemoved()
    {
        TryChange(Phase.Connected, Phase.Waiting);
        Retire();
        if (IsHolding)
            OnHolding();
        else if (_phase == Phase.Switched)
            Dial();
    }

    /// <summary>Returns the link, and dials the node if there is none. Null if messages don't use a link.</summary>
    private PeerLink? Dial()
    {
        lock (_lock)
        {
            if (_phase is Phase.Plain or Phase.Retired)
                return null;
            if (_link is { IsRemoved: false })
                return _link;
            _phase = IsConnected ? Phase.Waiting : _phase;
            _link = remoting.Core.Peers.Dial(name, _introducer, keeps: false);

            // A channel may have waited for the node for a long time. This is the first message.
            if (_phase == Phase.Waiting && _link is { LastTurn: not 0, Route.IsUndecided: true })
                _phase = Phase.Renamed;
            _link.Node = this;

            // A channel may have opened it, and then no turn would come. This is also a fence for whether it is removed.
            _link.Wake();
            return _link;
        }
    }

    /// <summary>Tells the route what has changed here, or follows its state. Returns false if another turn must come first.</summary>
    private bool Follow(PeerLink link, MonotonicNanos now)
    {
        Phase earlier;
        lock (_lock)
        {
            earlier = _phase;
            if (earlier == Phase.Switched)
            {
                link.Route.OnPeerDialed(wasPlain: true, now);
            }
            else if (earlier == Phase.Renamed)
            {
                link.Route.OnRenamed(now);
                if (link.Connection.RemoteConnectionId != 0)
                    link.Connection.Verify(now, ulong.MaxValue);
            }
            _phase = link.Route.IsConnected ? Phase.Connected : Phase.Waiting;
        }
        if (link.Route.Responds)
        {
            Volatile.Write(ref _heldAt, long.MinValue / 2);
            Array.ForEach(_peers, peer => peer.Report.OnConnected(usesUdp: !link.Route.UsesSecondPath));
        }
        link.Wake();
        return link.Route.IsConnected;
    }

    /// <summary>An answer from before the node's transport started may have been processed first.</summary>
    private void OnDialed(PeerLink link, MonotonicNanos now)
    {
        if (!TryChange(Phase.Plain, Phase.Switched))
            link.Route.OnPeerDialed(wasPlain: false, now);
    }

    private bool TryChange(Phase from, Phase to)
    {
        lock (_lock)
        {
            if (_phase != from)
                return false;
            _phase = to;
            return true;
        }
    }

    /// <summary>Forgets the peers for which no message waits, and then this node.</summary>
    public void Retire(bool keepsNewest = false)
    {
        // Whoever holds a message after this fence sees that the node isn't connected, and waits for the lock.
        Interlocked.MemoryBarrier();
        lock (_lock)
        {
            if (_phase is not (Phase.Waiting or Phase.Renamed) || (!keepsNewest && _link is { IsRemoved: false }))
                return;
            var unused = Array.FindAll(keepsNewest ? _peers[..^1] : _peers, peer => peer.IsUnused);
            _peers = [.. _peers.Except(unused)];
            if (_peers.Length == 0)
                _phase = Phase.Retired;
            remoting.Unlist(this, unused);
        }
    }
}
