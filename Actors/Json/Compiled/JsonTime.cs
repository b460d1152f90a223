using System.Buffers.Text;
using System.Globalization;

namespace ActorUdp.Json;

/// <summary>Dates as Newtonsoft writes them: <c>2026-12-21T10:11:12.5Z</c>.</summary>
internal static class JsonTime
{
    private const int WithoutFraction = 19;
    private const int WithFraction = 27;
    private const int Maximum = 33;

    /// <summary>Writes a date in quotation marks. Returns the length.</summary>
    public static int Write<T>(Span<byte> target, T value)
        where T : IUtf8SpanFormattable
    {
        var text = target[1..];
        value.TryFormat(text, out var end, "O", CultureInfo.InvariantCulture);
        var zone = text[WithFraction..end];
        var length = text[..WithFraction].TrimEnd((byte)'0').TrimEnd((byte)'.').Length;
        zone.CopyTo(text[length..]);
        length += zone.Length;
        target[0] = text[length] = (byte)'"';
        return length + 2;
    }

    /// <summary>Reads a date. Returns false for all but the usual formats.</summary>
    public static bool TryRead(ReadOnlySpan<byte> text, out DateTime value)
    {
        var full = Complete(text, stackalloc byte[Maximum]);
        return Utf8Parser.TryParse(full, out value, out var length, 'O') && length == full.Length;
    }

    /// <inheritdoc cref="TryRead(ReadOnlySpan{byte}, out DateTime)"/>
    public static bool TryRead(ReadOnlySpan<byte> text, out DateTimeOffset value)
    {
        var full = Complete(text, stackalloc byte[Maximum]);
        return Utf8Parser.TryParse(full, out value, out var length, 'O') && length == full.Length;
    }

    /// <summary>Adds the zeros that Newtonsoft leaves out. Returns an empty text if it has another format.</summary>
    private static ReadOnlySpan<byte> Complete(ReadOnlySpan<byte> text, Span<byte> full)
    {
        if (text.Length is < WithoutFraction or > Maximum)
            return default;
        var zone = text.Length - (text[^1] == 'Z' ? 1 : text[^6] is (byte)'+' or (byte)'-' ? 6 : 0);
        if (zone is WithoutFraction + 1 or > WithFraction)
            return default;
        ".0000000"u8.CopyTo(full[WithoutFraction..]);
        text[..zone].CopyTo(full);
        text[zone..].CopyTo(full[WithFraction..]);
        return full[..(WithFraction + text.Length - zone)];
    }
}
