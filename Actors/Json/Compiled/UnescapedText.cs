using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Text;

namespace ActorUdp.Json;

/// <summary>
/// Copies the usual texts of messages. For few characters, .NET's search and its encoder take longer to begin than to work.
/// </summary>
internal static class UnescapedText
{
    /// <summary>Longer texts are left to .NET. Pens keep room for a text of this length.</summary>
    public const int Maximum = 64;

    // The characters of a vector.
    private const int Step = 8;

    /// <summary>Whether a character is one byte, in JSON too.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsUnescaped(char letter) => letter is >= ' ' and <= '~' and not ('"' or '\\');

    /// <summary>
    /// Writes a byte for each character. Returns false unless all are ASCII that needs no escape.
    /// The target must have room for them.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryCopyUnescaped(ReadOnlySpan<char> text, Span<byte> target)
    {
        if (text.Length < Step)
            return TryCopyFew(text, target);

        // The last step may overlap the one before it.
        var last = text.Length - Step;
        for (var at = 0; at < last; at += Step)
        {
            if (!TryCopyStep(text[at..], target[at..]))
                return false;
        }
        return TryCopyStep(text[last..], target[last..]);
    }

    /// <summary>Finds the quotation mark within one vector. Returns -1 unless only unescaped ASCII precedes it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int LengthOf(ReadOnlySpan<byte> text)
    {
        if (text.Length < Vector128<byte>.Count)
            return -1;
        var start = Vector128.Create(text);
        var quotes = Vector128.Equals(start, Vector128.Create((byte)'"'));
        var escapes = Vector128.Equals(start, Vector128.Create((byte)'\\'));

        // Bytes beyond ASCII have their highest bit set, too.
        var first = BitOperations.TrailingZeroCount((quotes | escapes | start).ExtractMostSignificantBits());
        return first < Vector128<byte>.Count && text[first] == '"' ? first : -1;
    }

    /// <summary>Whether so many bytes at the beginning are ASCII.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsAscii(ReadOnlySpan<byte> bytes, int length) =>
        length <= Vector128<byte>.Count && bytes.Length >= Vector128<byte>.Count
            ? BitOperations.TrailingZeroCount(Vector128.Create(bytes).ExtractMostSignificantBits()) >= length
            : Ascii.IsValid(bytes[..length]);

    /// <summary>Creates a text from bytes that are known to be ASCII.</summary>
    /// <remarks>Latin-1 is the same as UTF-8 for these, and needn't check them again.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static string Create(ReadOnlySpan<byte> ascii) => Encoding.Latin1.GetString(ascii);

    private static bool TryCopyFew(ReadOnlySpan<char> text, Span<byte> target)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (!IsUnescaped(text[i]))
                return false;
            target[i] = (byte)text[i];
        }
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryCopyStep(ReadOnlySpan<char> text, Span<byte> target)
    {
        var letters = Vector128.Create(MemoryMarshal.Cast<char, ushort>(text));
        var outside = Vector128.GreaterThan(letters - Vector128.Create((ushort)' '), Vector128.Create((ushort)('~' - ' ')));
        var quotes = Vector128.Equals(letters, Vector128.Create((ushort)'"'));
        var escapes = Vector128.Equals(letters, Vector128.Create((ushort)'\\'));
        MemoryMarshal.Write(target, Vector128.Narrow(letters, letters).AsUInt64().ToScalar());
        return (outside | quotes | escapes) == Vector128<ushort>.Zero;
    }
}
