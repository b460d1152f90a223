using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Copies an ordinary message from a serializer's buffer into a lane's send queue, without allocating memory. What it refuses
/// becomes an <see cref="OutboundWireRecord"/>.
/// </summary>
internal readonly struct DirectLane(RemotePeer peer, int lane, Incarnation? reader = null)
{
    /// <returns>Null if the message has a trace, or needs the turn of a serializer or of the sender.</returns>
    public static DirectLane? For(RemotePeer peer, in Outgoing outgoing)
    {
        if (outgoing.NeedsTurn || outgoing.Sender is TracedSender || outgoing.Recipient.IsDaemon)
            return null;
        return outgoing.Message is ISystemMessage || outgoing.Lane == LaneChoice.AllLanes ? null : new(peer, outgoing.Lane);
    }

    /// <summary>The same lane for a message in a format that only this process is known to accept.</summary>
    public DirectLane OnlyFor(Incarnation? process) => new(peer, lane, process);

    public bool TrySend(ReadOnlySpan<byte> payload, EnvelopePart type, EnvelopePart? sender, UdpActorRef recipient)
    {
        var known = peer.Snapshot;
        if (reader is not null && reader.Uid != known.Parameters.Uid)
            return false;

        // Larger ones are compressed, or change their lane.
        var limit = known.Parameters.Allows(Features.Compression) ? PayloadCompressor.MinimumLength : SideLanes.LargeMessage;
        if (payload.Length >= limit || !WayChooser.MayUseConnection(peer, known, recipient, lane, payload.Length))
            return false;
        var content = new OutboundMessage { Lane = lane, Body = payload, IsOverhead = lane == LaneIds.Control };
        return WireRecordWriter.TrySendKnown(recipient.Encoded, sender, type, content, known) == SendResult.Accepted;
    }
}
