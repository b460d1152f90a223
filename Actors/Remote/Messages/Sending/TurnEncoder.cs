using System.Runtime.CompilerServices;
using ActorUdp.Messaging;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Makes the record for a message: in its node's turn if it may reach a serializer of the application, and without bytes if it
/// must wait for its format. Thread-safe.
/// </summary>
internal sealed class TurnEncoder(SerializerRule rule, MessageEncoder encoder, SerializerTurns turns)
{
    public DirectProtobuf Protobuf => encoder.Protobuf;

    /// <summary>Finds the lane and the serializer of a message.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Outgoing Describe(object message, IActorRef? sender, UdpActorRef recipient, in Sequence sequence)
    {
        var lane = recipient.LaneFor(message);
        var serializer = rule.WriterOf(message);
        return new(message, sender, recipient, sequence)
        {
            Lane = lane,
            Serializer = serializer,
            NeedsTurn = rule.NeedsTurnToWrite(message, serializer, isControl: lane == LaneIds.Control && !recipient.IsDaemon),
        };
    }

    /// <summary>If the message needs the turn, this waits for it. So <c>Tell</c> must not call it then.</summary>
    /// <param name="message">The message.</param>
    /// <param name="peer">Its node.</param>
    /// <param name="direct">The lane that is offered a payload before it is copied into an array; null: none.</param>
    /// <param name="statistics">Counts the message; null: nothing does.</param>
    /// <param name="record">The record.</param>
    /// <returns>False if there is no record, because the message is in its lane, or has become a dead letter.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryEncode(
        in Outgoing message, RemotePeer peer, DirectLane? direct, IStatistics? statistics, out OutboundWireRecord record)
    {
        var result = message.NeedsTurn
            ? EncodeInTurn(message, peer, out record, out var size)
            : Encode(message, peer, direct, out record, out size);
        if (record.AsObject is null)
            statistics?.OnSerialized(message, size);
        if (result != EncodeResult.AsRecord)
            return false;
        Complete(ref record, message, peer, statistics);
        return true;
    }

    /// <summary>Encodes a waiting message for the process that is connected now.</summary>
    /// <returns>A record without a payload if the message has become a dead letter.</returns>
    public OutboundWireRecord EncodeWaiting(in OutboundWireRecord waiting, RemotePeer peer)
    {
        var message = Describe(waiting.Message, waiting.Sender, waiting.Recipient, waiting.AsObject?.Sequence ?? default);
        var isEncoded = TryEncode(message with { HasWaited = true }, peer, null, waiting.AsObject?.Statistics, out var record);
        return (isEncoded ? record : default) with { Kind = waiting.Kind, Checkpoint = waiting.Checkpoint };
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

    private void Complete(ref OutboundWireRecord record, in Outgoing message, RemotePeer peer, IStatistics? statistics)
    {
        if (record.AsObject is { } waiting)
            record = record with { AsObject = waiting with { Statistics = statistics, Sequence = message.Sequence } };
        else if (record.Payload.Length >= PayloadCompressor.MinimumLength)
            record = encoder.Compress(peer, record, message.Lane);
    }

    private EncodeResult EncodeInTurn(in Outgoing message, RemotePeer peer, out OutboundWireRecord record, out int size)
    {
        peer.Turn.BeginWriting();
        try
        {
            // Within the turn, because the peer's sender passes nothing to Akka until that has ended.
            if (!peer.Snapshot.IsLeftToAkka)
                return Encode(message, peer, direct: null, out record, out size);

            // Akka's own remoting may be calling the serializer now.
            record = OutboundWireRecord.OfObject(message.Message, message.Sender, message.Recipient, new());
            size = 0;
            return EncodeResult.AsRecord;
        }
        finally
        {
            peer.Turn.EndWriting();
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private EncodeResult Encode(
        in Outgoing outgoing, RemotePeer peer, DirectLane? direct, out OutboundWireRecord record, out int size)
    {
        var (message, sender, recipient, _) = outgoing;
        var result = encoder.Encode(message, sender, recipient, peer, direct, outgoing.Serializer, out record, out size);
        return record.AsObject is null || outgoing.HasWaited ? result : AwaitFormat(outgoing, peer, ref record, ref size);
    }

    private EncodeResult AwaitFormat(in Outgoing outgoing, RemotePeer peer, ref OutboundWireRecord record, ref int size)
    {
        if (peer.OverflowQueue.Limits.TryAwaitFormat(outgoing.Message) is { } allowed)
        {
            record = record with { AsObject = allowed with { IsFormatKnown = record.AsObject!.IsFormatKnown } };
            return EncodeResult.AsRecord;
        }

        // The limit for silent nodes needs its size.
        var (message, sender, recipient, _) = outgoing;
        var result = encoder.Encode(message, sender, recipient, peer: null, null, outgoing.Serializer, out record, out size);
        record = record with { Reader = peer.NoProcess };
        return result;
    }
}
