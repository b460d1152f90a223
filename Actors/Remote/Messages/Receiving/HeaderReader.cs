using System.Runtime.CompilerServices;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>What the header of a message names.</summary>
internal readonly record struct MessageParts(InboundPart Recipient, InboundPart? Sender, InboundPart Type);

/// <summary>Finds the parts that records name, and remembers their numbers. Accepts any bytes. Owned by a lane.</summary>
internal sealed class HeaderReader(KeptSenders kept)
{
    private const int MaximumUnnumbered = 1_024;

    private readonly InboundNumbers<InboundPart> _headings = new();
    private readonly InboundNumbers<InboundPart> _senders = new();

    // Recent parts without a number, by their hash codes. They only last until the next garbage collection.
    private WeakReference<InboundPart?[]>? _unnumbered;

    // How many numbers count in the node's KeptSenders.
    private int _keptSenders;

    /// <summary>
    /// Separates the header of a large record from its payload, unless the record has none or isn't valid. Called by the
    /// transport's thread, before the lane has read the earlier records. So the lane checks the type again, and may have to copy
    /// the payload.
    /// </summary>
    /// <param name="beginning">The first bytes of the record.</param>
    /// <param name="headers">Those of its lane; null: this is the first record.</param>
    public static Separation Separate(ReadOnlySpan<byte> beginning, HeaderReader? headers)
    {
        var record = InboundWireRecord.Read(beginning);
        if (!record.IsValid || record.Kind >= WireRecordKind.Marker)
            return default;
        var type = record.Type.IsNumberOnly ? headers?._headings.Find(record.Type.Number) : null;
        var mayBeRented = record.IsOrdinary && type?.Reader is not null;
        return new(beginning.Length - record.Payload.Length, mayBeRented);
    }

    /// <summary>The connection has ended, and its messages are delivered.</summary>
    public void End()
    {
        kept.Release(_keptSenders);
        _keptSenders = 0;
    }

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

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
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
        if (reference.Number == 0)
            return new(reference.Text.ToArray());
        var part =
            new InboundPart(reference.Text.ToArray()) { Keeps = numbers == _senders ? KeepingAfter(known) : Keeping.NoActor };
        numbers.Assign(reference.Number, part);
        return part;
    }

    /// <param name="previous">The sender that has had the number until now.</param>
    private Keeping KeepingAfter(InboundPart? previous)
    {
        if (previous is { Keeps: Keeping.RemoteActor })
            return Keeping.RemoteActor;
        if (!kept.TryAdd())
            return Keeping.NoActor;
        _keptSenders++;
        return Keeping.RemoteActor;
    }

    private InboundPart FindUnnumbered(ReadOnlySpan<byte> text)
    {
        ref var recent = ref Recent(text);
        return recent?.Is(text) == true ? recent : recent = new InboundPart(text.ToArray());
    }

    private InboundPart? FindSibling(InboundPart? known, ReadOnlySpan<byte> name)
    {
        if (known is null || known.IsCaller)
            return known?.Sibling(name);
        ref var recent = ref Recent(name);
        return recent?.IsChild(known, name) == true ? recent : recent = known.Sibling(name);
    }

    /// <summary>Paths and names without a number are often repeated. Finding their actors each time is slow.</summary>
    private ref InboundPart? Recent(ReadOnlySpan<byte> text)
    {
        if (_unnumbered is null || !_unnumbered.TryGetTarget(out var recent))
        {
            recent = new InboundPart?[MaximumUnnumbered];
            _unnumbered = new(recent);
        }
        return ref recent[Crc32C.Compute(text) % MaximumUnnumbered];
    }
}

/// <summary>
/// Limits how many references to senders all lanes of a node keep for their numbers. The others are created again after a garbage
/// collection. Thread-safe.
/// </summary>
internal sealed class KeptSenders
{
    private int _count;

    public bool TryAdd()
    {
        if (Interlocked.Increment(ref _count) <= NumberBudget.MaximumPaths)
            return true;
        Release(1);
        return false;
    }

    public void Release(int senders) => Interlocked.Add(ref _count, -senders);
}
