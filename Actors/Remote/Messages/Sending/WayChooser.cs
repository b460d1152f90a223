using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>Gives the <see cref="WayRule"/> the facts about a new message. Thread-safe.</summary>
internal sealed class WayChooser(RemotePeers peers, FlowChoice flows)
{
    /// <summary>Whether a message may go straight to the connection of a snapshot.</summary>
    public static bool MayUseConnection(RemotePeer peer, PeerSnapshot known, UdpActorRef? recipient, int lane, int size)
    {
        if (WayOf(peer, known, recipient, lane) != Way.Connection)
            return false;

        // The overflow queue keeps messages for the next process, and limits their memory.
        if (known.IsInDoubt)
            return false;

        // It also decides who gets the last memory.
        if (lane != LaneIds.Control && !peer.OverflowQueue.Limits.HasRoomFor(size, known.Link!.Connection))
            return false;

        // An answer must not reach a later process than the one that has asked.
        return recipient?.Asker is not { } asker || known.Incarnation?.Lifetime.Admits(asker) == true;
    }

    /// <summary>Whether a message may go straight to Akka's own remoting.</summary>
    public static bool MayUseAkka(RemotePeer peer, UdpActorRef recipient, int lane)
    {
        // An input publishes its snapshot before it stops to count as waiting, so the snapshot is read last.
        var hasBacklog = peer.OverflowQueue.HasBacklog(RouteState.AkkaRemote, lane);
        return WayRule.OfNew(peer.Snapshot.State, hasBacklog, recipient.Process?.Uid) == Way.AkkaRemote;
    }

    /// <summary>The peer whose link carries the next message to an actor.</summary>
    public RemotePeer PeerOf(UdpActorRef recipient)
    {
        if (flows.FlowTo(recipient) is { } flow)
            return flow;
        var peer = AtAddress(recipient);
        return flows.FlowInsteadOf(peer, recipient.Process) ?? peer;
    }

    private static Way WayOf(RemotePeer peer, PeerSnapshot known, UdpActorRef? recipient, int lane) =>
        WayRule.OfNew(
            known.State, peer.OverflowQueue.HasBacklog(known.State, lane), recipient?.Process?.Uid, known.Parameters.Uid);

    private RemotePeer AtAddress(UdpActorRef recipient)
    {
        if (recipient.CachedPeer is WeakReference<RemotePeer> handle && handle.TryGetTarget(out var cached) && !cached.IsRetired)
            return cached;
        var peer = peers.Of(recipient.Path.Address, recipient.Introducer);
        recipient.CachedPeer = peer.Handle;
        return peer;
    }
}
