using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Moves messages from the link that dials an address to the flows of its <see cref="Claimant"/>s, and back. The
/// <see cref="WayRule"/> decides. Owned by that link's sender.
/// </summary>
internal sealed class ClaimRouter(
    LocalNode local, FlowTable table, FlowMover mover, PassiveConnections passive, IMembers? members, KnownFlow knownFlow,
    OutboundLink link)
{
    private readonly ClaimRule _rule = new(silence: 2 * MonotonicNanos.ToNanos(link.Services.Settings.UnreachableTimeout));

    // Peers whose messages wait until those on a flow to the same process have arrived.
    private readonly List<(RemotePeer Peer, ClientFlow Flow)> _paused = [];

    // The process at the address (ulong.MaxValue: one without ActorUdp; 0: none), and since when that is known.
    private (ulong Uid, long Since) _atAddress = (0, link.Services.Clock.Now.Value);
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
        table.At(link.Peer).Any(claimant => claimant.Flow is { HasWaiting: true, Snapshot.IsConnected: false });

    /// <summary>Takes note of the route. Called in each turn, before <see cref="MoveMessages"/>.</summary>
    public void OnTurn(RouteWork work, MonotonicNanos now)
    {
        _now = now.Value;
        var route = link.Route;
        var uid = route.State == RouteState.AkkaRemote ? ulong.MaxValue : route.IsConnected ? link.Connection.RemoteUid : 0;
        if (uid != _atAddress.Uid)
            _atAddress = (uid, now.Value);
        _givesUp = work.HasFlag(RouteWork.GiveUp);
        _hasFailed = uid == 0 && (_givesUp || IsOtherNode || HasNoAnswer(now.Value - _atAddress.Since));
        IsSearching = IsSearching && uid == 0 && (!_hasFailed || AwaitsFlow);
        NextTimeout = IsSearching ? now.Value + ClaimRule.Grace : Deadline.Never;
        if (_paused.Count > 0)
            Resume(all: false);
    }

    /// <summary>Moves the messages of a peer that belong elsewhere. Called before its snapshot is published.</summary>
    public void MoveMessages(RemotePeer peer, MonotonicNanos now)
    {
        var isPublished = peer.Snapshot.IsConnected && ReferenceEquals(peer.Snapshot.Parameters, link.Connection.Parameters);
        if (link.Route.IsConnected && !isPublished)
            EndFlows(peer);
        var before = peer.StandIn;
        var standIn = _atAddress.Uid == 0 ? ChooseStandIn(peer, now.Value) : null;
        if (standIn is null && before is null && peer.OverflowQueue.Processes.Count == 0)
            return;
        List<Claimant> leaving = [];
        foreach (var (process, since) in peer.OverflowQueue.Processes.Waiting)
        {
            var claimant = (Claimant)process;
            var way = WayOf(peer, claimant);
            if (way == ProcessWay.Flow)
                leaving.Add(claimant);
            else if (way == ProcessWay.Wait)
                NextTimeout = Math.Min(NextTimeout, ClaimRule.Grace + (now.Value - since < ClaimRule.Grace ? since : now.Value));
        }
        if (leaving.Count == 0 && standIn == before?.Process)
            return;
        IsSearching |= _atAddress.Uid == 0;
        NextTimeout = Math.Min(NextTimeout, now.Value + ClaimRule.Grace);
        mover.Move(peer, leaving, standIn, now);

        // That may have collected further messages.
        if (leaving.Count > 0)
            MoveMessages(peer, now);
    }

    /// <summary>Tells a peer's queue how its messages for each process travel. Called before they leave.</summary>
    public void Decide(RemotePeer peer)
    {
        var mayLeave = link.Route.IsConnected || link.Route.State == RouteState.AkkaRemote;
        if (mayLeave && peer.OverflowQueue.Processes.Count > 0)
            peer.OverflowQueue.Processes.Decide(WayFrom(peer));
    }

    /// <summary>Lets the messages of peers continue that have waited for a flow.</summary>
    /// <param name="all">Whether the link ends. Otherwise, only those continue whose flow has ended.</param>
    public void Resume(bool all) => _paused.RemoveAll(paused =>
    {
        var hasEnded = paused.Flow.IsRetired;
        if (hasEnded || all)
            paused.Peer.OverflowQueue.ResumeAll(hasEnded ? paused.Flow.Returned : []);
        return hasEnded || all;
    });

    // A method of its own, so that other turns allocate no closure.
    private Func<PeerProcess, ProcessWay> WayFrom(RemotePeer peer) => process => WayOf(peer, (Claimant)process);

    private ProcessWay WayOf(RemotePeer peer, Claimant claimant) =>
        WayRule.OfWaiting(FactsOf(peer.OverflowQueue.Processes, claimant));

    private WaitingFacts FactsOf(WaitingProcesses waiting, Claimant claimant)
    {
        if (_atAddress.Uid == claimant.Uid)
            return new() { HasAddress = true };
        var otherAnswers = link.Route.State == RouteState.AkkaRemote || (link.Route.Responds && link.Connection.Epoch != 0);
        var since = waiting.SinceOf(claimant) ?? _now;
        return new()
        {
            FollowsUndecided = _atAddress.Uid == 0 && waiting.SharesLaneWithAddress(claimant),
            HasFlow = claimant.Flow is not null,
            BesideOther = otherAnswers ? _rule.BesideOther(claimant.Claim, _atAddress.Since, _now) : null,
            IsDialOverdue = !otherAnswers && IsOverdue(claimant, since),
            Runs = MayUseFlow(claimant, since),
        };
    }

    private bool IsOverdue(Claimant claimant, long since) =>
        HasFailedFor(claimant) || _now - since >= (PrefersAddress(claimant) ? ClaimRule.DialTimeout : ClaimRule.Grace);

    // A process that has answered the dial is about to be connected.
    private bool MayUseFlow(Claimant claimant, long since) =>
        link.Connection.AnsweredUid != claimant.Uid && _rule.Runs(claimant.Claim, since, _now);

    // An earlier failure may be from before the process started. Its connection has caused another dial.
    private bool HasFailedFor(Claimant claimant) =>
        _givesUp || (_hasFailed && _now - claimant.Connection?.AcceptedAt >= ClaimRule.Grace);

    private bool HasNoAnswer(long waited)
    {
        if (link.Connection.State == OutboundState.Proving || link.Route.UsesSecondPath)
            return false;

        // A port that has accepted a connection may be a proxy's, so it only doubles the time.
        if (link.SecondPath.IsPortOpen)
            return waited >= 2 * ClaimRule.DialTimeout;
        var hasTriedTcp = link.Route.WasMissing || !local.HasTcp;
        var isRefused = hasTriedTcp && link.Waits.Unavailable is { IsRefusal: true };
        return isRefused || waited >= ClaimRule.DialTimeout;
    }

    /// <summary>Whether the dial is likely to succeed late.</summary>
    private bool PrefersAddress(Claimant claimant) =>
        link.Route.State == RouteState.Settling || members?.Reserves(link.Peer) == true;

    /// <summary>
    /// The process that gets the messages that only name the address: the first one, for as long as it is heard.
    /// </summary>
    private Claimant? ChooseStandIn(RemotePeer peer, long now)
    {
        var current = (Claimant?)peer.StandIn?.Process;
        if (current is null && (!peer.OverflowQueue.Processes.HasAddress || local.Inbound.DialersAt(link.Peer) is []))
            return null;
        if (current is null)
            NextTimeout = Math.Min(NextTimeout, now + ClaimRule.Grace);

        // The link itself is about to reach the node.
        if (passive.Reaches(peer) || knownFlow.Exists || link.SecondPath.Flow is not null)
            return null;
        var heard = table.At(link.Peer)
            .Where(claimant => claimant.MayBe(peer.Address) && claimant.Claim.HeardAt > Origin.Recently(local, now))
            .OrderBy(claimant => claimant == current ? long.MinValue : claimant.Since)
            .ToList();
        if (heard is not [var first, ..])
            return current;
        var isOverdue = current is not null || HasFailedFor(first);
        var keepsPlace = ClaimRule.KeepsPlace(
            first.Claim, heard.Skip(1).Select(other => other.Since).DefaultIfEmpty(long.MinValue).Max());
        return isOverdue && keepsPlace && MayUseFlow(first, _atAddress.Since) ? first : null;
    }

    /// <summary>
    /// The dial has reached a process. From now on, it gets all its messages on this link, after those on its flow.
    /// </summary>
    private void EndFlows(RemotePeer peer)
    {
        foreach (var claimant in table.At(link.Peer).Where(claimant => claimant.Uid == _atAddress.Uid))
        {
            claimant.OnDialed();
            if (claimant.Flow is not { } flow || !flow.Address.Equals(peer.Address))
                continue;

            // It may just have retired.
            if (table.ClientOf(flow) is not { } client)
                continue;
            peer.OverflowQueue.PauseAll();
            _paused.Add((peer, client));
            claimant.Leave(flow);
            client.ReturnTo(peer);
        }
    }
}
