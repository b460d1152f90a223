using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Reaches a node that can't be dialed, over the <i>flow</i> that it has opened.
/// This is all that a link needs to know about that. Owned by the link's sender.
/// </summary>
/// <remarks>
/// A dialer only <i>claims</i> its address, so there are two cases:
/// <list type="number">
/// <item>
/// The process is known to have the address, because it has answered there or is a member. Then its flow is just another path for
/// the link's connection, and no message moves (<see cref="KnownFlow"/>).
/// </item>
/// <item>
/// Nothing proves the claim, and several processes may make it. One connection can't lead to all of them. So each gets a peer and
/// a link of its own, and its messages move there (<see cref="ClaimRouter"/>).
/// </item>
/// </list>
/// </remarks>
internal sealed class LinkFlows
{
    private readonly OutboundLink _link;
    private readonly RemotePeers _peers;
    private readonly FlowTable _table;
    private readonly UndialableMembers _undialable;
    private readonly KnownFlow _known;
    private readonly ClaimRouter _router;

    public LinkFlows(
        OutboundLink link, LocalNode local, RemotePeers peers, FlowTable table, FlowMover mover, PassiveConnections passive,
        IPortChecker ports, IMembers? members, UndialableMembers undialable)
    {
        _link = link;
        _peers = peers;
        _table = table;
        _undialable = undialable;
        _known = new(local, members, undialable, ports, link);
        _router = new(local, table, mover, passive, members, _known, link);
    }

    /// <inheritdoc cref="ClaimRouter.IsSearching"/>
    public bool IsSearching => _router.IsSearching;

    /// <inheritdoc cref="KnownFlow.Exists"/>
    public bool HasKnownFlow => _known.Exists;

    /// <inheritdoc cref="IAkkaLink.IsHeardOnFlow"/>
    public bool IsHeard => _known.IsHeard;

    /// <inheritdoc cref="UndialableMembers.MayRun"/>
    public bool MayBeUndialable => _undialable.MayRun(_link);

    /// <inheritdoc cref="IAkkaLink.MayBeClient"/>
    /// <remarks>
    /// The connection of a process that has crashed stays for a while, also after the link that had reached it.
    /// </remarks>
    public bool MayBeClient => _table.At(_link.Peer).Any(claimant => claimant.Claim is { WasDialed: false } or { HadFlow: true });

    /// <summary>When a decision may be due.</summary>
    public long NextTimeout => Math.Min(_router.NextTimeout, _known.NextTimeout);

    /// <summary>Takes note of the route. Called once in each turn, before the other methods.</summary>
    /// <param name="work">What the route has decided.</param>
    /// <param name="isUsed">Whether Akka's messages use the link.</param>
    /// <param name="now">The current time.</param>
    public void OnTurn(RouteWork work, bool isUsed, MonotonicNanos now)
    {
        if (isUsed)
            _known.OnTurn(now);
        _router.OnTurn(work, now);
    }

    /// <summary>Moves the messages of a peer that belong to a flow. Called before its snapshot is published.</summary>
    public void MoveMessages(RemotePeer peer, MonotonicNanos now)
    {
        if (peer.Process is null)
            _router.MoveMessages(peer, now);
    }

    /// <inheritdoc cref="ClaimRouter.Decide"/>
    public void Decide(RemotePeer peer) => _router.Decide(peer);

    /// <summary>
    /// The waiting messages of a peer have had their turn. A link over a flow ends if it isn't needed any more.
    /// </summary>
    public void EndTurn(RemotePeer peer, MonotonicNanos now)
    {
        if (!peer.HasWaiting)
            peer.OverflowQueue.Processes.Remove(static _ => true);
        _table.ClientOf(peer)?.OnTurn(_link, isStandIn: _peers.Find(peer.Address)?.StandIn == peer, now);
    }

    public void OnRetired(RemotePeer peer) => _table.OnRetired(peer);

    /// <summary>The link ends. No message waits for a flow any more.</summary>
    public void OnRemoved() => _router.Resume(all: true);
}
