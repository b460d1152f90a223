using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Gives the <see cref="WayRule"/> the facts about a new message. It is the only stage that knows which process claims an address.
/// Thread-safe.
/// </summary>
internal sealed class WayChooser(RemotePeers peers, PassiveConnections passive)
{
    /// <summary>Whether a message may go straight to the connection of a snapshot.</summary>
    public static bool MayUseConnection(RemotePeer peer, PeerSnapshot known, UdpActorRef? recipient, int lane)
    {
        if (WayOf(peer, known, recipient, lane) != Way.Connection)
            return false;

        // The overflow queue limits the memory for such a node.
        if (known.IsPortClosed)
            return false;

        // An answer must not reach a later process than the one that has asked.
        return recipient?.Asker is not { } asker || known.Incarnation?.Lifetime.Admits(asker) == true;
    }

    /// <summary>Whether a message may go straight to Akka's own remoting.</summary>
    public static bool MayUseAkka(RemotePeer peer, UdpActorRef recipient, int lane)
    {
        // An input publishes its snapshot before it stops to count as waiting, so the snapshot is read last.
        var hasBacklog = peer.OverflowQueue.HasBacklog(RouteState.Plain, lane);
        return WayRule.OfNew(peer.Snapshot.State, hasBacklog, recipient.Claimant?.Uid) == Way.Plain;
    }

    /// <summary>The peer whose link carries the next message to an actor.</summary>
    public RemotePeer PeerOf(UdpActorRef recipient)
    {
        var claimant = recipient.Claimant;
        if (peers.FlowOf(claimant) is { } flow)
        {
            // No selection names the caller of an Ask, so its answer waits for none.
            if (recipient.IsCaller)
                return flow;

            // A message must not overtake one that only names the address, because both may be for the same actor.
            if (AwaitsHolder(peers.Find(flow.Address), recipient.Lane))
                claimant!.Hold();
            if (UsesFlow(claimant!))
                return flow;
        }
        var peer = AtAddress(recipient);
        return FlowInsteadOf(peer, claimant) ?? peer;
    }

    /// <summary>The flow that gets a record instead of a peer; null if none does.</summary>
    public RemotePeer? FlowInsteadOf(RemotePeer peer, in OutboundWireRecord record) => FlowInsteadOf(peer, record.Claimant);

    private static Way WayOf(RemotePeer peer, PeerSnapshot known, UdpActorRef? recipient, int lane) =>
        WayRule.OfNew(known.State, peer.OverflowQueue.HasBacklog(known.State, lane), recipient?.Claimant?.Uid, known.Terms.Uid);

    private static bool UsesFlow(Claimant claimant) =>
        WayRule.UsesFlow(namesProcess: true, hasFlow: true, claimant.IsHeld, isConnectedToAkka: false);

    // Whether a message of the application waits in a lane until it is known who has the address.
    private static bool AwaitsHolder(RemotePeer? peer, int lane) =>
        peer is { Snapshot: { IsConnected: false, IsPlain: false } } && lane != LaneIds.Control && peer.OverflowQueue.CountOf(lane) > 0;

    private RemotePeer? FlowInsteadOf(RemotePeer peer, Claimant? claimant)
    {
        if (peer.Claimant is not null)
            return null;
        var flow = claimant is null ? peer.StandIn : peers.FlowOf(claimant);
        var isConnectedToAkka = flow is not null && passive.Reaches(peer);
        return WayRule.UsesFlow(claimant is not null, flow is not null, claimant?.IsHeld == true, isConnectedToAkka) ? flow : null;
    }

    private RemotePeer AtAddress(UdpActorRef recipient)
    {
        if (recipient.CachedPeer is WeakReference<RemotePeer> handle && handle.TryGetTarget(out var cached) && !cached.IsRetired)
            return cached;
        var peer = peers.Of(recipient.Path.Address, recipient.Introducer);
        recipient.CachedPeer = peer.Handle;
        return peer;
    }
}
