using System.Runtime.CompilerServices;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Copies an ordinary message from a serializer's buffer into a lane's send queue, without allocating memory. What it refuses
/// becomes an <see cref="OutboundWireRecord"/>.
/// </summary>
internal readonly struct DirectLane(DirectRemoting remoting, RemotePeer peer, int lane)
{
    public bool TrySend(ReadOnlySpan<byte> payload, EnvelopePart type, EnvelopePart? sender, UdpActorRef recipient)
    {
        var known = peer.Snapshot;

        // Larger ones are compressed, or change their lane.
        var limit = known.Terms.Allows(Features.Compression) ? PayloadCompressor.MinimumLength : SideLanes.LargeMessage;
        var content = new OutboundMessage { Lane = lane, Body = payload };
        return payload.Length < limit
            && payload.Length <= remoting.Encoder.MaximumMessage
            && peer.MayQueue(known, recipient, lane)
            && WireRecordWriter.TrySendKnown(recipient.Encoded, sender, type, content, known) == SendResult.Accepted;
    }

    [SkipLocalsInit]
    public bool TrySend(IBufferMessage message, IActorRef? sender, UdpActorRef recipient, out int length)
    {
        Span<byte> payload = stackalloc byte[PayloadCompressor.MinimumLength - 1];
        if (remoting.Encoder.Protobuf.TryWrite(message, payload, out length) is not { } type)
            return false;
        EnvelopePart? from;
        try
        {
            from = remoting.Encoder.SenderPathOf(sender, recipient);
        }
        catch (Exception)
        {
            // The usual way reports it.
            return false;
        }
        return TrySend(payload[..length], type, from, recipient);
    }
}
