using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Newtonsoft.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The changes that turn Akka's JSON into the exact JSON of a message. They follow Akka's text as a comment, which Akka's reader
/// skips, so a sender needn't know its receiver. docs/internals/wire.md has the format.
/// </summary>
internal sealed class JsonCorrections
{
    /// <summary>Precedes four hexadecimal digits: half of a surrogate pair, which UTF-8 can't represent.</summary>
    public const byte HalfCharacter = 0xFF;

    private const int HexDigits = 4;

    private readonly List<Change> _changes = [];

    /// <summary>Corrections that change nothing, but let the exact reader read the text.</summary>
    public static ReadOnlySpan<byte> Empty => "/*=*/"u8;

    public int Count => _changes.Count;

    /// <summary>Whether a message ends with corrections. Akka's JSON doesn't end with a comment.</summary>
    public static bool AreIn(ReadOnlySpan<byte> message) => message is [.., (byte)'*', (byte)'/'] && StartIn(message) >= 0;

    /// <summary>Returns the exact JSON of a message with corrections. It is never longer than the message.</summary>
    /// <exception cref="JsonSerializationException">The corrections are malformed.</exception>
    public static ArraySegment<byte> Apply(ReadOnlySpan<byte> message)
    {
        var start = StartIn(message);
        var text = message[..start];
        var rest = message[(start + "/*=".Length)..^"*/".Length];
        var exact = new byte[message.Length];
        var length = 0;
        while (!rest.IsEmpty)
        {
            var kept = ReadNumber(ref rest, ',');
            var removed = ReadNumber(ref rest, ',');
            var inserted = ReadNumber(ref rest, ':');
            if ((long)kept + removed > text.Length || inserted > rest.Length)
                throw Malformed();
            text[..kept].CopyTo(exact.AsSpan(length));
            rest[..inserted].CopyTo(exact.AsSpan(length + kept));
            length += kept + inserted;
            text = text[(kept + removed)..];
            rest = rest[inserted..];
        }
        text.CopyTo(exact.AsSpan(length));
        return new(exact, 0, length + text.Length);
    }

    /// <summary>Returns half of a surrogate pair as exact JSON.</summary>
    public static byte[] Encode(char half) => [HalfCharacter, .. Encoding.ASCII.GetBytes($"{(int)half:X4}")];

    /// <summary>Returns exact JSON as characters.</summary>
    public static string Decode(ReadOnlySpan<byte> exact)
    {
        var text = new StringBuilder(exact.Length);
        for (var next = exact.IndexOf(HalfCharacter); next >= 0; next = exact.IndexOf(HalfCharacter))
        {
            var digits = exact[(next + 1)..];
            if (digits.Length < HexDigits || !ushort.TryParse(digits[..HexDigits], NumberStyles.HexNumber, null, out var half))
                throw Malformed();
            text.Append(Encoding.UTF8.GetString(exact[..next])).Append((char)half);
            exact = digits[HexDigits..];
        }
        return text.Append(Encoding.UTF8.GetString(exact)).ToString();
    }

    /// <summary>Replaces a part of Akka's text. It must not begin before the end of the previous part.</summary>
    public void Add(int start, int length, byte[] text) => _changes.Add(new(start, length, WithoutAsterisks(text)));

    /// <summary>The same for a part that may precede others. It must not overlap them.</summary>
    public void AddEarlier(int start, int length, byte[] text) =>
        _changes.Insert(_changes.FindLastIndex(change => change.Start < start) + 1, new(start, length, WithoutAsterisks(text)));

    /// <summary>Returns Akka's text with the corrections behind it.</summary>
    public byte[] AppendTo(ReadOnlySpan<byte> text)
    {
        var comment = new ArrayBufferWriter<byte>();
        comment.Write("/*="u8);
        var end = 0;
        foreach (var change in _changes)
        {
            WriteNumber(comment, change.Start - end, ',');
            WriteNumber(comment, change.Length, ',');
            WriteNumber(comment, change.Text.Length, ':');
            comment.Write(change.Text);
            end = change.Start + change.Length;
        }
        comment.Write("*/"u8);
        return [.. text, .. comment.WrittenSpan];
    }

    // Corrections contain no asterisk, so the last one before their end begins them.
    private static int StartIn(ReadOnlySpan<byte> message)
    {
        var start = message[..^"*/".Length].LastIndexOf((byte)'*') - 1;
        return start >= 0 && message[start..].StartsWith("/*="u8) ? start : -1;
    }

    // An asterisk could end the comment. JSON only has them in texts, where they can be escaped.
    private static byte[] WithoutAsterisks(byte[] text) => text.AsSpan().Contains((byte)'*')
        ? Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(text).Replace("*", "\\u002a", StringComparison.Ordinal))
        : text;

    private static void WriteNumber(ArrayBufferWriter<byte> comment, int number, char separator)
    {
        var target = comment.GetSpan("2147483647,".Length);
        Utf8Formatter.TryFormat(number, target, out var length);
        target[length] = (byte)separator;
        comment.Advance(length + 1);
    }

    private static int ReadNumber(ref ReadOnlySpan<byte> rest, char separator)
    {
        if (!Utf8Parser.TryParse(rest, out int number, out var length) || number < 0)
            throw Malformed();
        if (!rest[length..].StartsWith((byte)separator))
            throw Malformed();
        rest = rest[(length + 1)..];
        return number;
    }

    private static JsonSerializationException Malformed() => new("The corrections behind the message's JSON are malformed.");

    private readonly record struct Change(int Start, int Length, byte[] Text);
}
