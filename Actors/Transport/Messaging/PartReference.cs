using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Messaging;

/// <summary>
/// A path or type in a record. Usually, the first record contains it in full and gives it a number, which later ones use. The
/// path of an actor can also consist of its name and the number of an actor beside it.
/// </summary>
internal readonly struct OutboundReference
{
    /// <summary>The most bytes that <see cref="TryWriteKnown"/> writes.</summary>
    public const int MaximumKnownLength = 3 + MaximumName;

    // Its length fits into one byte.
    private const int MaximumName = 63;

    private readonly EnvelopePart? _part;
    private readonly AssignedNumber? _number;
    private readonly bool _isAnnounced;
    private readonly EnvelopePart? _container;

    public OutboundReference(EnvelopePart? part, NumberTable table, bool allowsSiblings)
    {
        _part = part;
        var container = allowsSiblings && part?.Bytes.Length <= Envelope.MaximumNumberedLength ? part.Container : null;
        var own = part?.NumberIn(table, hasShortForm: container is not null);
        _container = own is null ? container : null;
        _number = _container is null ? own : part!.ContainerNumberIn(table);
        _isAnnounced = _number is { IsAnnounced: true };
    }

    /// <summary>
    /// Writes a part if that needs only a known number, and perhaps a short name. So it is with almost all messages.
    /// </summary>
    /// <param name="part">The part.</param>
    /// <param name="table">The numbers.</param>
    /// <param name="allowsSiblings">Whether the receiver understands names.</param>
    /// <param name="target">Has room for <see cref="MaximumKnownLength"/> bytes.</param>
    /// <returns>The number of bytes; 0 if the part needs more.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int TryWriteKnown(EnvelopePart part, NumberTable table, bool allowsSiblings, Span<byte> target)
    {
        var quick = part.QuickNumberIn(table);
        return quick != 0 ? VarInt.Write(target, 2 * (ulong)quick) : TryLookUpAndWrite(part, table, allowsSiblings, target);
    }

    private static int TryLookUpAndWrite(EnvelopePart part, NumberTable table, bool allowsSiblings, Span<byte> target)
    {
        var container = allowsSiblings ? part.Container : null;
        if (part.NumberIn(table, hasShortForm: container is not null) is { } own)
            return own.IsAnnounced ? VarInt.Write(target, 2 * (ulong)own.Number) : 0;
        if (container is null || container.Bytes.Length > Envelope.MaximumNumberedLength - MaximumName)
            return 0;
        if (part.ContainerNumberIn(table) is not { IsAnnounced: true, Number: var number })
            return 0;
        var length = VarInt.Write(target, InboundReference.FirstSibling + (2 * (ulong)number));
        if (Ascii.FromUtf16(part.Name, target.Slice(length + 1, MaximumName), out var name) != OperationStatus.Done)
            return 0;
        target[length] = (byte)name;
        return length + 1 + name;
    }

    public void Write(ref SpanWriter writer)
    {
        var number = (ulong)(_number?.Number ?? 0);
        if (_part is null)
        {
            writer.WriteVarInt(0);
        }
        else if (!_isAnnounced)
        {
            writer.WriteVarInt((2 * number) + 1);
            Write(ref writer, _part.Bytes);
        }
        else if (_container is null)
        {
            writer.WriteVarInt(2 * number);
        }
        else
        {
            writer.WriteVarInt(InboundReference.FirstSibling + (2 * number));
            Write(ref writer, _part.Bytes.AsSpan(_container.Bytes.Length));
        }
    }

    private static void Write(ref SpanWriter writer, ReadOnlySpan<byte> text)
    {
        writer.WriteVarInt((ulong)text.Length);
        writer.WriteBytes(text);
    }

    public void OnSent()
    {
        if (!_isAnnounced)
            _number?.OnAnnounced();
    }
}

/// <summary>A received <see cref="OutboundReference"/>.</summary>
internal readonly ref struct InboundReference
{
    /// <summary>Added to twice a number, this refers to the path of an actor beside the one with this number.</summary>
    public const ulong FirstSibling = 2 * (Envelope.MaximumNumber + 1);

    /// <summary>The number that the part has or gets; 0 for none.</summary>
    public int Number { get; private init; }

    /// <summary>Whether an earlier record contains the text.</summary>
    public bool IsNumberOnly { get; private init; }

    /// <summary>Whether the text replaces what follows the last slash in the part with the number.</summary>
    public bool IsSibling { get; private init; }

    public bool IsNone { get; private init; }

    public ReadOnlySpan<byte> Text { get; private init; }

    public static InboundReference Read(scoped ref SpanReader reader)
    {
        var head = reader.ReadVarInt();
        if (head == 0)
            return new InboundReference { IsNone = true };
        var isSibling = head > FirstSibling && head % 2 == 0;
        if (isSibling)
            head -= FirstSibling;
        if (head / 2 > Envelope.MaximumNumber)
        {
            reader.Fail();
            return default;
        }
        var number = (int)(head / 2);
        if (isSibling)
            return new InboundReference { Number = number, IsSibling = true, Text = reader.ReadBytes(reader.ReadVarInt()) };
        var isInFull = head % 2 == 1;
        var text = isInFull ? reader.ReadBytes(reader.ReadVarInt()) : default;
        if (number != 0 && text.Length > Envelope.MaximumNumberedLength)
        {
            reader.Fail();
            return default;
        }
        return new InboundReference { Number = number, IsNumberOnly = !isInFull, Text = text };
    }
}
