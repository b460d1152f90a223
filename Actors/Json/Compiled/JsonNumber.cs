using System.Globalization;
using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>Numbers in messages.</summary>
internal static class JsonNumber
{
    private static readonly double[] _powers =
        [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15];

    /// <summary>Whether Newtonsoft distinguishes 0.0 from -0.0, and from the decimal 0.00. Version 13.0.2 doesn't.</summary>
    public static bool HasManyZeros { get; } = new JsonTextReader(new StringReader("-0.0")).ReadAsDouble() is { } zero
        && double.IsNegative(zero);

    /// <summary>Whether Newtonsoft takes a number for an octal or hexadecimal one.</summary>
    public static bool IsOctal(ReadOnlySpan<byte> token) => token is [(byte)'0', not ((byte)'.' or (byte)'E'), ..];

    /// <summary>Returns the length of the number at the beginning of the bytes.</summary>
    public static int LengthOf(ReadOnlySpan<byte> bytes)
    {
        var length = 0;
        while (length < bytes.Length
            && (char.IsAsciiDigit((char)bytes[length]) || bytes[length] is (byte)'.' or (byte)'-' or (byte)'+' or (byte)'E'))
        {
            length++;
        }
        return length;
    }

    public static bool TryRead(ReadOnlySpan<byte> token, out double value) => TryReadShort(token, out value)
        || (token is [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..]
            && !IsOctal(token)
            && double.TryParse(token, NumberStyles.Float, CultureInfo.InvariantCulture, out value));

    /// <summary>
    /// Reads up to 18 digits, the first of which isn't 0. The length is 0 if the bytes begin with anything else.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static (long Value, int Length) ReadPositive(ReadOnlySpan<byte> bytes)
    {
        var (value, length) = ReadDigits(bytes, 0, 0);
        return length is > 0 and <= 18 && bytes[0] != '0' ? (value, length) : default;
    }

    /// <summary>Reads a decimal like -12.50 with up to 18 digits. .NET's parser takes several times as long.</summary>
    /// <returns>Its length is 0 if the bytes begin with anything else.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static (long Digits, byte Scale, bool IsNegative, int Length) ReadShort(ReadOnlySpan<byte> bytes)
    {
        var start = bytes is [(byte)'-', ..] ? 1 : 0;
        var (digits, point) = ReadDigits(bytes, start, 0);
        var (end, scale) = (point, 0);
        if (point > start && point < bytes.Length && bytes[point] == '.')
        {
            (digits, end) = ReadDigits(bytes, point + 1, digits);
            scale = end - point - 1;
        }
        var fits = digits != 0 && end - start <= 18;
        return (digits, (byte)scale, start == 1, fits ? end : 0);
    }

    /// <summary>Writes a decimal as .NET does, and returns its length. The target must have room for each decimal.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Write(decimal value, Span<byte> target)
    {
        var bits = Unsafe.BitCast<decimal, DecimalBits>(value);
        var isShort = bits is { High: 0, Low: < Digits.Limit };
        var isPositiveWithPoint = bits.SignedScale is >= 1 and < Digits.Step;
        return isShort && isPositiveWithPoint ? Digits.Write((uint)bits.Low, bits.SignedScale, target) : WriteAny(value, target);
    }

    private static int WriteAny(decimal value, Span<byte> target)
    {
        Span<int> bits = [0, 0, 0, 0];
        decimal.GetBits(value, bits);
        var (digits, scale) = ((uint)bits[0] | ((ulong)(uint)bits[1] << 32), value.Scale);
        if (bits[2] != 0 || digits == 0)
            return value.TryFormat(target, out var written, default, NumberFormatInfo.InvariantInfo) ? written : 0;

        // From the last digit to the first.
        var length = 0;
        for (var place = 0; digits != 0 || place <= scale; place++)
        {
            if (place == scale && place > 0)
                target[length++] = (byte)'.';
            (digits, var digit) = Math.DivRem(digits, 10);
            target[length++] = (byte)('0' + digit);
        }
        if (decimal.IsNegative(value))
            target[length++] = (byte)'-';
        for (int first = 0, last = length - 1; first < last; first++, last--)
            (target[first], target[last]) = (target[last], target[first]);
        return length;
    }

    /// <summary>Appends the digits from an offset on to a value. Also returns where they end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (long Value, int End) ReadDigits(ReadOnlySpan<byte> bytes, int at, long value)
    {
        for (; (uint)at < (uint)bytes.Length && (uint)(bytes[at] - '0') is <= 9 and var digit; at++)
            value = (10 * value) + digit;
        return (value, at);
    }

    /// <summary>
    /// Reads digits that <see cref="double"/> represents exactly, so that one division gives the nearest value.
    /// </summary>
    private static bool TryReadShort(ReadOnlySpan<byte> token, out double value)
    {
        value = 0;
        long digits = 0;
        var point = -1;
        var isNegative = token is [(byte)'-', ..];
        var start = isNegative ? 1 : 0;
        if (token.Length - start is < 2 or > 16 || (token[start] == '0' && token[start + 1] != '.'))
            return false;
        for (var i = start; i < token.Length; i++)
        {
            if (token[i] == '.' && point < 0 && i > start)
                point = i;
            else if (char.IsAsciiDigit((char)token[i]))
                digits = (10 * digits) + (token[i] - '0');
            else
                return false;
        }
        if (point < 0 || digits == 0)
            return false;
        value = digits / _powers[token.Length - point - 1];
        value = isNegative ? -value : value;
        return true;
    }

    /// <summary>The layout of a decimal, which .NET shares with COM.</summary>
    private readonly record struct DecimalBits(int Flags, uint High, ulong Low)
    {
        /// <summary>The digits behind the point. For a negative number, the value is below zero.</summary>
        public int SignedScale => Flags >> 16;
    }
}
