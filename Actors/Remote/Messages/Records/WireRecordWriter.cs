using System.Buffers;
using System.Runtime.CompilerServices;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Writes the records that <see cref="InboundWireRecord"/> reads. docs/internals/wire.md describes the format. The format is
/// frozen. Thread-safe.
/// </summary>
internal static class WireRecordWriter
{
    private const int StackLimit = 1_024;

    // Kind, checkpoint, three parts with number and length, and what precedes them if the payload is compressed.
    private const int MaximumNumbers = 1 + (7 * VarInt.MaximumLength) + CompressedFormat.MaximumHeader;

    /// <summary>Queues a record on the connection of a snapshot. Only the sender's turn may pass markers and latches.</summary>
    /// <returns>
    /// Whether it was accepted, or can never be (<see cref="SendResult.TooLarge"/>). With all other results, it must wait.
    /// </returns>
    public static SendResult Send(in OutboundWireRecord record, int lane, PeerSnapshot to)
    {
        var (link, parameters) = (to.Link!, to.Parameters);
        if (parameters.Epoch == 0 || (record.Reader is { } reader && reader.Uid != parameters.Uid))
            return SendResult.NotConnected;
        if (record.Kind == WireRecordKind.Barrier)
            return SendBarrier(record.Checkpoint!, lane, link, parameters);
        var content = new OutboundMessage { Lane = lane, OwnedBody = record.Payload, IsOverhead = record.IsOverheadOn(lane) };
        var isOrdinary = record is { Kind: WireRecordKind.Message, Compressed: null, Sender: not TracedSender };
        if (isOrdinary && TrySendKnown(record.Recipient.Encoded, record.SenderPath, record.Type, content, to) is { } known)
            return known;
        var queue = link.Connection.QueueOf(lane);
        while (true)
        {
            // If numbers are retired meanwhile, the record is written again.
            var revision = queue.Revision;
            var result = SendLong(record, lane, link, parameters, content.IsOverhead);
            if (result != SendResult.StaleEpoch || queue.Revision == revision)
                return result;
        }
    }

    /// <summary>Queues an ordinary message whose recipient, sender and type the receiver already has numbers for.</summary>
    /// <returns>Null if it doesn't, or if those numbers have just ended.</returns>
    [SkipLocalsInit]
    public static SendResult? TrySendKnown(
        EnvelopePart recipient, EnvelopePart? sender, EnvelopePart type, scoped in OutboundMessage content, PeerSnapshot to)
    {
        var (link, parameters) = (to.Link!, to.Parameters);
        if (link.Numbered.NumbersOf(content.Lane) is not { } numbers || numbers.Epoch != parameters.Epoch)
            return null;
        var revision = numbers.Revision;
        Span<byte> head = stackalloc byte[1 + (3 * OutboundReference.MaximumKnownLength)];
        head[0] = (byte)WireRecordKind.Message;
        var length = 1;
        var allowsSiblings = parameters.Epoch != 0;
        if (OutboundReference.TryWriteKnown(
            recipient, numbers.Headings, allowsSiblings, head[length..]) is not (> 0 and var first))
        {
            return null;
        }
        length += first;
        head[length] = 0;
        if ((sender is null ? 1 : OutboundReference.TryWriteKnown(sender, numbers.Senders, allowsSiblings, head[length..]))
            is not (> 0 and var second))
        {
            return null;
        }
        length += second;
        if (OutboundReference.TryWriteKnown(
            type, numbers.Headings, allowsSiblings: false, head[length..]) is not (> 0 and var third))
        {
            return null;
        }
        var result = link.Send(content with { Head = head[..(length + third)], Epoch = parameters.Epoch, Revision = revision });
        return result == SendResult.StaleEpoch ? null : result;
    }

    private static SendResult SendBarrier(Checkpoint barrier, int lane, OutboundLink link, ConnectionParameters parameters)
    {
        // The receiver delivers the messages of an earlier connection first anyway.
        var (isFirst, isQueued) = (lane == barrier.Lane, barrier.IsQueued);
        if (parameters.Epoch == 0 || !barrier.IsValidOn(parameters.Epoch))
        {
            if (link.Connection.Parameters.Epoch != parameters.Epoch)
                return SendResult.StaleEpoch;
            barrier.Cancel();
            return SendResult.Accepted;
        }

        // The first part may still be given up. The receiver would then wait for ever.
        if (!isFirst && !isQueued)
            return SendResult.NotConnected;

        // Only now, so that each barrier with a higher number is behind the earlier messages of this lane, too.
        if (isFirst)
            barrier.Number = link.NextBarrier();
        Span<byte> head = stackalloc byte[2 + VarInt.MaximumLength];
        head[0] = (byte)WireRecordKind.Barrier;
        var length = 1 + VarInt.Write(head[1..], barrier.Number);
        head[length++] = (byte)barrier.Lane;
        var result = link.Send(new() { Lane = lane, Head = head[..length], Epoch = parameters.Epoch, IsOverhead = true });
        if (isFirst && result == SendResult.Accepted)
            barrier.OnQueued(parameters.Epoch);
        return result;
    }

    [SkipLocalsInit]
    private static SendResult SendLong(
        in OutboundWireRecord record, int lane, OutboundLink link, ConnectionParameters parameters, bool isOverhead)
    {
        // The message that opens the latch was given up, or sent on an earlier connection.
        if (record.Kind == WireRecordKind.Latch && !record.Checkpoint!.IsValidOn(parameters.Epoch))
            return SendResult.Accepted;

        // That message may still be refused. The receiver would then wait for ever.
        if (record.Kind == WireRecordKind.Latch && !record.Checkpoint!.IsQueued)
            return SendResult.NotConnected;
        var maximum = MaximumNumbers + record.PartsLength;
        if (maximum > IRemoting.MaximumHeader)
            return SendResult.TooLarge;

        // The message is more important than its trace.
        var trace = record is { Sender: TracedSender traced, Kind: WireRecordKind.Message }
            && parameters.Allows(Features.ActorTraces)
            && maximum + TraceFormat.RoomFor(traced.Trace) <= IRemoting.MaximumHeader ? traced.Trace : null;
        maximum += trace is null ? 0 : TraceFormat.RoomFor(trace);
        var rented = maximum > StackLimit ? ArrayPool<byte>.Shared.Rent(maximum) : null;
        var message = new MessageWriter(link, lane, rented ?? stackalloc byte[StackLimit]) { IsOverhead = isOverhead };
        if (trace is not null)
            TraceFormat.Write(ref message.Head, trace, parameters.Allows(Features.TraceFlags));
        var result = message.Epoch == parameters.Epoch ? Write(record, ref message, parameters) : SendResult.StaleEpoch;
        if (rented is not null)
            ArrayPool<byte>.Shared.Return(rented);
        return result;
    }

    private static SendResult Write(in OutboundWireRecord record, ref MessageWriter message, ConnectionParameters parameters)
    {
        var payload = record.Payload;
        var numbers = message.Numbers!;
        var allowsSiblings = parameters.Epoch != 0;
        if (record.Compressed is { } compressed
            && message.TryCompress((byte)WireRecordKind.Compressed, payload.Length, IRemoting.MaximumHeader))
        {
            payload = compressed;
        }
        var isAlone = record.Kind == WireRecordKind.MessageAfterMarker && !record.Checkpoint!.IsValidOn(parameters.Epoch);
        var kind = isAlone ? WireRecordKind.Message : record.Kind;
        message.Head.WriteByte((byte)kind);
        if (kind != WireRecordKind.Message)
            message.Head.WriteVarInt(record.Checkpoint!.Number);
        OutboundReference recipient = default, sender = default, type = default;
        if (record.HasMessage)
        {
            message.Revision = numbers.Revision;
            recipient = new OutboundReference(record.Recipient.Encoded, numbers.Headings, allowsSiblings);
            sender = new OutboundReference(record.SenderPath, numbers.Senders, allowsSiblings);
            type = new OutboundReference(record.Type, numbers.Headings, allowsSiblings: false);
            recipient.Write(ref message.Head);
            sender.Write(ref message.Head);
            type.Write(ref message.Head);
        }
        var result = message.Send(default, payload);
        if (result != SendResult.Accepted)
            return result;
        recipient.OnSent();
        sender.OnSent();
        type.OnSent();
        if (record.Kind is WireRecordKind.Marker or WireRecordKind.MessageForLatch)
            record.Checkpoint!.OnQueued(parameters.Epoch);
        return result;
    }
}
