using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;
using Akka.Serialization;

namespace ActorUdp.Remote.Messages;

/// <summary>Encodes the messages that may reach a serializer of the application, in their node's turn. Thread-safe.</summary>
internal sealed class TurnEncoder(SerializerRule rule, MessageEncoder encoder, SerializerTurns turns)
{
    public DirectProtobuf Protobuf => encoder.Protobuf;

    /// <summary>Whether waiting records may have to be encoded again.</summary>
    public bool MayRenew => encoder.AcceptsFormats || rule.HasUnlisted;

    /// <summary>Whether a message must be encoded by this class.</summary>
    /// <param name="message">The message.</param>
    /// <param name="recipient">Its recipient.</param>
    /// <param name="lane">Its lane.</param>
    /// <param name="serializer">Akka's serializer for it; null if there is none.</param>
    public bool NeedsTurn(object message, UdpActorRef recipient, int lane, out Serializer? serializer)
    {
        serializer = rule.WriterOf(message);
        return rule.NeedsTurnToWrite(message, serializer, isControl: lane == LaneIds.Control && !recipient.IsDaemon);
    }

    /// <summary>Waits for the turn, so it must not be called by <c>Tell</c>.</summary>
    public EncodeResult Encode(
        object message, IActorRef? sender, UdpActorRef recipient, RemotePeer peer, out OutboundWireRecord record, out int size)
    {
        peer.Turn.BeginWriting();
        try
        {
            // Within the turn, because the peer's sender passes nothing to Akka until that has ended.
            if (!peer.Snapshot.IsLeftToAkka)
                return encoder.Encode(message, sender, recipient, peer, direct: null, found: null, out record, out size);
            record = Unserialized(message, sender, recipient, peer);
            size = 0;
            return EncodeResult.AsRecord;
        }
        finally
        {
            peer.Turn.EndWriting();
        }
    }

    /// <inheritdoc cref="MessageEncoder.EncodeAgain"/>
    public OutboundWireRecord EncodeAgain(object message, IActorRef? sender, UdpActorRef recipient, RemotePeer peer)
    {
        if (!NeedsTurn(message, recipient, recipient.LaneFor(message), out _))
            return encoder.EncodeAgain(message, sender, recipient, peer);
        var result = Encode(message, sender, recipient, peer, out var record, out _);
        return result == EncodeResult.AsRecord ? record : new() { Kind = WireRecordKind.Message };
    }

    /// <summary>Serializes a message for a node only to find its size, without waiting.</summary>
    /// <returns>The size in bytes; null if another thread has the turn.</returns>
    /// <exception cref="Exception">The serializer has failed.</exception>
    public int? TryMeasure(object message, PeerAddress node)
    {
        if (!rule.NeedsTurnToWrite(message, rule.WriterOf(message), isControl: false))
            return encoder.SerializeByDefault(message).Payload.Length;
        var turn = turns.Of(node);
        if (!turn.TryBeginWriting())
            return null;
        try
        {
            return encoder.SerializeByDefault(message).Payload.Length;
        }
        finally
        {
            turn.EndWriting();
        }
    }

    /// <summary>
    /// A record for Akka's own remoting, which may be calling the serializer now. No process may get its payload, so it is
    /// encoded again if one with ActorUdp answers instead.
    /// </summary>
    private static OutboundWireRecord Unserialized(
        object message, IActorRef? sender, UdpActorRef recipient, RemotePeer peer) => new()
        {
            Kind = WireRecordKind.Message,
            Message = message,
            Sender = sender,
            Recipient = recipient,
            Payload = [],
            Reader = peer.NoProcess,
            IsSystem = message is ISystemMessage,
        };
}
