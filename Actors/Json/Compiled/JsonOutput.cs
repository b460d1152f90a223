using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;

namespace ActorUdp.Json;

/// <summary>
/// Writes values as Newtonsoft does with Akka's settings, but directly as UTF-8. <see cref="Write(string?)"/> has an overload for
/// each type with a format of its own. Owned by one thread.
/// </summary>
internal sealed class JsonOutput : IDisposable
{
    /// <summary>Buffers of larger messages aren't kept.</summary>
    public const int MaximumKept = 64 << 10;

    // Larger buffers up to this size are rented, because allocating them causes full garbage collections.
    private const int MaximumRented = 1 << 20;

    // The longest number is a decimal with 31 characters. The text around a value of Akka's converter has 9.
    private const int MaximumNumber = 64;

    private static readonly SearchValues<char> _plain =
        SearchValues.Create([.. Enumerable.Range(0, 128).Select(c => (char)c).Where(UnescapedText.IsUnescaped)]);

    private static readonly SearchValues<char> _escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(c => (char)c), '"', '\\', '\u0085', '\u2028', '\u2029']);

    private static readonly double[] _powers = [1, 10, 100, 1_000];

    [ThreadStatic]
    private static JsonOutput? _idle;

    private byte[] _kept = new byte[1_024];
    private byte[] _buffer;
    private int _length;

    private JsonOutput() => _buffer = _kept;

    /// <summary>The objects around the current value, and those that have a number.</summary>
    public JsonGraph Graph { get; } = new();

    /// <summary>For references to actors.</summary>
    public ExtendedActorSystem System { get; private set; } = null!;

    /// <summary>The converters of the application; null: none.</summary>
    public List<JsonConverter>? Converters { get; private set; }

    /// <summary><c>actor-udp.maximum-message-size</c>, if that applies.</summary>
    public int MaximumSize { get; set; } = int.MaxValue;

    /// <summary>Whether the message contains something that only Newtonsoft can write.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>False if the bytes must be Akka's.</summary>
    public bool AddsValues { get; set; }

    /// <summary>The first member that needs the <see cref="Mark"/>; null: none.</summary>
    public string? FirstAdded { get; private set; }

    /// <summary>What getters with code of the application have returned.</summary>
    public Queue<(RecordedGetter Getter, object? Value)>? Values { get; private set; }

    /// <summary>Whether such a getter is running. What it throws is the result.</summary>
    public bool IsCalling { get; private set; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _length);

    /// <summary>Returns this thread's output. While it's in use, a message inside the message gets another one.</summary>
    public static JsonOutput Rent(ExtendedActorSystem system, List<JsonConverter>? converters)
    {
        var output = _idle ?? new JsonOutput();
        _idle = null;
        output.System = system;
        output.Converters = converters;
        return output;
    }

    public void Dispose()
    {
        Graph.Clear();
        System = null!;
        Converters = null;
        MaximumSize = int.MaxValue;
        IsCalling = false;
        Values = null;
        _length = 0;
        HasFailed = false;
        FirstAdded = null;
        Replace(_kept);
        _idle = this;
    }

    public void Fail() => HasFailed = true;

    /// <summary>A member needs the mark. Returns false if nothing may be added.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryAdd(string member)
    {
        if (AddsValues)
            FirstAdded ??= member;
        return AddsValues;
    }

    /// <summary>Puts the mark into the finished text, which is an object.</summary>
    public void AddMark()
    {
        Reserve(Mark.Member.Length);
        Written[1..].CopyTo(_buffer.AsSpan(1 + Mark.Member.Length));
        Mark.Member.CopyTo(_buffer.AsSpan(1));
        _length += Mark.Member.Length;
    }

    /// <summary>Runs a getter, and remembers the value.</summary>
    public object? Get(RecordedGetter getter, object target)
    {
        IsCalling = true;
        var value = getter.Run(target);
        IsCalling = false;
        (Values ??= []).Enqueue((getter, value));
        return value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void WriteRaw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Reserve(bytes.Length));
        _length += bytes.Length;
    }

    /// <summary>Returns the rest of the buffer, which has at least this length.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Reserve(int length)
    {
        if (_buffer.Length - _length < length)
            Grow(length);
        return _buffer.AsSpan(_length);
    }

    /// <summary>All of the buffer is written, except so many bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void EndBefore(int free) => _length = _buffer.Length - free;

    /// <summary>Writes bytes as a text in Base64.</summary>
    public void WriteBase64(ReadOnlySpan<byte> bytes)
    {
        // With room for the end of the message and for pens, so that a large buffer needn't grow again.
        var target = Reserve(Base64.GetMaxEncodedToUtf8Length(bytes.Length) + 8_192);
        Base64.EncodeToUtf8(bytes, target[1..], out _, out var written);
        target[0] = target[written + 1] = (byte)'"';
        _length += written + 2;
    }

    /// <summary>Returns a pen for one value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public JsonPen LowerPen()
    {
        var pen = new JsonPen(this, JsonPen.RoomOfValue);
        pen.Lower();
        return pen;
    }

    public void WriteNull() => WriteRaw("null"u8);

    /// <summary>Begins an object. Fails if it's inside itself or too deep.</summary>
    public bool TryEnter(object value, GraphType format)
    {
        HasFailed |= !Graph.TryEnter(value, format);
        return !HasFailed;
    }

    public void Leave() => Graph.Leave();

    /// <summary>Writes only the number of an object that occurred before. Returns false for others.</summary>
    /// <param name="value">The object.</param>
    /// <param name="hasNumber">Whether it otherwise gets the next number.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWriteReference(object value, bool hasNumber)
    {
        var number = hasNumber ? Graph.FindOrAdd(value) : Graph.NumberOf(value);
        if (number == 0)
            return false;
        WriteReference(number);
        return true;
    }

    public void Write(string? value)
    {
        if (value is null)
            WriteNull();
        else if (!TryWriteUnescaped(value))
            WriteEscaped(value);
    }

    public void Write(bool value) => WriteRaw(value ? "true"u8 : "false"u8);

    public void Write(char value) => Write(value.ToString());

    public void Write(long value) => _length += Digits.Write(value, Reserve(MaximumNumber));

    public void Write(ulong value)
    {
        Utf8Formatter.TryFormat(value, Reserve(MaximumNumber), out var written);
        _length += written;
    }

    public void Write(double value)
    {
        // A number with up to 15 digits is the shortest text for its value. Most doubles in messages have few decimals.
        for (var decimals = 0; decimals < _powers.Length; decimals++)
        {
            var scaled = Math.Round(value * _powers[decimals]);
            if (Math.Abs(scaled) < 1e15 && scaled != 0 && scaled / _powers[decimals] == value)
            {
                WriteFixed((long)scaled, decimals);
                return;
            }
        }
        WriteFloat<double>(value);
    }

    public void Write(int value)
    {
        var pen = LowerPen();
        pen.Write(value);
        pen.Lift();
    }

    public void Write(float value)
    {
        WriteRaw("{\"$\":\"F"u8);
        value.TryFormat(Reserve(MaximumNumber), out var written, default, NumberFormatInfo.InvariantInfo);
        _length += written;
        WriteRaw("\"}"u8);
    }

    public void Write(decimal value)
    {
        var pen = LowerPen();
        pen.Write(value);
        pen.Lift();
    }

    // The converter doesn't know the nullable types.
    public void Write(int? value)
    {
        if (value is { } number)
            Write((long)number);
        else
            WriteNull();
    }

    public void Write(float? value) => WriteFloat(value);

    public void Write(decimal? value) => WriteFloat(value);

    public void Write(Guid value) => WriteQuoted(value, "D");

    public void Write(TimeSpan value) => WriteQuoted(value, "c");

    public void Write(DateTime value) => _length += JsonTime.Write(Reserve(MaximumNumber), value);

    public void Write(DateTimeOffset value) => _length += JsonTime.Write(Reserve(MaximumNumber), value);

    private static bool IsRented(int size) => size is > MaximumKept and <= MaximumRented;

    private void WriteReference(int number)
    {
        WriteRaw("{\"$ref\":\""u8);
        Write((long)number);
        WriteRaw("\"}"u8);
    }

    /// <returns>False if the text needs more than one byte for a character.</returns>
    private bool TryWriteUnescaped(string text)
    {
        var isLong = text.Length > UnescapedText.Maximum;
        if (isLong && text.AsSpan().ContainsAnyExcept(_plain))
            return false;
        var target = Reserve(text.Length + 2);
        if (isLong)
            Ascii.FromUtf16(text, target[1..], out _);
        else if (!UnescapedText.TryCopyUnescaped(text, target[1..]))
            return false;
        target[0] = (byte)'"';
        target[text.Length + 1] = (byte)'"';
        _length += text.Length + 2;
        return true;
    }

    private void WriteEscaped(ReadOnlySpan<char> text)
    {
        WriteRaw("\""u8);
        while (true)
        {
            var next = text.IndexOfAny(_escaped);
            var plain = next < 0 ? text : text[..next];
            Utf8.FromUtf16(plain, Reserve(3 * plain.Length), out _, out var written);
            _length += written;
            if (next < 0)
                break;
            WriteEscaped(text[next]);
            text = text[(next + 1)..];
        }
        WriteRaw("\""u8);
    }

    private void WriteEscaped(char character)
    {
        if ("\t\n\r\f\b\"\\".IndexOf(character) is >= 0 and var known)
        {
            WriteRaw([(byte)'\\', "tnrfb\"\\"u8[known]]);
            return;
        }
        WriteRaw("\\u"u8);
        Utf8Formatter.TryFormat(character, Reserve(MaximumNumber), out var written, new StandardFormat('x', 4));
        _length += written;
    }

    /// <summary>Writes a number with some of its digits after the point, at least one.</summary>
    private void WriteFixed(long digits, int decimals)
    {
        for (; decimals > 1 && digits % 10 == 0; decimals--)
            digits /= 10;
        var target = Reserve(MaximumNumber);
        var unit = (long)_powers[decimals];
        var length = 0;
        if (digits < 0)
        {
            target[length++] = (byte)'-';
            digits = -digits;
        }
        (var whole, var rest) = Math.DivRem(digits, unit);
        Utf8Formatter.TryFormat(whole, target[length..], out var written);
        length += written;
        target[length++] = (byte)'.';
        Utf8Formatter.TryFormat(rest, target[length..], out written, new StandardFormat('D', (byte)Math.Max(decimals, 1)));
        _length += length + written;
    }

    /// <summary>Writes a number that Newtonsoft gives a decimal point.</summary>
    private void WriteFloat<T>(T? value)
        where T : struct, INumberBase<T>
    {
        if (value is not { } number)
        {
            WriteNull();
        }
        else if (!T.IsFinite(number))
        {
            Write(number.ToString(null, CultureInfo.InvariantCulture));
        }
        else
        {
            var target = Reserve(MaximumNumber);
            number.TryFormat(target, out var written, default, CultureInfo.InvariantCulture);
            _length += written;
            if (!target[..written].ContainsAny((byte)'.', (byte)'E'))
                WriteRaw(".0"u8);
        }
    }

    private void WriteQuoted<T>(T value, ReadOnlySpan<char> format)
        where T : IUtf8SpanFormattable
    {
        var target = Reserve(MaximumNumber);
        target[0] = (byte)'"';
        value.TryFormat(target[1..], out var written, format, CultureInfo.InvariantCulture);
        target[1 + written] = (byte)'"';
        _length += 2 + written;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Grow(int length)
    {
        // A text reserves more than it needs, so the written part must be too long by itself.
        var longest = SizeLimit.LongestWritten(MaximumSize);
        if ((long)_length + length > longest && _length > Math.Min(MaximumSize, longest))
            throw SizeLimit.TooLarge(MaximumSize);
        var doubled = (int)Math.Min(2L * _buffer.Length, SizeLimit.LargestBuffer(MaximumSize));
        var size = Math.Max(doubled, _length + length);
        var larger = IsRented(size) ? ArrayPool<byte>.Shared.Rent(size) : new byte[size];
        Written.CopyTo(larger);
        Replace(larger);
    }

    private void Replace(byte[] buffer)
    {
        if (IsRented(_buffer.Length))
            ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = buffer;
        if (buffer.Length <= MaximumKept)
            _kept = buffer;
    }
}
