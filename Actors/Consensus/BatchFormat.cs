using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace ActorUdp.Consensus;

/// <summary>
/// A batch is a sequence of records: shard, sending replica, receiving replica, length of the payload, payload. The numbers have
/// 7 bits in each byte, the lowest first. The highest bit of a byte says whether another one follows (docs/internals/wire.md).
/// They can have 64 bits, because engines use random numbers. <c>VarInt</c> has 62. The format is frozen.
/// </summary>
internal static class BatchFormat
{
    /// <summary>The longest record without its payload in bytes.</summary>
    public const int MaximumHeader = (3 * MaximumNumber) + 5;

    private const int MaximumNumber = 10;

    /// <summary>Writes a record without its payload.</summary>
    /// <param name="target">At least <see cref="MaximumHeader"/> bytes.</param>
    /// <param name="header">The message.</param>
    /// <param name="payload">The size of its payload in bytes.</param>
    /// <returns>The number of bytes written.</returns>
    public static int WriteHeader(Span<byte> target, in MessageHeader header, int payload)
    {
        var length = WriteNumber(target, header.Shard);
        length += WriteNumber(target[length..], header.From);
        length += WriteNumber(target[length..], header.To);
        return length + WriteNumber(target[length..], (ulong)payload);
    }

    /// <summary>Reads the first record. Any bytes are allowed.</summary>
    /// <param name="records">The records. The first one is removed.</param>
    /// <param name="message">The message.</param>
    /// <returns>False if there is no valid record.</returns>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> records, out ReplicaMessage message)
    {
        // Usually, all four numbers have one byte.
        if (BinaryPrimitives.TryReadUInt32LittleEndian(records, out var numbers)
            && (numbers & 0x8080_8080) == 0
            && numbers >> 24 <= records.Length - sizeof(uint))
        {
            var size = (int)(numbers >> 24);
            message = new ReplicaMessage(
                (byte)numbers, (byte)(numbers >> 8), (byte)(numbers >> 16), records.Slice(sizeof(uint), size));
            records = records[(sizeof(uint) + size)..];
            return true;
        }
        var position = 0;
        if (TryReadNumber(records, ref position, out var shard)
            && TryReadNumber(records, ref position, out var from)
            && TryReadNumber(records, ref position, out var to)
            && TryReadNumber(records, ref position, out var length)
            && length <= (ulong)(records.Length - position))
        {
            message = new ReplicaMessage(shard, from, to, records.Slice(position, (int)length));
            records = records[(position + (int)length)..];
            return true;
        }
        message = default;
        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int WriteNumber(Span<byte> target, ulong value)
    {
        if (value < 0x80)
        {
            target[0] = (byte)value;
            return 1;
        }
        return WriteLongNumber(target, value);
    }

    private static int WriteLongNumber(Span<byte> target, ulong value)
    {
        var length = 0;
        while (value >= 0x80)
        {
            target[length++] = (byte)(value | 0x80);
            value >>= 7;
        }
        target[length++] = (byte)value;
        return length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryReadNumber(ReadOnlySpan<byte> source, ref int position, out ulong value)
    {
        if ((uint)position < (uint)source.Length && source[position] < 0x80)
        {
            value = source[position++];
            return true;
        }
        return TryReadLongNumber(source, ref position, out value);
    }

    private static bool TryReadLongNumber(ReadOnlySpan<byte> source, ref int position, out ulong value)
    {
        value = 0;
        for (var shift = 0; shift < 64 && position < source.Length; shift += 7)
        {
            var part = source[position++];
            value |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
            {
                // The tenth byte has a single bit left.
                return shift < 63 || part <= 1;
            }
        }
        return false;
    }
}
