using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The variable-length integer of QUIC (RFC 9000, section 16) in network byte order. The two upper bits of the first byte encode
/// the length: 1, 2, 4 or 8 bytes. An encoding may be longer than necessary.
/// </summary>
internal static class VarInt
{
    /// <summary>The largest value, 2^62 − 1. It also limits offsets and packet numbers.</summary>
    public const ulong MaxValue = (1UL << 62) - 1;

    /// <summary>The longest encoding, in bytes.</summary>
    public const int MaximumLength = 8;

    /// <summary>The length of the shortest encoding of a value: 1, 2, 4 or 8 bytes.</summary>
    /// <param name="value">At most <see cref="MaxValue"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">The value is larger than <see cref="MaxValue"/>.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Length(ulong value)
    {
        if (value < 1UL << 6)
            return 1;
        if (value < 1UL << 14)
            return 2;
        if (value < 1UL << 30)
            return 4;
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, MaxValue);
        return 8;
    }

    /// <summary>Reads an integer. Any bytes are allowed.</summary>
    /// <param name="source">The bytes, starting with the integer.</param>
    /// <param name="value">The value; 0 if it is truncated.</param>
    /// <param name="length">The length of the encoding; 0 if it is truncated.</param>
    /// <returns>False if the integer is truncated.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryRead(ReadOnlySpan<byte> source, out ulong value, out int length)
    {
        if (source.Length > 0 && source[0] < 0x40)
        {
            value = source[0];
            length = 1;
            return true;
        }
        if (source.Length > 1 && source[0] < 0x80)
        {
            value = BinaryPrimitives.ReadUInt16BigEndian(source) & 0x3FFFUL;
            length = 2;
            return true;
        }

        // With its own results, so that the caller's can stay in registers.
        (value, length) = ReadLong(source);
        return length > 0;
    }

    /// <summary>Writes the shortest encoding of a value.</summary>
    /// <param name="target">The buffer to write to, at least <see cref="Length"/> bytes.</param>
    /// <param name="value">At most <see cref="MaxValue"/>.</param>
    /// <returns>The number of bytes written.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The value is too large or the target too short.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Write(Span<byte> target, ulong value)
    {
        var length = Length(value);
        switch (length)
        {
            case 1:
                target[0] = (byte)value;
                break;
            case 2:
                BinaryPrimitives.WriteUInt16BigEndian(target, (ushort)(value | 0x4000));
                break;
            case 4:
                BinaryPrimitives.WriteUInt32BigEndian(target, (uint)(value | 0x8000_0000));
                break;
            default:
                BinaryPrimitives.WriteUInt64BigEndian(target, value | 0xC000_0000_0000_0000);
                break;
        }
        return length;
    }

    // Only for what TryRead has left: a longer form than two bytes, or a truncated one.
    private static (ulong Value, int Length) ReadLong(ReadOnlySpan<byte> source) => source switch
    {
        [< 0xC0, ..] and { Length: >= 4 } => (BinaryPrimitives.ReadUInt32BigEndian(source) & 0x3FFF_FFFFUL, 4),
        { Length: >= 8 } => (BinaryPrimitives.ReadUInt64BigEndian(source) & MaxValue, 8),
        _ => default,
    };
}
