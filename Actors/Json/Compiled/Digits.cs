using System.Buffers.Binary;
using System.Buffers.Text;
using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// Writes the digits of a number, eight of them at once. A method returns the length, and may also change the eight bytes behind
/// it.
/// </summary>
internal static class Digits
{
    /// <summary>The lowest number with more digits than one step handles.</summary>
    public const uint Limit = 100_000_000;

    /// <summary>The digits of one step.</summary>
    public const int Step = 8;

    private const ulong Zeros = 0x3030_3030_3030_3030;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Write(long value, Span<byte> target)
    {
        if ((ulong)value >= Limit)
            return WriteAny(value, target);
        var length = LengthOf((uint)value);
        Put(Split((uint)value), Step - length, target);
        return length;
    }

    /// <summary>Writes a number below <see cref="Limit"/> with a point before its last 1 to 7 digits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Write(uint value, int decimals, Span<byte> target)
    {
        var digits = Split(value);
        var point = Math.Max(LengthOf(value) - decimals, 1);
        Put(digits, Step - decimals - point, target);
        target[point] = (byte)'.';
        Put(digits, Step - decimals, target[(point + 1)..]);
        return point + 1 + decimals;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int WriteAny(long value, Span<byte> target) =>
        Utf8Formatter.TryFormat(value, target, out var written) ? written : 0;

    /// <summary>Returns a byte for each digit. The lowest byte has the first one.</summary>
    /// <remarks>
    /// Each step halves all groups of digits at once. It divides by a multiplication, which is exact for such small numbers.
    /// </remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Split(uint value)
    {
        var (first, last) = Math.DivRem(value, 10_000);
        var fours = first | ((ulong)last << 32);
        var hundreds = ((fours * 10_486) >> 20) & 0x0000_007F_0000_007F;
        var pairs = hundreds | ((fours - (100 * hundreds)) << 16);
        var tens = ((pairs * 103) >> 10) & 0x000F_000F_000F_000F;
        return tens | ((pairs - (10 * tens)) << 8);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int LengthOf(uint value)
    {
        if (value < 100)
            return value < 10 ? 1 : 2;
        if (value < 10_000)
            return value < 1_000 ? 3 : 4;
        if (value < 1_000_000)
            return value < 100_000 ? 5 : 6;
        return value < 10_000_000 ? 7 : 8;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Put(ulong digits, int skipped, Span<byte> target) =>
        BinaryPrimitives.WriteUInt64LittleEndian(target, (digits | Zeros) >> (8 * skipped));
}
