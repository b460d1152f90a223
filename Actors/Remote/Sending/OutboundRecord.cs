using ActorUdp.Messaging;

namespace ActorUdp.Remote;

/// <summary>The first byte of a record. docs/wire.md describes the formats.</summary>
internal enum RecordKind : byte
{
    /// <summary>A message to an actor.</summary>
    Message = 0x80,

    /// <summary>A message that is delivered when all lanes have passed a marker. Later messages of its channel don't wait for it.</summary>
    MessageAfterMarker = 0x81,

    /// <summary>A message that opens a gate when it has been processed.</summary>
    MessageForGate = 0x82,

    /// <summary>A marker.</summary>
    Marker = 0x83,

    /// <summary>A gate. The lane waits until it is open.</summary>
    Gate = 0x84,

    /// <summary>A length, and one of the first three kinds with a compressed payload.</summary>
    Compressed = 0x85,

    /// <summary>A trace, and a message that may be compressed.</summary>
    Traced = 0x86,
}

/// <summary>A message to an actor of another node, serialized, or a marker or gate between such messages.</summary>
internal readonly struct OutboundRecord
{
    /// <summary>What a waiting record uses beside its payload, in bytes.</summary>
    private const int Overhead = 256;

    public required RecordKind Kind { get; init; }

    /// <summary>The marker or gate that the record belongs to. Null for <see cref="RecordKind.Message"/>.</summary>
    public Checkpoint? Checkpoint { get; init; }

    public object Message { get; init; }

    /// <summary>The sender, which is a <see cref="TracedSender"/> if the message has a trace.</summary>
    public IActorRef? Sender { get; init; }

    public UdpActorRef Recipient { get; init; }

    /// <summary>The sender's path; null if there is none.</summary>
    public EnvelopePart? SenderPath { get; init; }

    /// <summary>Serializer and manifest.</summary>
    public EnvelopePart Type { get; init; }

    public byte[] Payload { get; init; }

    /// <summary>The compressed payload, for a node that allows it; null if there is none.</summary>
    public byte[]? Compressed { get; init; }

    /// <summary>The only process that may get the payload, because others may get messages of this type in another format; null: any.</summary>
    public Incarnation? Reader { get; init; }

    /// <summary>The formats from which one is chosen when it is known which process gets the message; null: there is no choice.</summary>
    public FormatChoice? Choice { get; init; }

    /// <summary>
    /// Whether the message is one of Akka's system messages, which must not be lost while both nodes live, or a marker for one.
    /// </summary>
    public bool IsSystem { get; init; }

    /// <summary>Whether the record contains a message.</summary>
    public bool HasMessage => Kind < RecordKind.Marker;

    /// <summary>An estimate of the memory that the record uses while it waits. An object needs about twice as much as its payload.</summary>
    public long Size => Overhead + (Choice?.Size ?? Payload?.Length ?? 0) + (Compressed?.Length ?? 0) + (Message is byte[]? 0 : 2L * (Payload?.Length ?? 0));
}

/// <summary>A record that waits in a lane.</summary>
/// <param name="Record">The record.</param>
/// <param name="Order">Its place among those in all lanes of the peer.</param>
/// <param name="Since">When a system message began to wait, in nanoseconds on the transport's clock.</param>
internal readonly record struct HeldRecord(OutboundRecord Record, long Order, long Since);

/// <summary>The header of an ordinary message that consists of the kind and three numbers of one byte each. docs/wire.md describes the format.</summary>
internal sealed class ShortHeader
{
    private const int MaximumNumber = 31;

    private EnvelopePart? _recipient;
    private EnvelopePart? _sender;
    private EnvelopePart? _type;
    private int _channel;

    /// <summary>The header in the order of bytes in memory.</summary>
    public uint Bytes { get; private set; }

    /// <summary>The connection on which it is valid; 0 for none.</summary>
    public ulong Epoch { get; set; }

    /// <summary>Whether a message has the same header, as far as the connection hasn't changed.</summary>
    public bool IsFor(in OutboundRecord record, int channel) =>
        ReferenceEquals(_recipient, record.Recipient.Encoded)
        && ReferenceEquals(_sender, record.SenderPath)
        && ReferenceEquals(_type, record.Type)
        && _channel == channel
        && Epoch != 0;

    /// <summary>Writes the header of a message.</summary>
    /// <returns>False if the receiver doesn't know all parts yet, or one of them has a longer number.</returns>
    public bool TryRenew(in OutboundRecord record, int channel, ChannelNumbers? numbers)
    {
        Epoch = 0;
        if (numbers is null)
            return false;
        var recipient = record.Recipient.Encoded;
        Span<byte> bytes = [(byte)RecordKind.Message, 0, 0, 0];
        if (!TryWrite(recipient, numbers.Headings, ref bytes[1])
            || (record.SenderPath is not null && !TryWrite(record.SenderPath, numbers.Senders, ref bytes[2]))
            || !TryWrite(record.Type, numbers.Headings, ref bytes[3]))
        {
            return false;
        }
        Bytes = BitConverter.ToUInt32(bytes);
        (_recipient, _sender, _type, _channel, Epoch) = (recipient, record.SenderPath, record.Type, channel, numbers.Epoch);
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

/// <summary>
/// A message that concerns several lanes, and its markers or gates on the other lanes. They are useful only on the same connection: a
/// receiver must not wait for what was lost with an earlier one. Thread-safe.
/// </summary>
/// <param name="number">The number of the checkpoint, from 1.</param>
internal sealed class Checkpoint(ulong number)
{
    private long _epoch;

    // Whether some part isn't on the same connection as the others.
    private volatile bool _isSplit;

    public ulong Number => number;

    /// <summary>Whether the first part was queued on a connection.</summary>
    public bool IsQueued => Volatile.Read(ref _epoch) != 0;

    /// <summary>The first part was queued on a connection.</summary>
    public void OnQueued(ulong epoch)
    {
        var first = Interlocked.CompareExchange(ref _epoch, (long)epoch, 0);
        if (first != 0 && first != (long)epoch)
            _isSplit = true;
    }

    /// <summary>The message isn't sent, so no lane may wait for it.</summary>
    public void Cancel() => _isSplit = true;

    /// <summary>Whether no part was queued on another connection.</summary>
    public bool IsValidOn(ulong epoch) => !_isSplit && (ulong)Volatile.Read(ref _epoch) is var first && (first == 0 || first == epoch);
}

/// <summary>Counts checkpoints. Lock it from <see cref="Next"/> until all lanes have the parts, so that each lane gets them in order.</summary>
internal sealed class CheckpointCounter
{
    private ulong _last;

    public Checkpoint Next() => new(++_last);
}
