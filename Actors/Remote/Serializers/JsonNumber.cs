using System.Globalization;
using Newtonsoft.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>Numbers in messages.</summary>
internal static class JsonNumber
{
    private static readonly double[] _powers = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15];

    /// <summary>Whether Newtonsoft distinguishes 0.0 from -0.0, and from the decimal 0.00. Version 13.0.2 doesn't.</summary>
    public static bool HasManyZeros { get; } = new JsonTextReader(new StringReader("-0.0")).ReadAsDouble() is { } zero && double.IsNegative(zero);

    /// <summary>Whether Newtonsoft takes a number for an octal or hexadecimal one.</summary>
    public static bool IsOctal(ReadOnlySpan<byte> token) => token is [(byte)'0', not ((byte)'.' or (byte)'E'), ..];

    /// <summary>Returns the length of the number at the beginning of the bytes.</summary>
    public static int LengthOf(ReadOnlySpan<byte> bytes)
    {
        var length = 0;
        while (length < bytes.Length && (char.IsAsciiDigit((char)bytes[length]) || bytes[length] is (byte)'.' or (byte)'-' or (byte)'+' or (byte)'E'))
            length++;
        return length;
    }

    public static bool TryRead(ReadOnlySpan<byte> token, out double value) => TryReadShort(token, out value)
        || (token is [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..]
            && !IsOctal(token)
            && double.TryParse(token, NumberStyles.Float, CultureInfo.InvariantCulture, out value));

    /// <summary>Reads up to 18 digits, the first of which isn't 0. The length is 0 if the bytes begin with anything else.</summary>
    public static (long Value, int Length) ReadPositive(ReadOnlySpan<byte> bytes)
    {
        var (value, length) = (0L, 0);
        for (; length < bytes.Length && char.IsAsciiDigit((char)bytes[length]); length++)
            value = (10 * value) + (bytes[length] - '0');
        return length is > 0 and <= 18 && bytes[0] != '0' ? (value, length) : default;
    }

    /// <summary>Reads a decimal like -12.50 with up to 18 digits. .NET's parser takes several times as long.</summary>
    /// <returns>Its length; 0 if the bytes begin with anything else.</returns>
    public static int ReadShort(ReadOnlySpan<byte> bytes, out decimal value)
    {
        var start = bytes is [(byte)'-', ..] ? 1 : 0;
        var (digits, point, end) = (0L, 0, start);
        for (; end < bytes.Length; end++)
        {
            if (char.IsAsciiDigit((char)bytes[end]))
                digits = (10 * digits) + (bytes[end] - '0');
            else if (bytes[end] == '.' && point == 0 && end > start)
                point = end + 1;
            else
                break;
        }
        var fits = digits != 0 && end - start <= 18;
        value = fits ? new decimal((int)digits, (int)(digits >> 32), 0, start == 1, (byte)(point == 0 ? 0 : end - point)) : 0;
        return fits ? end : 0;
    }

    /// <summary>Writes a decimal as .NET does, and returns its length. The target must have room for each decimal.</summary>
    public static int Write(decimal value, Span<byte> target)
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

    /// <summary>Reads digits that <see cref="double"/> represents exactly, so that one division gives the nearest value.</summary>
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
}
