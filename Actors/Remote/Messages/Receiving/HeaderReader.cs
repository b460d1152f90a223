using ActorUdp.Messaging;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>What the header of a message names.</summary>
internal readonly record struct MessageParts(InboundPart Recipient, InboundPart? Sender, InboundPart Type);

/// <summary>Finds the parts that records name, and remembers their numbers. Accepts any bytes. Owned by a lane.</summary>
internal sealed class HeaderReader
{
    private const int MaximumUnnumbered = 1_024;

    private readonly InboundNumbers<InboundPart> _headings = new();
    private readonly InboundNumbers<InboundPart> _senders = new();

    // Recent parts without a number, by their hash codes.
    private InboundPart?[]? _unnumbered;

    /// <summary>Reads an ordinary message whose header has only known numbers and short names, as almost all do.</summary>
    /// <returns>The length of the header; 0 for other records.</returns>
    public int ReadKnown(ReadOnlySpan<byte> bytes, out MessageParts parts)
    {
        var position = 1;
        if (bytes is not [(byte)WireRecordKind.Message, ..]
            || !TryReadKnown(bytes, ref position, _headings, out var recipient) || recipient is null
            || !TryReadKnown(bytes, ref position, _senders, out var sender)
            || !TryReadKnown(bytes, ref position, _headings, out var type) || type is null)
        {
            parts = default;
            return 0;
        }
        parts = new(recipient, sender, type);
        return position;
    }

    /// <returns>Null if the record isn't a valid message, or has an unknown number.</returns>
    public MessageParts? PartsOf(in InboundWireRecord record)
    {
        InboundPart? sender = null;
        return record is { IsValid: true, Kind: < WireRecordKind.Marker }
            && Find(_headings, record.Recipient) is { } recipient
            && Find(_headings, record.Type) is { } type
            && (record.Sender.IsNone || (sender = Find(_senders, record.Sender)) is not null)
                ? new(recipient, sender, type)
                : null;
    }

    private bool TryReadKnown(
        ReadOnlySpan<byte> bytes, ref int position, InboundNumbers<InboundPart> numbers, out InboundPart? part)
    {
        part = null;
        if (!VarInt.TryRead(bytes[position..], out var head, out var length)
            || head % 2 == 1 || head >= 2 * InboundReference.FirstSibling)
        {
            return false;
        }
        position += length;
        if (head <= InboundReference.FirstSibling)
            return head == 0 || (part = numbers.Find((int)head / 2)) is not null;

        // The length of the name is one byte.
        if (bytes[position..] is not [< 0x40 and var name, ..] || name >= bytes.Length - position)
            return false;
        part = FindSibling(numbers.Find((int)(head - InboundReference.FirstSibling) / 2), bytes.Slice(position + 1, name));
        position += 1 + name;
        return part is not null;
    }

    /// <summary>Returns the part that a record refers to, and remembers it if the record gives it a number.</summary>
    private InboundPart? Find(InboundNumbers<InboundPart> numbers, in InboundReference reference)
    {
        var known = reference.Number == 0 ? null : numbers.Find(reference.Number);
        if (reference.IsSibling)
            return FindSibling(known, reference.Text);
        if (reference.IsNumberOnly || known?.Is(reference.Text) == true)
            return known;
        if (reference is { Number: 0, Text.Length: <= Messaging.Envelope.MaximumNumberedLength })
            return FindUnnumbered(reference.Text);
        var part = new InboundPart(reference.Text.ToArray());
        if (reference.Number != 0)
            numbers.Assign(reference.Number, part);
        return part;
    }

    private InboundPart FindUnnumbered(ReadOnlySpan<byte> text)
    {
        ref var recent = ref Recent(text);
        return recent?.Is(text) == true ? recent : recent = new InboundPart(text.ToArray());
    }

    private InboundPart? FindSibling(InboundPart? known, ReadOnlySpan<byte> name)
    {
        if (known is null || !InboundPart.IsChildName(name))
            return known?.Sibling(name);
        ref var recent = ref Recent(name);
        return recent?.IsChild(known, name) == true ? recent : recent = known.Child(name);
    }

    /// <summary>A sender that has used up its numbers repeats paths or names. Finding their actors each time is slow.</summary>
    private ref InboundPart? Recent(ReadOnlySpan<byte> text) =>
        ref (_unnumbered ??= new InboundPart?[MaximumUnnumbered])[Crc32C.Compute(text) % MaximumUnnumbered];
}
