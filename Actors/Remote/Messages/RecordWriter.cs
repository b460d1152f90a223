using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote;

/// <summary>Writes the records that <see cref="InboundRecord"/> reads. docs/wire.md describes the format. Thread-safe.</summary>
internal static class RecordWriter
{
    private const int StackLimit = 1_024;

    // Kind, checkpoint, three parts with number and length, and what precedes them if the payload is compressed.
    private const int MaximumNumbers = 1 + (7 * VarInt.MaximumLength) + CompressedFormat.MaximumHeader;

    // That of the last message on this thread. An actor usually sends several messages to the same recipient.
    [ThreadStatic]
    private static ShortHeader? _lastHeader;

    /// <summary>Queues a record on the connection of a snapshot. Only the sender's turn may pass one with a checkpoint.</summary>
    /// <returns>
    /// Whether it was accepted, or can never be (<see cref="SendResult.TooLarge"/>). With all other results, it must wait.
    /// </returns>
    public static SendResult Send(in OutboundRecord record, int lane, PeerSnapshot to)
    {
        var (link, terms) = (to.Link!, to.Terms);
        if (terms.Epoch == 0 || (record.Reader is { } reader && reader.Uid != terms.Uid))
            return SendResult.NotConnected;
        var header = _lastHeader ??= new ShortHeader();
        if (record is not { Kind: RecordKind.Message, Compressed: null, Sender: not TracedSender }
            || !(header.IsFor(record, lane, terms.Epoch) || header.TryRenew(record, lane, terms.Epoch, link.Numbered)))
        {
            return SendLong(record, lane, link, terms);
        }
        var bytes = header.Bytes;
        return link.Send(new OutboundMessage
        {
            Channel = lane,
            Head = MemoryMarshal.AsBytes(new ReadOnlySpan<uint>(ref bytes)),
            OwnedBody = record.Payload,
            Epoch = terms.Epoch,
        });
    }

    [SkipLocalsInit]
    private static SendResult SendLong(in OutboundRecord record, int lane, PeerLink link, ConnectionTerms terms)
    {
        // The message that opens the gate was given up, or sent on an earlier connection.
        if (record.Kind == RecordKind.Gate && !record.Checkpoint!.IsValidOn(terms.Epoch))
            return SendResult.Accepted;

        // That message may still be refused. The receiver would then wait for ever.
        if (record.Kind == RecordKind.Gate && !record.Checkpoint!.IsQueued)
            return SendResult.NotConnected;
        var maximum = MaximumNumbers + record.PartsLength;
        if (maximum > IRemoting.MaximumHeader)
            return SendResult.TooLarge;

        // The message is more important than its trace.
        var trace = record is { Sender: TracedSender traced, Kind: RecordKind.Message }
            && terms.Allows(traced.Trace.IsSampled ? Features.ActorTraces : Features.UnsampledTraces)
            && maximum + TraceFormat.RoomFor(traced.Trace) <= IRemoting.MaximumHeader ? traced.Trace : null;
        maximum += trace is null ? 0 : TraceFormat.RoomFor(trace);
        var rented = maximum > StackLimit ? ArrayPool<byte>.Shared.Rent(maximum) : null;
        var message = new MessageWriter(link, lane, rented ?? stackalloc byte[StackLimit]);
        if (trace is not null)
            TraceFormat.Write(ref message.Head, trace);
        var result = message.Epoch == terms.Epoch ? Write(record, ref message, terms) : SendResult.StaleEpoch;
        if (rented is not null)
            ArrayPool<byte>.Shared.Return(rented);
        return result;
    }

    private static SendResult Write(in OutboundRecord record, ref MessageWriter message, ConnectionTerms terms)
    {
        var (payload, numbers, allowsSiblings) = (record.Payload, message.Numbers!, terms.Allows(Features.Siblings));
        if (record.Compressed is { } compressed
            && message.TryCompress((byte)RecordKind.Compressed, payload.Length, IRemoting.MaximumHeader))
        {
            payload = compressed;
        }
        var isAlone = record.Kind == RecordKind.MessageAfterMarker && !record.Checkpoint!.IsValidOn(terms.Epoch);
        var kind = isAlone ? RecordKind.Message : record.Kind;
        message.Head.WriteByte((byte)kind);
        if (kind != RecordKind.Message)
            message.Head.WriteVarInt(record.Checkpoint!.Number);
        OutboundReference recipient = default, sender = default, type = default;
        if (record.HasMessage)
        {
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
        if (record.Kind is RecordKind.Marker or RecordKind.MessageForGate)
            record.Checkpoint!.OnQueued(terms.Epoch);
        return result;
    }

    /// <summary>The header of an ordinary message that consists of the kind and three numbers of one byte each.</summary>
    private sealed class ShortHeader
    {
        private const int MaximumNumber = 31;

        private (EnvelopePart? Recipient, EnvelopePart? Sender, EnvelopePart? Type, int Lane, ulong Epoch) _for;

        /// <summary>The header in the order of bytes in memory.</summary>
        public uint Bytes { get; private set; }

        public bool IsFor(in OutboundRecord record, int lane, ulong epoch) =>
            ReferenceEquals(_for.Recipient, record.Recipient.Encoded)
            && ReferenceEquals(_for.Sender, record.SenderPath)
            && ReferenceEquals(_for.Type, record.Type)
            && _for.Lane == lane
            && _for.Epoch == epoch;

        /// <summary>Writes the header of a message.</summary>
        /// <returns>False if the receiver doesn't know all parts yet, or one of them has a longer number.</returns>
        public bool TryRenew(in OutboundRecord record, int lane, ulong epoch, NumberedConnection connection)
        {
            Span<byte> bytes = [(byte)RecordKind.Message, 0, 0, 0];
            if (connection.NumbersOf(lane) is not { } numbers
                || numbers.Epoch != epoch
                || !TryWrite(record.Recipient.Encoded, numbers.Headings, ref bytes[1])
                || (record.SenderPath is not null && !TryWrite(record.SenderPath, numbers.Senders, ref bytes[2]))
                || !TryWrite(record.Type, numbers.Headings, ref bytes[3]))
            {
                return false;
            }
            Bytes = BitConverter.ToUInt32(bytes);
            _for = (record.Recipient.Encoded, record.SenderPath, record.Type, lane, epoch);
            return true;
        }

        private static bool TryWrite(EnvelopePart part, NumberTable table, ref byte target)
        {
            if (part.KnownNumberIn(table) is not { IsAnnounced: true, Number: <= MaximumNumber } number)
                return false;
            target = (byte)(2 * number.Number);
            return true;
        }
    }
}
