using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Akka's part of a link. It lets the messages of its peers follow the route, and publishes their snapshots. Usually, it has one
/// <see cref="RemotePeer"/>: others have a wrong system name, or that of an earlier process. Owned by the link's sender, except
/// for <see cref="Peers"/>. When the link ends, each peer is retired, or moves to a new link.
/// </summary>
internal sealed class AkkaLink(DirectRemoting remoting, PeerLink link) : IAkkaLink
{
    private volatile RemotePeer[] _peers = [];

    // The system that has answered that it doesn't have ActorUdp.
    private Address? _plain;
    private ulong _barriers;

    // The system that is connected to Akka's own remoting from this address, and the peers that had other names by then.
    private (Address? System, RemotePeer[] Others) _dialer = (null, []);

    /// <summary>Any thread.</summary>
    public RemotePeer[] Peers => _peers;

    /// <summary>
    /// The peers that may be asked through Akka's own remoting. Akka opens a connection for each name. The system that gets one
    /// for another name stops reading the connection that it has opened, so no message would reach it any more.
    /// </summary>
    public IEnumerable<RemotePeer> Candidates => _peers.Except(_dialer.Others);

    public bool IsExpected => Router.IsSearching
        || Array.Exists(_peers, peer => peer.OverflowQueue.IsUsed || peer.StandIn is not null || peer.Client is { HasWatches: true });

    public bool IsUsed => _peers is [_, ..];

    public long NextTimeout => Math.Min(Router.NextTimeout, Flow.NextTimeout);

    public ClaimRouter Router { get; } = new(remoting, link);

    public HolderFlow Flow { get; } = new(remoting, link);

    /// <summary>Any thread.</summary>
    public IPeerObserver? Observer => remoting.Cluster?.ObserverOf(link.Peer);

    /// <summary>Whether messages for the node aren't confirmed yet.</summary>
    public bool IsAwaited => Array.Exists(_peers, peer => peer.IsHolding) || !link.Connection.IsDrained;

    /// <summary>Whether the cluster has removed the node, and no other process has connected from its address since then.</summary>
    public bool IsRemovedMember => Array.Exists(_peers, peer => peer.Snapshot.Removed is { IsKnown: true } removed
        && (link.Core.Peers.DialersAt(link.Peer) is not [var latest, ..] || AkkaUid.In(latest.Connection.Peer.Uid) == removed));

    /// <summary>The process that the link was last connected to.</summary>
    public AkkaUid Uid => AkkaUid.In(link.Connection.RemoteUid);

    /// <summary>The node of a link. Only its sender's turn may call this.</summary>
    public static AkkaLink Of(PeerLink link) => (AkkaLink)link.Owner.Checked(link.Node!);

    /// <summary>The next number for a barrier on the link. Any thread.</summary>
    public ulong NextBarrier() => Interlocked.Increment(ref _barriers);

    /// <summary>Takes a new peer, or one whose last link has ended.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="since">When it has asked for this link.</param>
    /// <param name="now">The current time.</param>
    public void Adopt(RemotePeer peer, MonotonicNanos since, MonotonicNanos now)
    {
        var wasConnected = link.Route.IsConnected;
        link.Turn.Routing.OnNamed(link.Connection, isFirst: _peers is [], since, now);
        _peers = [.. _peers, peer];
        peer.OverflowQueue.Owner = link.Owner;
        peer.Snapshot = peer.Snapshot with { Link = link };
        if (wasConnected)
            QuarantineIfIncomplete();

        // Until now, new messages have woken the last link, or none.
        link.Wake();
    }

    /// <summary>
    /// The cluster has removed the node. If it is still running, it gets messages until it ends: singletons hand over their state.
    /// Otherwise, nobody waits for it any more.
    /// </summary>
    public void OnMemberRemoved(RemotePeer peer, AkkaUid uid)
    {
        if ((Uid.IsKnown && Uid != uid) || link.Route.State == RouteState.Plain)
            return;
        peer.Snapshot = peer.Snapshot with { Removed = uid };
        if (link.Route is { IsConnected: true, Responds: false } && IsRemovedMember)
            link.Drop(UndeliveredReason.Closed);
    }

    /// <summary>The cluster has a new member at this address, or a process there has answered.</summary>
    public void ForgetRemoval() => Array.ForEach(_peers, peer => peer.Snapshot = peer.Snapshot with { Removed = default });

    /// <summary>The node has answered that it doesn't have ActorUdp.</summary>
    public void OnTransportMissing(Address system, MonotonicNanos now)
    {
        remoting.Departed.Remove(link.Peer);
        if (!link.Turn.Routing.OnTransportMissing(link.Connection, now))
            return;
        _plain = system;
        link.DialLimits.OnResting();
        Array.ForEach(_peers, peer => remoting.Events.Announce(peer, isAssociated: false));
        remoting.Log.Info("{Node} doesn't use ActorUdp. Messages to it use Akka.Remote.", system);
    }

    /// <summary>The node sends messages over this transport, so it has ActorUdp.</summary>
    /// <remarks>Messages that still travel through Akka's own remoting must arrive first. The answer to a question follows them.</remarks>
    public void OnInbound(MonotonicNanos now)
    {
        link.Route.OnPeerDialed(now);
        LeavePlain();
    }

    /// <summary>A system has connected to Akka's own remoting.</summary>
    public void OnAssociated(Address system, MonotonicNanos now)
    {
        CheckPassive();
        _dialer = (system, Array.FindAll(_peers, peer => peer.Address.System != system.System));
        if (!Candidates.Any())
            link.Route.Fire(RouteInput.SecondPathFailed, now);
    }

    /// <summary>Akka's own connection to a system has ended. No message that travelled through it can arrive any more.</summary>
    public void OnDisassociated(Address system, MonotonicNanos now)
    {
        if (system.Equals(_dialer.System))
            _dialer = (null, []);
        if (system.Equals(_plain))
            link.Route.Fire(RouteInput.PlainEnded, now);
        LeavePlain();
    }

    /// <summary>A connection over TCP that began at some time has failed.</summary>
    public void OnTcpFailed(MonotonicNanos began) => Array.ForEach(_peers, peer => peer.AbsenceTimes.OnTcp = began.Value);

    /// <summary>At some time, Akka's own remoting would have dropped a message to the node.</summary>
    public void OnGated(MonotonicNanos at) => Array.ForEach(_peers, peer => peer.AbsenceTimes.Gated = at.Value);

    /// <summary>Makes dead letters of the waiting messages of all peers.</summary>
    /// <returns>The number of messages, without system messages.</returns>
    public int GiveUp(Rejection why) => _peers.Sum(peer => GiveUp(peer, why, includesSystem: true));

    void IAkkaLink.Collect(MonotonicNanos now)
    {
        foreach (var peer in _peers)
        {
            peer.OverflowQueue.TakePrepared();
            if (peer.OverflowQueue.Collect(now) is not { } since || link.Route.IsConnected)
                continue;
            peer.Snapshot = peer.Snapshot with { HeldAt = since };
            link.Route.OnMessageWaits(new(since));
            CheckPassive();
        }
    }

    bool IAkkaLink.OnTurn(RouteWork work, MonotonicNanos now)
    {
        var more = false;
        if (!remoting.Local.HasTcp && link.Connection.State == OutboundState.BackingOff && link.Waits.Unavailable is { IsRefusal: true })
            OnVacant(now);
        Observer?.OnTurn(link, now);
        if (IsUsed)
            Flow.OnTurn(now);
        Router.OnTurn(work, now);
        foreach (var peer in _peers)
        {
            var queue = peer.OverflowQueue;
            if (peer.Client is null)
                Router.Route(peer, now);
            Publish(peer);
            peer.Report.CheckThrottle();
            if (queue.Move(link.Route.State))
            {
                more = true;
            }
            else if (queue.SystemMessages > remoting.Local.Limits.SystemMessages && Uid.IsKnown)
            {
                remoting.Quarantines.Begin(_peers, Uid, $"more than {remoting.Local.Limits.SystemMessages} system messages wait for it");
                GiveUp(peer, new(UnsentReason.Quarantined, ReasonText.NodeQuarantined), includesSystem: true);
            }
            else if (work.HasFlag(RouteWork.GiveUp) && peer.IsHolding)
            {
                // The route doesn't know how long a system message has waited, because its time begins again with later messages.
                var isOverdue = queue.HoldsSystemMessageSince(now.Value - remoting.Local.Patience.System);
                GiveUp(peer, peer.Report.WhyGivenUp(this), isOverdue || work.HasFlag(RouteWork.GiveUpSystem));
            }
            var refuses = queue.SystemMessages >= remoting.Local.Limits.SystemMessages && !Uid.IsKnown && link.Route.IsUndecided;
            if (refuses != peer.Snapshot.RefusesSystemMessages)
                peer.Snapshot = peer.Snapshot with { RefusesSystemMessages = refuses };
            queue.RenewOutdated();
            queue.HasSentSystemMessage = queue.HasSentSystemMessage && !link.Connection.IsDrained;
            if (!peer.IsHolding)
                queue.Claims.Remove(static _ => true);
            peer.Client?.OnTurn(link, now);
        }
        return more;
    }

    void IAkkaLink.OnEvent(in ConnectionEvent happened)
    {
        switch (happened.Kind)
        {
            case ConnectionEventKind.Connected:
                ForgetRemoval();
                remoting.Departed.Remove(link.Peer);
                remoting.Farewells.Remove(link.Peer);
                QuarantineIfIncomplete();
                break;
            case ConnectionEventKind.TlsFailed:
                link.Route.OnTlsFailed(link.Core.Clock.Now);
                break;
            case ConnectionEventKind.Rejected when happened.Text == OutboundConnection.BlockedHere:
                // Akka's log says that all messages to it become dead letters.
                GiveUp(new(UnsentReason.Quarantined, ReasonText.NodeQuarantined) { IsKnown = true });
                break;
            case ConnectionEventKind.Rejected when happened is { Reject: RejectReason.Refused, Text: RefusalText.Removed }:
                remoting.Cluster?.OnRemovedBy(link.Peer, AkkaUid.In(happened.PeerUid));
                break;
            case ConnectionEventKind.Undelivered when happened.Undelivered != UndeliveredReason.PeerRestarted
                && Array.Exists(_peers, peer => peer.OverflowQueue.HasSentSystemMessage):
                remoting.Quarantines.OnSystemMessageLost(link.Peer, Uid);
                break;
            case ConnectionEventKind.ClosedByPeer when happened.Close == CloseReason.Shutdown:
                remoting.Departed.Add(link.Peer, link.UsesTcp);
                link.Route.Fire(RouteInput.SecondPathFailed, link.Core.Clock.Now);
                OnVacant(link.Core.Clock.Now);
                break;
        }
        foreach (var peer in _peers)
            peer.Report.OnEvent(this, happened);

        // The systems with earlier names no longer exist.
        if (happened.Kind == ConnectionEventKind.Restarted && _peers is [.. var earlier, var newest])
            _peers = [.. earlier.Where(peer => !TryRetire(peer)), newest];
    }

    void IAkkaLink.SendAgain(List<(int Lane, byte[] Message)> unread)
    {
        // If several names of actor systems share the connection, all but one are wrong. Then the messages are reported as lost.
        if (_peers is [var peer])
            new UnreadMessages(remoting, link, peer).SendAgain(unread);
    }

    void IAkkaLink.OnRemoved(string? refusal, MonotonicNanos now)
    {
        var why = link.Core.IsShuttingDown ? Rejection.ShuttingDown
            : refusal is null ? (Rejection?)null
            : new(UnsentReason.NoAnswer, link.Peer.IsUnadvertised ? "the connection of its process has ended" : refusal);
        Observer?.OnRemoved(link);
        Router.Resume(all: true);
        foreach (var peer in _peers)
        {
            peer.Snapshot = peer.Snapshot with { State = RouteState.Asked, Terms = ConnectionTerms.None, EndPoint = null };
            peer.OverflowQueue.HasSentSystemMessage = false;
            if (why is { } final)
            {
                peer.OverflowQueue.Refuse(final, now);
                GiveUp(peer, final, includesSystem: true);
                remoting.Peers.Remove(peer);
            }
            else if (!TryRetire(peer))
            {
                // From this call on, another sender may own the peer.
                peer.Dial();
            }
        }
        _peers = [];
    }

    /// <summary>Publishes what has changed since the last turn.</summary>
    private void Publish(RemotePeer peer)
    {
        var (known, state, terms) = (peer.Snapshot, link.Route.State, link.Connection.Terms);
        if (known.State == state && ReferenceEquals(known.Terms, terms) && ReferenceEquals(known.EndPoint, link.EndPoint))
            return;
        var isOther = terms.Uid != 0 && terms.Uid != known.Incarnation?.Uid;
        peer.Snapshot = known with
        {
            State = state,
            Terms = terms,
            EndPoint = link.EndPoint,
            Incarnation = isOther ? new Incarnation(peer, terms.Uid, terms.Features) { Lifetime = LifetimeOf(peer) } : known.Incarnation,
        };
        if (state.Responds() && !known.IsConnected)
            peer.Report.OnConnected(usesUdp: !link.Route.UsesSecondPath && !link.UsesTcp);
    }

    /// <summary>A system that is connected to Akka's own remoting is asked at once. It may have no open port.</summary>
    private void CheckPassive()
    {
        if (link.Route.State == RouteState.Asked && Array.Exists(_peers, peer => peer.IsHolding && remoting.Passive.Reaches(peer)))
            link.Route.CheckSoon();
    }

    private void OnVacant(MonotonicNanos at) => Array.ForEach(_peers, peer => peer.AbsenceTimes.OnAllPaths = at.Value);

    /// <summary>What is known about the start of the process that has just answered for the first time.</summary>
    private Lifetime LifetimeOf(RemotePeer peer)
    {
        var uid = link.Connection.RemoteUid;
        var (after, closedAt) = (peer.AbsenceTimes.OnAllPaths, peer.AbsenceTimes.OnTcp);
        if ((LastProcessOf(peer) ?? remoting.Peers.RememberedAt(peer.Address)) is { } last)
            after = Math.Max(after, last.Uid == uid ? last.StartedAfter : last.HeardAt);

        // It may have run while this node couldn't reach it.
        foreach (var dialer in link.Core.Peers.DialersAt(link.Peer).Where(dialer => dialer.Connection.Peer.Uid == uid))
            (after, closedAt) = (Math.Min(after, dialer.AcceptedAt), Math.Min(closedAt, dialer.AcceptedAt));
        return new(uid, after, link.Core.Clock.Now.Value) { Tcp = (closedAt, new(() => CheckPort(peer))) };
    }

    private LastProcess? LastProcessOf(RemotePeer peer)
    {
        var heard = link.Connection.Heard;
        return peer.Snapshot.Incarnation is { Lifetime: var lifetime, Uid: var uid }
            ? new(uid, lifetime.StartedAfter, heard.Uid == uid ? heard.At.Value : lifetime.AnsweredAt)
            : null;
    }

    // Not on the transport's thread, because sockets call listeners.
    private Task<PortCheck> CheckPort(RemotePeer peer)
    {
        var check = Task.Run(() => remoting.Ports.RunAsync(peer.Name, accepted: static () => { }));
        check.ContinueWith(_ => peer.Wake(), TaskScheduler.Default);
        return check;
    }

    /// <summary>Stops messages to Akka's own remoting at once, if an input has ended that state.</summary>
    private void LeavePlain()
    {
        foreach (var peer in _peers.Where(peer => peer.Snapshot.IsPlain))
            Publish(peer);
    }

    private int GiveUp(RemotePeer peer, Rejection why, bool includesSystem)
    {
        if (includesSystem && peer.OverflowQueue.SystemMessages > 0)
            remoting.Quarantines.OnSystemMessageLost(link.Peer, Uid);
        return peer.OverflowQueue.GiveUp(why, includesSystem);
    }

    private void QuarantineIfIncomplete()
    {
        if (remoting.Quarantines.IsIncomplete(link.Peer, Uid))
            remoting.Quarantines.Begin(_peers, Uid, "system messages to it were lost");
    }

    private bool TryRetire(RemotePeer peer)
    {
        // First, because another sender may connect to the address as soon as the peer is closed.
        if (peer.Claimant is null && LastProcessOf(peer) is { } last)
            remoting.Peers.Remember(peer.Address, last);
        if (peer.OverflowQueue.IsUsed || !peer.Forwarded.TryClose())
            return false;
        peer.Snapshot = new() { Link = link };
        remoting.Peers.Remove(peer);
        return true;
    }
}
