using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>Finds out whether a new message goes to the peer of a flow, instead of that of its address. Thread-safe.</summary>
internal sealed class FlowChoice(RemotePeers peers, PassiveConnections passive)
{
    /// <summary>The flow of the recipient's process, if earlier messages use it and this one overtakes none.</summary>
    public RemotePeer? FlowTo(UdpActorRef recipient)
    {
        if ((Claimant?)recipient.Process is not { Flow: { } flow } claimant)
            return null;

        // No selection names the caller of an Ask, so its answer waits for none.
        if (recipient.IsCaller)
            return flow;

        // A message must not overtake one that only names the address, because both may be for the same actor.
        if (AwaitsAnswer(peers.Find(flow.Address), recipient.Lane))
            claimant.Delay();
        return WayRule.UsesFlow(namesProcess: true, hasFlow: true, claimant.IsDelayed, isConnectedToAkka: false) ? flow : null;
    }

    /// <summary>The flow that gets a message instead of a peer; null if none does.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="process">The process that the message is for; null if it only names the address.</param>
    public RemotePeer? FlowInsteadOf(RemotePeer peer, PeerProcess? process)
    {
        if (peer.Process is not null)
            return null;
        var claimant = (Claimant?)process;
        var flow = claimant is null ? peer.StandIn : claimant.Flow;
        var isConnectedToAkka = flow is not null && passive.Reaches(peer);
        return WayRule.UsesFlow(claimant is not null, flow is not null, claimant?.IsDelayed == true, isConnectedToAkka)
            ? flow
            : null;
    }

    /// <summary>
    /// Lets a record wait for the sender's turn: in the overflow queue of a peer, or of the flow that replaces it.
    /// </summary>
    /// <returns>Why it is refused; null if it isn't.</returns>
    public Rejection? AddWaiting(RemotePeer peer, in OutboundWireRecord record, int lane)
    {
        // A barrier belongs to one link.
        var mayMove = record.Kind != WireRecordKind.Barrier;
        RemotePeer? flow;
        lock (peer.RedirectLock)
        {
            flow = mayMove ? FlowInsteadOf(peer, record.Process) : null;
            if (flow is null)
            {
                var isAdded = peer.OverflowQueue.TryAdd(record, lane, out var refusal);
                if (isAdded || refusal is not null || !mayMove)
                    return refusal;
            }
        }

        // The peer was bypassed or forgotten while this message was being sent. The next one has nothing on its side lanes.
        return AddWaiting(flow ?? peers.Of(peer.Address, peer.Introducer), record, record.HomeOf(lane));
    }

    // Whether a message of the application waits in a lane until it is known who answers at the address.
    private static bool AwaitsAnswer(RemotePeer? peer, int lane)
    {
        if (peer is not { Snapshot: { IsConnected: false, UsesAkkaRemote: false } })
            return false;
        return lane != LaneIds.Control && peer.OverflowQueue.HasBacklog(peer.Snapshot.State, lane);
    }
}
