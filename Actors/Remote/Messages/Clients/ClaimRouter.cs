using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Moves messages from the link that dials an address to the flows of its <see cref="Claimant"/>s, and back. The
/// <see cref="ClaimRule"/> decides. Owned by that link's sender.
/// </summary>
internal sealed class ClaimRouter(DirectRemoting remoting, PeerLink link)
{
    /// <summary>How many heartbeat intervals a connection that works may be silent. An idle one sends after two.</summary>
    public const int IdleIntervals = 3;

    private readonly ClaimRule _rule = new(silence: 2 * MonotonicNanos.ToNanos(link.Core.Settings.UnreachableTimeout));

    // Peers whose messages wait until those on a flow to the same process have arrived.
    private readonly List<(RemotePeer Peer, RemotePeer Flow)> _paused = [];

    // The process at the address (ulong.MaxValue: one without ActorUdp; 0: none), and since when that is known.
    private (ulong Uid, long Since) _holder = (0, link.Core.Clock.Now.Value);
    private bool _hasFailed;
    private bool _givesUp;
    private long _now;

    /// <summary>Whether the dial goes on although its messages have left. It may still find their process.</summary>
    public bool IsSearching { get; private set; }

    /// <summary>When a decision may be due.</summary>
    public long NextTimeout { get; private set; } = Deadline.Never;

    private bool IsOtherNode => link.Waits.Unavailable?.Reject is RejectReason.SelfConnect or RejectReason.WrongAddress;

    // A flow may only work towards this node. Until it has answered, the address may still be the only way.
    private bool AwaitsFlow =>
        Claimant.At(remoting, link.Peer).Any(claimant => claimant.Flow is { IsHolding: true, Snapshot.IsConnected: false });

    /// <summary>Takes note of the route. Called in each turn, before <see cref="Route"/>.</summary>
    public void OnTurn(RouteWork work, MonotonicNanos now)
    {
        (var route, _now) = (link.Route, now.Value);
        var uid = route.State == RouteState.Plain ? ulong.MaxValue : route.IsConnected ? link.Connection.RemoteUid : 0;
        if (uid != _holder.Uid)
            _holder = (uid, now.Value);
        _givesUp = work.HasFlag(RouteWork.GiveUp);
        _hasFailed = uid == 0 && (_givesUp || IsOtherNode || HasNoAnswer(now.Value - _holder.Since));
        IsSearching = IsSearching && uid == 0 && (!_hasFailed || AwaitsFlow);
        NextTimeout = IsSearching ? now.Value + ClaimRule.Grace : Deadline.Never;
        if (_paused.Count > 0)
            Resume(all: false);
    }

    /// <summary>Moves the messages of a peer that belong elsewhere. Called before its snapshot is published.</summary>
    public void Route(RemotePeer peer, MonotonicNanos now)
    {
        if (link.Route.IsConnected && !(peer.Snapshot.IsConnected && ReferenceEquals(peer.Snapshot.Terms, link.Connection.Terms)))
            EndFlows(peer);
        var (before, standIn) = (peer.StandIn, _holder.Uid == 0 ? ChooseStandIn(peer, now.Value) : null);
        if (standIn is null && before is null && peer.OverflowQueue.Claims.Count == 0)
            return;
        List<Claimant> leaving = [];
        foreach (var (claimant, since) in peer.OverflowQueue.Claims.Waiting)
        {
            var way = WayOf(peer, claimant);
            if (way == ClaimWay.Flow)
                leaving.Add(claimant);
            else if (way == ClaimWay.Wait)
                NextTimeout = Math.Min(NextTimeout, ClaimRule.Grace + (now.Value - since < ClaimRule.Grace ? since : now.Value));
        }
        if (leaving.Count == 0 && standIn == before?.Claimant)
            return;
        IsSearching |= _holder.Uid == 0;
        NextTimeout = Math.Min(NextTimeout, now.Value + ClaimRule.Grace);
        peer.Redirect(leaving, standIn, now);

        // That may have collected further messages.
        if (leaving.Count > 0)
            Route(peer, now);
    }

    /// <summary>How the waiting messages for a process travel.</summary>
    public ClaimWay WayOf(RemotePeer peer, Claimant claimant)
    {
        var now = _now;
        if (_holder.Uid == claimant.Uid)
            return ClaimWay.Address;
        if (claimant.Flow is not null)
            return ClaimWay.Flow;
        if (link.Route.State == RouteState.Plain || (link.Route.Responds && link.Connection.Epoch != 0))
            return _rule.Decide(claimant.Claim, Holder.Other, _holder.Since, isOverdue: false, now);
        var since = peer.OverflowQueue.Claims.SinceOf(claimant) ?? now;
        var isOverdue = HasFailedFor(claimant) || now - since >= ClaimRule.DialPatience
            || (now - since >= ClaimRule.Grace && !PrefersAddress(peer, claimant));
        return _rule.Decide(claimant.Claim, HolderFor(claimant), since, isOverdue, now);
    }

    /// <summary>Lets the messages of peers continue that have waited for a flow.</summary>
    /// <param name="all">Whether the link ends. Otherwise, only those continue whose flow has ended.</param>
    public void Resume(bool all) => _paused.RemoveAll(paused =>
    {
        var hasEnded = paused.Flow.IsRetired;
        if (hasEnded || all)
            paused.Peer.OverflowQueue.ResumeAll(hasEnded ? paused.Flow.Client!.Returned : []);
        return hasEnded || all;
    });

    private Holder HolderFor(Claimant claimant) => link.Connection.AnsweredUid == claimant.Uid ? Holder.Answering : Holder.Unknown;

    // An earlier failure may be from before the process started. Its connection has caused another dial.
    private bool HasFailedFor(Claimant claimant) => _givesUp || (_hasFailed && _now - claimant.Connection?.AcceptedAt >= ClaimRule.Grace);

    // A port that has accepted a connection may be a proxy's, so it only doubles the time.
    private bool HasNoAnswer(long waited) => link.Connection.State != OutboundState.Proving && !link.Route.UsesSecondPath
        && (waited >= (link.SecondPath.Problem is null ? 1 : 2) * ClaimRule.DialPatience
            || (link.Waits.Unavailable is { IsRefusal: true } && link.SecondPath.Problem is null && (link.Route.WasMissing || !remoting.Local.HasTcp)));

    /// <summary>Whether the dial is likely to succeed late, or earlier messages to the same actors need its result.</summary>
    private bool PrefersAddress(RemotePeer peer, Claimant claimant) =>
        link.Route.State == RouteState.Settling || claimant.Connection?.Path.IsTcp == true
        || remoting.Cluster?.Reserves(link.Peer) == true || peer.OverflowQueue.Claims.SharesLaneWithAddress(claimant);

    /// <summary>The process that gets the messages that only name the address.</summary>
    private Claimant? ChooseStandIn(RemotePeer peer, long now)
    {
        var current = peer.StandIn?.Claimant;
        if (current is null && (!peer.OverflowQueue.Claims.HasAddress || link.Core.Peers.DialersAt(link.Peer) is []))
            return null;
        if (current is not null && !peer.AllowsStandIn(current))
            current = null;
        if (current is null)
            NextTimeout = Math.Min(NextTimeout, now + ClaimRule.Grace);
        var recently = now - (IdleIntervals * MonotonicNanos.ToNanos(link.Core.Settings.HeartbeatInterval));
        Claimant[] newestFirst = [.. Claimant.At(remoting, link.Peer).Where(peer.AllowsStandIn).Where(MayUseFlow)];

        // As with Akka's own remoting, the newest client wins.
        if (newestFirst is not [{ IsMember: true }, ..])
            return newestFirst.FirstOrDefault() ?? current;

        // Anybody can learn the UID of a member, so a later claim doesn't displace one that is still heard.
        return newestFirst.Contains(current) ? current : newestFirst[^1];

        bool MayUseFlow(Claimant claimant)
        {
            var claim = claimant.Claim;
            var isOverdue = current is not null || HasFailedFor(claimant);
            return claim.HeardAt > recently && _rule.Decide(claim, HolderFor(claimant), _holder.Since, isOverdue, now) == ClaimWay.Flow;
        }
    }

    /// <summary>The dial has reached a process. From now on, it gets all its messages on this link, after those on its flow.</summary>
    private void EndFlows(RemotePeer peer)
    {
        foreach (var claimant in Claimant.At(remoting, link.Peer).Where(claimant => claimant.Uid == _holder.Uid))
        {
            claimant.OnDialed();
            if (claimant.Flow is not { } flow || !flow.Address.Equals(peer.Address))
                continue;
            peer.OverflowQueue.PauseAll();
            _paused.Add((peer, flow));
            claimant.LeaveFlow(flow);
            flow.Client!.ReturnTo(peer);
        }
    }
}
