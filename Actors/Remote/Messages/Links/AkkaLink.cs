using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Akka's part of a link. It lets the waiting messages of its peers follow the route, and publishes their snapshots. When the
/// link ends, each peer is retired, or moves to a new link. Owned by the link's sender.
/// </summary>
internal sealed class AkkaLink(
    OutboundLink link, LinkFlows flows, RemoteRefs refs, RemotePeers peers, TurnEncoder encoder, DepartedNodes departed,
    Quarantines quarantines, PassiveConnections passive, Lifetimes lifetimes, NodeReports reports, LinkTies ties,
    FailedDials dials, IMembers? members)
    : LinkPeers(link), IAkkaLink
{
    private readonly LocalNode _local = refs.Local;
    private readonly ClosedPortRule _closedPort = new();

    // The system that has answered that it doesn't have ActorUdp.
    private Address? _plain;

    // The system that is connected to Akka's own remoting from this address, and the peers that had other names by then.
    private (Address? System, RemotePeer[] Others) _dialer = (null, []);

    // What the members were last told.
    private (AkkaUid Uid, bool IsSilent) _silence;

    /// <summary>
    /// The peers that may be asked through Akka's own remoting whether their node has ActorUdp. If a system at this address is
    /// connected to Akka, peers with another system name are left out. Akka would open a second connection for their question,
    /// and that system would then stop reading its first one.
    /// </summary>
    public IEnumerable<RemotePeer> Candidates => Peers.Except(_dialer.Others);

    /// <inheritdoc cref="LinkFlows.IsSearching"/>
    public bool IsSearching => flows.IsSearching;

    /// <summary>Whether the node needs another path if its address doesn't answer.</summary>
    public bool NeedsPath
    {
        get
        {
            // Messages wait for the address, or would return to it from a flow.
            if (IsAwaited || IsSearching)
                return true;

            // The node can't dial this one, so its messages depend on this link.
            if (Link.CarriesAnswers || Link.Connection.IsFlowStuck)
                return true;

            // The process must not be given up, or count as ended, only because UDP fails.
            if (ties.Exist && Link.Connection.State == OutboundState.Suspended)
                return true;

            // TCP is tried before a flow is taken, because that may have the same fault as the address.
            return flows.HasKnownFlow;
        }
    }

    public bool IsExpected => IsSearching || Array.Exists(Peers, IsNeeded);

    public bool IsAssociated => ties.Exist;

    public bool IsUsed => Peers is [_, ..];

    public bool IsHeardOnFlow => flows.IsHeard;

    public bool MayBeClient => flows.MayBeClient;

    public bool MayRunWithoutUdpPort => MayUseAkkaRemote || flows.MayBeUndialable;

    public long NextTimeout => Math.Min(flows.NextTimeout, _closedPort.NextTimeout);

    /// <summary>Any thread.</summary>
    public IPeerObserver? Observer => members?.ObserverOf(Link.Peer);

    /// <summary>Whether messages for the node aren't confirmed yet.</summary>
    public bool IsAwaited => Array.Exists(Peers, peer => peer.HasWaiting) || !Link.Connection.IsDrained;

    /// <summary>
    /// Whether the cluster has removed the node, and no other process has connected from its address since then.
    /// </summary>
    public bool IsRemovedMember => Array.Exists(Peers, peer => peer.Snapshot.Removed is { IsKnown: true } removed
        && (_local.Inbound.DialersAt(Link.Peer) is not [var latest, ..] || AkkaUid.In(latest.Connection.Peer.Uid) == removed));

    /// <summary>The process that the link was last connected to.</summary>
    public AkkaUid Uid => AkkaUid.In(Link.Connection.RemoteUid);

    private bool MayUseAkkaRemote => Link.Connection.RemoteUid == 0 && Array.Exists(Peers, passive.Reaches);

    // A process that was heard may only be paused, and a client never has an open port.
    private bool MayRun
    {
        get
        {
            var wasHeard = ties.Exist || Uid.IsKnown;
            var hasDialed = _local.Inbound.DialersAt(Link.Peer) is [_, ..];
            var isClient = hasDialed && MayBeClient;
            return wasHeard || isClient || IsHeardOnFlow;
        }
    }

    /// <summary>The node of a link. Only its sender's turn may call this.</summary>
    public static new AkkaLink Of(OutboundLink other) => (AkkaLink)LinkPeers.Of(other);

    /// <summary>Requests a call in the next turn of a peer's sender, also if that of another link takes over.</summary>
    /// <returns>False if the peer is retired.</returns>
    public static bool Post(RemotePeer peer, Action<AkkaLink, MonotonicNanos> input) =>
        peer.OverflowQueue.TryPost(now => input(Of(peer.Snapshot.Link!), now));

    /// <summary>
    /// The cluster has removed the node. If it is still running, it gets messages until it ends: singletons hand over their
    /// state. Otherwise, nobody waits for it any more.
    /// </summary>
    public void OnMemberRemoved(RemotePeer peer, AkkaUid uid)
    {
        if ((Uid.IsKnown && Uid != uid) || Link.Route.State == RouteState.AkkaRemote)
            return;
        peer.Snapshot = peer.Snapshot with { Removed = uid };
        if (Link.Route is { IsConnected: true, Responds: false } && IsRemovedMember)
            Link.Drop(UndeliveredReason.Closed);
    }

    /// <summary>The cluster has a new member at this address, or a process there has answered.</summary>
    public void ForgetRemoval() => Array.ForEach(Peers, peer => peer.Snapshot = peer.Snapshot with { Removed = default });

    /// <summary>The node has answered that it doesn't have ActorUdp.</summary>
    public void OnTransportMissing(Address system, MonotonicNanos now)
    {
        departed.Remove(Link.Peer);
        if (!Link.Dialing.OnTransportMissing(Link.Connection, now))
            return;
        _plain = system;
        Link.DialLimits.OnResting();
        reports.OnTransportMissing(system);
    }

    /// <summary>The node sends messages over this transport, so it has ActorUdp.</summary>
    /// <remarks>
    /// Messages that still travel through Akka's own remoting must arrive first. The answer to a question follows them.
    /// </remarks>
    public void OnInbound(MonotonicNanos now)
    {
        Link.Route.OnPeerDialed(now);
        LeaveAkkaRemote();
    }

    /// <summary>A system has connected to Akka's own remoting.</summary>
    public void OnAssociated(Address system, MonotonicNanos now)
    {
        CheckPassive();
        _dialer = (system, Array.FindAll(Peers, peer => peer.Address.System != system.System));
        if (!Candidates.Any())
            Link.Route.Fire(RouteInput.SecondPathFailed, now);
    }

    /// <summary>Akka's own connection to a system has ended. No message that travelled through it can arrive any more.</summary>
    public void OnDisassociated(Address system, MonotonicNanos now)
    {
        if (system.Equals(_dialer.System))
            _dialer = (null, []);
        if (system.Equals(_plain))
            Link.Route.Fire(RouteInput.AkkaRemoteEnded, now);
        LeaveAkkaRemote();

        // If it has carried the datagrams, its process may have ended. New messages wait until it is known who answers.
        var hasCarried = Link is { UsesTcp: true, Peer.IsUnadvertised: false, SecondPath.Flow: null };
        if (!hasCarried || !Link.Route.IsConnected)
            return;
        Link.Connection.Verify(now, ulong.MaxValue);
        Link.SecondPath.OnConnectionEnded();
    }

    /// <inheritdoc cref="FailedDials.OnLookup"/>
    public void OnLookup(IActorRef caller, Address node, MonotonicNanos now) => dials.OnLookup(caller, node, now);

    /// <summary>A connection over TCP that began at some time has failed.</summary>
    public void OnTcpFailed(MonotonicNanos began) => Array.ForEach(Peers, peer => peer.NoProcessTimes.OnTcp = began.Value);

    /// <summary>At some time, Akka's own remoting would have dropped a message to the node.</summary>
    public void OnGated(MonotonicNanos at) => Array.ForEach(Peers, peer => peer.NoProcessTimes.Gated = at.Value);

    /// <summary>Makes dead letters of the waiting messages of all peers.</summary>
    public void GiveUp(Rejection why) => Array.ForEach(Peers, peer => GiveUp(peer, why, includesSystem: true));

    void IAkkaLink.Collect(MonotonicNanos now)
    {
        if (HasLatePeer)
            QuarantineIfIncomplete();
        HasLatePeer = false;
        foreach (var peer in Peers)
        {
            peer.OverflowQueue.Writer.TakePrepared();
            if (peer.OverflowQueue.Collect(now) is not { } since)
                continue;
            dials.OnMessageWaits(since);
            if (peer.Snapshot.IsInDoubt)
                Link.Connection.Ping();
            if (Link.Route.IsConnected)
                continue;
            peer.Snapshot = peer.Snapshot with { WaitedAt = since };
            Link.Route.OnMessageWaits(new(since));
            CheckPassive();
        }
    }

    bool IAkkaLink.OnTurn(RouteWork work, MonotonicNanos now)
    {
        // 1. Tell others what the connection has found. Without TCP, a closed UDP port shows that no process runs there.
        if (!_local.HasTcp && Link.Connection.State == OutboundState.BackingOff && Link.Waits.Unavailable is { IsRefusal: true })
            OnVacant(now);
        Observer?.OnTurn(Link, now);
        ReportSilence(now);

        // 2. If the address doesn't answer, look for a flow that the node has opened. Then decide about Akka's events.
        flows.OnTurn(work, IsUsed, now);
        var refusedAt = Link.RefusedAt;
        TellApplication(refusedAt, work, now);
        var closedAt = refusedAt ?? (RefusedInSilenceAt() is { } overTcp && !MayRun ? overTcp : null);
        var isInDoubt = closedAt.HasValue || Link.Connection.IsInDoubt(now);
        var more = false;
        foreach (var peer in Peers)
        {
            // 3. Move messages to flows. That comes first, because new messages follow the snapshot, and must not overtake them.
            flows.MoveMessages(peer, now);

            // 4. Publish the snapshot.
            Publish(peer);
            if (closedAt.HasValue != peer.Snapshot.IsPortClosed || isInDoubt != peer.Snapshot.IsInDoubt)
                peer.Snapshot = peer.Snapshot with { IsPortClosed = closedAt.HasValue, IsInDoubt = isInDoubt };
            reports.CheckThrottle(peer);

            // 5. Send the waiting messages along the route, or give them up.
            flows.Decide(peer);
            more |= SendWaiting(peer, work, now);

            // 6. Prepare those that are left for the next turn.
            KeepWaiting(peer);
            GiveWayIfSilent(peer, now);
            flows.EndTurn(peer, now);
        }
        LimitIfPortIsClosed(closedAt, now);
        return more;
    }

    void IAkkaLink.OnEvent(in ConnectionEvent happened)
    {
        switch (happened.Kind)
        {
            case ConnectionEventKind.Connected:
                ForgetRemoval();
                departed.Remove(Link.Peer);
                departed.AnnouncedShutdowns.Remove(Link.Peer);
                QuarantineIfIncomplete();
                break;
            case ConnectionEventKind.TlsFailed:
                Link.Route.OnTlsFailed(Link.Services.Clock.Now);
                break;
            case ConnectionEventKind.Rejected when happened is { Reject: RejectReason.Refused, Text: RefusalText.Removed }:
                members?.OnRemovedBy(Link.Peer, AkkaUid.In(happened.PeerUid));
                break;
            case ConnectionEventKind.Undelivered when happened.Undelivered != UndeliveredReason.PeerRestarted
                && Array.Exists(Peers, peer => peer.OverflowQueue.HasSentSystemMessage):
                quarantines.OnSystemMessageLost(Link.Peer, Uid);
                break;
            case ConnectionEventKind.ClosedByPeer when happened.Close == CloseReason.Shutdown:
                departed.Add(Link.Peer, Link.UsesTcp);
                Link.Route.Fire(RouteInput.SecondPathFailed, Link.Services.Clock.Now);
                OnVacant(Link.Services.Clock.Now);
                break;
        }
        foreach (var peer in Peers)
            reports.OnEvent(peer, this, happened);
        if (happened is { Kind: ConnectionEventKind.Undelivered, Count: > 0 } && Peers is [.., var named])
            reports.OnUndelivered(named, this, happened);

        // The systems with earlier names no longer exist.
        if (happened.Kind == ConnectionEventKind.Restarted && Peers is [.. var earlier, var newest])
            Peers = [.. earlier.Where(peer => !TryRetire(peer)), newest];
    }

    // Akka's log says that all messages to it become dead letters.
    void IAkkaLink.OnBlockedProcessAnswered() =>
        GiveUp(new(UnsentReason.Quarantined, ReasonText.NodeQuarantined) { IsKnown = true });

    void IAkkaLink.SendAgain(List<(int Lane, byte[] Message)> unsent)
    {
        // If several names of actor systems share the connection, all but one are wrong. Then the messages are reported as lost.
        if (Peers is [var peer])
            new UnsentMessages(refs, encoder.Protobuf, Link, peer).SendAgain(unsent);
    }

    void IAkkaLink.OnRemoved(string? refusal, MonotonicNanos now)
    {
        var why = Link.Services.IsShuttingDown ? Rejection.ShuttingDown
            : refusal is null ? (Rejection?)null
            : new(UnsentReason.NoAnswer, Link.Peer.IsUnadvertised ? "the connection of its process has ended" : refusal);
        Observer?.OnRemoved(Link);
        flows.OnRemoved();
        ties.Release();
        foreach (var peer in Peers)
        {
            peer.Snapshot =
                peer.Snapshot with { State = RouteState.Asked, Parameters = ConnectionParameters.None, EndPoint = null };
            peer.OverflowQueue.HasSentSystemMessage = false;
            if (why is { } final)
            {
                peer.OverflowQueue.Refuse(final, now);
                GiveUp(peer, final, includesSystem: true);
                Remove(peer);
            }
            else if (!TryRetire(peer))
            {
                // From this call on, another sender may own the peer.
                peer.Dial();
            }
        }
        Peers = [];
    }

    private static bool IsNeeded(RemotePeer peer) =>
        peer.IsUsed || peer.StandIn is not null || peer.OverflowQueue.Watches is { IsEmpty: false };

    private void TellApplication(MonotonicNanos? refusedAt, RouteWork work, MonotonicNanos now)
    {
        var allRefusedAt = (refusedAt ?? OnlyPathRefusedAt()) is { } last ? AllPortsRefusedAt(last, now) : null;
        foreach (var peer in Peers)
            peer.NoProcessTimes.Refused = allRefusedAt?.Value ?? PeerSnapshot.Never;
        var hasNoConnection = Link.Connection.State is OutboundState.BackingOff or OutboundState.Idle;
        if (Link.Route.Responds)
            ties.OnAnswer(Peers, now);
        else if (allRefusedAt is not null || Link.Events.HasShutDown || Link.Route.State == RouteState.AkkaRemote)
            ties.OnEnded(Link.Events.HasShutDown);
        else if (hasNoConnection || IsRemovedMember || IsSilentAndClosed())
            ties.Release();
        dials.OnTurn(Peers, allRefusedAt ?? RefusedInSilenceAt(), work.HasFlag(RouteWork.GiveUp), now);
    }

    // Messages still wait for UDP, which may work again. But the process has last needed TCP, and its port is closed.
    private MonotonicNanos? OnlyPathRefusedAt() =>
        Link.Dialing.NeedsTcp && !Link.Route.Responds ? Link.SecondPath.RefusedAt : null;

    // UDP gives no refusal behind a firewall, on the listener's socket, and when the limits for dials hold its Hellos back. So a
    // dial has failed if UDP is silent, and TCP refuses.
    private MonotonicNanos? RefusedInSilenceAt()
    {
        // UDP has a result of its own, such as a name that isn't known yet.
        if (Link.Waits.Unavailable is { IsRefusal: true })
            return null;
        return Link.SecondPath.RefusedAt is { } overTcp && Link.Route.WasSilentAt(overTcp) ? overTcp : null;
    }

    // A link that shares the listener's socket never learns that a UDP port is closed.
    private bool IsSilentAndClosed()
    {
        var isSilent = Link.Connection.State == OutboundState.Suspended && Link.Locator.SharesSocket;
        return isSilent && Link.SecondPath.RefusedAt > Link.Dialing.AnsweredAt;
    }

    /// <summary>When each port at which the node could answer has last refused; null if one of them hasn't.</summary>
    /// <param name="last">The last refusal of any port.</param>
    /// <param name="now">The current time.</param>
    private MonotonicNanos? AllPortsRefusedAt(MonotonicNanos last, MonotonicNanos now)
    {
        var usesUdp = Link.SecondPath.AllowsUdp && !Link.Dialing.NeedsTcp;
        var triesTcp = _local.HasTcp && !(departed.PausedUntil(Link.Peer) > now.Value);
        var overUdp = usesUdp ? Link.PortClosedAt : last;
        if ((triesTcp ? Link.SecondPath.RefusedAt : last) is not { } overTcp)
            return null;
        var both = overUdp < overTcp ? overUdp : overTcp;
        return Link.Dialing.AnsweredAt > both ? null : both;
    }

    /// <returns>Whether more of them can be queued at once.</returns>
    private bool SendWaiting(RemotePeer peer, RouteWork work, MonotonicNanos now)
    {
        var queue = peer.OverflowQueue;

        // Akka's own remoting must not call a serializer that is still busy with an earlier message for this node.
        var isPostponed = Link.Route.State == RouteState.AkkaRemote && peer.HasWaiting && peer.Turn.Postpones(peer);
        if (!isPostponed && queue.Send(Link.Route.State))
            return true;
        if (queue.SystemMessages > _local.Limits.SystemMessages && Uid.IsKnown)
        {
            quarantines.Begin(Peers, Uid, $"more than {_local.Limits.SystemMessages} system messages wait for it");
            GiveUp(peer, new(UnsentReason.Quarantined, ReasonText.NodeQuarantined), includesSystem: true);
        }
        else if (work.HasFlag(RouteWork.GiveUp) && peer.HasWaiting)
        {
            // The route doesn't know how long a system message has waited, because its time begins again with later messages.
            var isOverdue = queue.HasSystemMessageSince(now.Value - _local.Timeouts.System);
            var includesSystem = isOverdue || work.HasFlag(RouteWork.GiveUpSystem);

            // A refusal says nothing about later messages. They wait for the result of the next dial.
            var refusedAt = IsRemovedMember ? null : Link.RefusedAt;
            GiveUp(peer, reports.WhyGivenUp(peer, IsRemovedMember), includesSystem, until: refusedAt?.Value ?? long.MaxValue);
        }
        return false;
    }

    private void KeepWaiting(RemotePeer peer)
    {
        // Before the first answer, there is no process that could be quarantined for too many system messages.
        var queue = peer.OverflowQueue;
        var hasNeverAnswered = !Uid.IsKnown && Link.Route.IsUndecided;
        var refuses = hasNeverAnswered && queue.SystemMessages >= _local.Limits.SystemMessages;
        if (refuses != peer.Snapshot.RefusesSystemMessages)
            peer.Snapshot = peer.Snapshot with { RefusesSystemMessages = refuses };
        if (peer.HasWaiting)
            Rewrite(peer);
        if (queue.HasSentSystemMessage && Link.Connection.IsDrained)
            queue.HasSentSystemMessage = false;
    }

    /// <summary>Messages for a node that takes none must not cost those for other nodes.</summary>
    private void GiveWayIfSilent(RemotePeer peer, MonotonicNanos now)
    {
        // The first dial gets its time.
        var queue = peer.OverflowQueue;
        var isSilent = Link.Route.State != RouteState.AkkaRemote && !peer.Snapshot.IsFirstDial && Link.Connection.IsOverdue(now);
        queue.Limits.IsSilent = isSilent;
        queue.Limits.NoteConfirmed(Link.Connection, queue.HasWaiting, now);
        if (peers.Memory.CheckShortage() is { } shortSince)
            Link.Connection.HasAnsweredOrAsk(shortSince);
        if (!isSilent || peers.Memory.Missing == 0)
            return;
        if (!queue.Limits.MayAnswer || peers.Memory.IsNextToGiveWay(queue.Limits))
            queue.GiveWay(peers.Memory.Missing);

        // A send queue can only be given up as a whole. A lost system message would quarantine the node.
        var isUnreachable = Link.Connection.State == OutboundState.Suspended;
        if (isUnreachable && !queue.HasSentSystemMessage && peers.Memory.IsMuchOfMissing(Link.Connection.AllQueuedBytes))
            Link.Drop(UndeliveredReason.Displaced);
    }

    private void Remove(RemotePeer peer)
    {
        peers.Remove(peer);
        flows.OnRetired(peer);
    }

    private void ReportSilence(MonotonicNanos now)
    {
        var before = _silence;
        var current = (Uid, IsSilent: Link.Connection.IsOverdue(now));
        if (current == before)
            return;
        _silence = current;
        if (before.Uid.IsKnown && before.Uid != current.Uid)
            members?.OnSilence(Link.Name, before.Uid, isSilent: true);
        if (current.Uid.IsKnown)
            members?.OnSilence(Link.Name, current.Uid, current.IsSilent);
    }

    /// <summary>Publishes what has changed since the last turn.</summary>
    private void Publish(RemotePeer peer)
    {
        var known = peer.Snapshot;
        var state = Link.Route.State;
        var parameters = Link.Connection.Parameters;
        if (known.State == state && ReferenceEquals(known.Parameters, parameters)
            && ReferenceEquals(known.EndPoint, Link.Socket.EndPoint))
        {
            return;
        }
        var isOther = parameters.Uid != 0 && parameters.Uid != known.Incarnation?.Uid;
        peer.Snapshot = known with
        {
            State = state,
            IsLeftToAkka = state == RouteState.AkkaRemote || (known.IsLeftToAkka && !state.IsConnected()),
            Parameters = parameters,
            EndPoint = Link.Socket.EndPoint,
            Incarnation = isOther
                ? new Incarnation(peer, parameters.Uid, parameters.Features) { Lifetime = lifetimes.OfNewProcess(peer, Link) }
                : known.Incarnation,
        };
        if (peer.Snapshot.IsLeftToAkka != known.IsLeftToAkka)
            members?.OnTransportKnown();
        if (state.Responds() && !known.IsConnected)
            reports.OnConnected(peer, usesUdp: !Link.Route.UsesSecondPath && !Link.UsesTcp);
    }

    /// <summary>Messages for a process that has ended must not exhaust the memory of this one.</summary>
    private void LimitIfPortIsClosed(MonotonicNanos? refusedAt, MonotonicNanos now)
    {
        if (refusedAt is not { } refused)
        {
            _closedPort.Cancel();
            return;
        }
        if (_closedPort.Poll(refused.Value, now.Value) is { } until)
        {
            foreach (var peer in Peers)
                peer.OverflowQueue.LimitForClosedPort(until);
        }
        if (_closedPort.IsAsking || !Array.Exists(Peers, peer => peer.OverflowQueue.IsTooLongForClosedPort))
            return;
        _closedPort.OnAsked(Link.Connection.MinimumRtt, now.Value);
        Link.Dialing.AskAgain(Link.Connection, now);
    }

    /// <summary>A system that is connected to Akka's own remoting is asked at once. It may have no open port.</summary>
    private void CheckPassive()
    {
        if (Link.Route.State == RouteState.Asked && Array.Exists(Peers, peer => peer.HasWaiting && passive.Reaches(peer)))
            Link.Route.CheckSoon();
    }

    // A method of its own, so that other turns allocate no closure.
    private void Rewrite(RemotePeer peer) => peer.OverflowQueue.Writer.Rewrite(record => encoder.EncodeWaiting(record, peer));

    private void OnVacant(MonotonicNanos at) => Array.ForEach(Peers, peer => peer.NoProcessTimes.OnAllPaths = at.Value);

    /// <summary>Stops messages to Akka's own remoting at once, if an input has ended that state.</summary>
    private void LeaveAkkaRemote()
    {
        foreach (var peer in Peers.Where(peer => peer.Snapshot.UsesAkkaRemote))
            Publish(peer);
    }

    private void GiveUp(RemotePeer peer, Rejection why, bool includesSystem, long until = long.MaxValue)
    {
        var queue = peer.OverflowQueue;
        var systemMessages = queue.SystemMessages;
        queue.GiveUp(why, includesSystem, until);
        if (queue.SystemMessages < systemMessages)
            quarantines.OnSystemMessageLost(Link.Peer, Uid);
    }

    private void QuarantineIfIncomplete()
    {
        if (quarantines.IsIncomplete(Link.Peer, Uid))
            quarantines.Begin(Peers, Uid, "system messages to it were lost");
    }

    private bool TryRetire(RemotePeer peer)
    {
        // First, because another sender may connect to the address as soon as the peer is closed.
        lifetimes.Remember(peer, Link);
        if (peer.IsUsed || !peer.OverflowQueue.TryClose())
            return false;
        peer.Snapshot = new() { Link = Link };
        Remove(peer);
        return true;
    }
}
