using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace ActorUdp.Json;

/// <summary>
/// Reads values as <see cref="JsonOutput"/> writes them. Fails if a message has another form, for example spaces between values;
/// Newtonsoft then reads it or reports the problem. Each type with a format of its own has one method that returns it.
/// Owned by one thread.
/// </summary>
internal sealed class JsonInput : IDisposable
{
    // A failed input continues here, so that objects end without a check after each value. Each level consumes one byte.
    private static readonly byte[] _ends = Enumerable.Repeat((byte)'}', 2 * JsonGraph.MaximumDepth).ToArray();

    [ThreadStatic]
    private static JsonInput? _idle;

    private readonly JsonReferences _objects = new();

    // For a copy of the message.
    private byte[] _buffer = [];
    private byte[] _bytes = _ends;
    private int _start;
    private int _at;
    private int _end;
    private int _depth;

    private JsonInput()
    {
    }

    /// <summary>For references to actors.</summary>
    public ExtendedActorSystem System { get; private set; } = null!;

    /// <summary>The converters of the application, until it's known that none of them applies; null: none.</summary>
    public List<JsonConverter>? Converters { get; private set; }

    /// <summary>Whether only Newtonsoft can read the message.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>
    /// Whether code of the application runs that it can notice. Before, the message is read without this code, so that it runs
    /// only once if Newtonsoft must read the message.
    /// </summary>
    public bool RunsCode { get; private set; }

    /// <summary>
    /// Whether such code was skipped. The rest of the message is then only checked: its objects are placeholders, which no
    /// code of the application may see.
    /// </summary>
    public bool HasSkippedCode { get; private set; }

    /// <summary>Whether the message has the <see cref="Mark"/>.</summary>
    public bool IsMarked { get; private set; }

    /// <summary>Null unless values are stored into readonly fields.</summary>
    public StoredValues? Stored { get; private set; }

    /// <summary>Whether the message ended after the last value.</summary>
    public bool IsAtEnd => _at == _end;

    public byte Next => Rest[0];

    public bool IsAtNull => Next == 'n';

    public ReadOnlySpan<byte> Rest
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _bytes.AsSpan(_at, _end - _at);
    }

    /// <summary>Returns this thread's input. While it's in use, a message inside the message gets another one.</summary>
    public static JsonInput Rent(ExtendedActorSystem system, ArraySegment<byte> bytes, List<JsonConverter>? converters)
    {
        var input = _idle ?? new JsonInput();
        _idle = null;
        input.System = system;
        input.Converters = converters;
        input.Begin(bytes);
        return input;
    }

    /// <summary>The same for a message without an array of its own.</summary>
    public static JsonInput Rent(ExtendedActorSystem system, ReadOnlySpan<byte> bytes, List<JsonConverter>? converters)
    {
        var input = Rent(system, new ArraySegment<byte>(_ends), converters);
        if (input._buffer.Length < bytes.Length)
            input._buffer = new byte[BitOperations.RoundUpToPowerOf2((uint)bytes.Length)];
        bytes.CopyTo(input._buffer);
        input.Begin(new(input._buffer, 0, bytes.Length));
        return input;
    }

    /// <summary>Finds out whether the message has the mark.</summary>
    /// <param name="isPlain">For <see cref="Stored"/>; null: no value is stored into a field.</param>
    public void FindMark(Func<Type, bool>? isPlain)
    {
        IsMarked = Mark.IsIn(Rest);
        if (IsMarked && isPlain is not null)
            Stored = new(isPlain);
    }

    /// <summary>Starts again, and runs the code.</summary>
    public void Restart()
    {
        _objects.Clear();
        _at = _start;
        Converters = null;
        HasSkippedCode = false;
        RunsCode = true;
    }

    public void Dispose()
    {
        _objects.Clear();
        System = null!;
        Converters = null;
        HasFailed = false;
        HasSkippedCode = false;
        RunsCode = false;
        IsMarked = false;
        Stored = null;
        Begin(_ends);
        _depth = 0;
        _idle = _buffer.Length > JsonOutput.MaximumKept ? null : this;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Fail()
    {
        HasFailed = true;
        Begin(_ends);
    }

    /// <summary>Fails inside the value of a readonly field.</summary>
    public void FailIfStored()
    {
        if (Stored is { IsInside: true })
            Fail();
    }

    public T? Fail<T>()
        where T : allows ref struct
    {
        Fail();
        return default;
    }

    /// <summary>Returns false if code of the application must not run yet.</summary>
    /// <param name="isPlain">Whether the application can't notice that the code runs.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRunCode(bool isPlain)
    {
        if (!isPlain && !RunsCode)
            HasSkippedCode = true;
        return !HasSkippedCode && !HasFailed;
    }

    /// <summary>Begins an object or collection.</summary>
    /// <param name="levels">How many levels it has in the message.</param>
    public void Enter(int levels)
    {
        _depth += levels;
        if (_depth > JsonGraph.MaximumDepth)
            Fail();
    }

    public void Leave(int levels) => _depth -= levels;

    /// <summary>Remembers an object, which may be needed again.</summary>
    /// <param name="number">Its number; 0: none.</param>
    /// <param name="value">The object.</param>
    /// <returns>The object.</returns>
    public object Remember(int number, object value)
    {
        if (number != 0 && !_objects.TryAdd(number, value, _end - _start))
            Fail();
        return value;
    }

    public object? Find(int number)
    {
        var found = _objects.Find(number);
        Stored?.OnReference(found);
        return found ?? Fail<object>();
    }

    /// <summary>Continues after some bytes if they are next.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySkip(ReadOnlySpan<byte> expected)
    {
        if (!Rest.StartsWith(expected))
            return false;
        _at += expected.Length;
        return true;
    }

    public void Skip(int bytes) => _at += bytes;

    /// <summary>All of the message is read, except so many bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void ContinueBefore(int rest) => _at = _end - rest;

    /// <summary>Continues after some bytes. Fails if others are next.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Expect(ReadOnlySpan<byte> expected)
    {
        if (!TrySkip(expected))
            Fail();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryEndObject() => TrySkip("}"u8);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public JsonScanner LowerScanner()
    {
        var scanner = new JsonScanner(this);
        scanner.Lower();
        return scanner;
    }

    public bool TryReadNull() => IsAtNull && TrySkip("null"u8);

    /// <summary>Skips a value of any type.</summary>
    public void SkipValue()
    {
        var options = new JsonReaderOptions { MaxDepth = Math.Max(JsonGraph.MaximumDepth - _depth, 1) };
        var reader = new Utf8JsonReader(Rest, isFinalBlock: false, new JsonReaderState(options));
        if (reader.Read() && reader.TrySkip())
            _at += (int)reader.BytesConsumed;
        else
            Fail();
    }

    public string? ReadString()
    {
        var rest = Rest;
        if (rest[0] != '"')
        {
            if (!TryReadNull())
                Fail();
            return null;
        }
        rest = rest[1..];
        if (UnescapedText.LengthOf(rest) is >= 0 and var length)
        {
            _at += length + 2;
            return UnescapedText.Create(rest[..length]);
        }
        return ReadAnyText(rest);
    }

    public bool ReadBoolean()
    {
        var value = TrySkip("true"u8);
        if (!value)
            Expect("false"u8);
        return value;
    }

    public char ReadChar() => ReadString() is [char value] ? value : Fail<char>();

    public long ReadInt64()
    {
        var scanner = LowerScanner();
        var value = scanner.ReadInt64();
        scanner.Lift();
        return value;
    }

    public ulong ReadUInt64()
    {
        if (!Utf8Parser.TryParse(Rest, out ulong value, out var length) || Rest[..length] is [(byte)'0', _, ..])
            return Fail<ulong>();
        _at += length;
        return value;
    }

    public double ReadDouble()
    {
        var isValid = Next == '"'
            ? double.TryParse(
                SimpleText(), NumberStyles.Float | NumberStyles.AllowThousands, CultureInfo.InvariantCulture, out var value)
            : JsonNumber.TryRead(NumberToken(), out value);
        if (!isValid)
            return Fail<double>();
        return value == 0 && !JsonNumber.HasManyZeros ? 0 : value;
    }

    /// <summary>Reads a number whose type isn't known.</summary>
    public object? ReadNumber() =>
        Rest[..JsonNumber.LengthOf(Rest)].ContainsAny((byte)'.', (byte)'E') ? ReadDouble() : (object)ReadInt64();

    public int ReadInt32()
    {
        var scanner = LowerScanner();
        var value = scanner.ReadInt32();
        scanner.Lift();
        return value;
    }

    public float ReadSingle() =>
        float.TryParse(
            MarkedNumber('F'), NumberStyles.Float | NumberStyles.AllowThousands, NumberFormatInfo.InvariantInfo, out var value)
            ? value
            : Fail<float>();

    public decimal ReadDecimal()
    {
        var scanner = LowerScanner();
        var value = scanner.ReadDecimal();
        scanner.Lift();
        return value;
    }

    // Akka's converter doesn't know the nullable types.
    public int? ReadNullableInt32() => TryReadNull() ? null : checked((int)ReadInt64());

    public decimal? ReadNullableDecimal()
    {
        if (TryReadNull())
            return null;

        // Newtonsoft rounds longer numbers in its own way.
        var token = NumberToken();
        if (token.Length > 28 || JsonNumber.IsOctal(token)
            || !decimal.TryParse(
                token,
                NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint,
                CultureInfo.InvariantCulture,
                out var value))
        {
            return Fail<decimal?>();
        }
        return value == 0 && !JsonNumber.HasManyZeros ? 0 : value;
    }

    public float? ReadNullableSingle() => TryReadNull() ? null : (float)ReadDouble();

    public Guid ReadGuid() =>
        Utf8Parser.TryParse(SimpleText(), out Guid value, out var length, 'D') && length == 36 ? value : Fail<Guid>();

    public TimeSpan ReadTimeSpan()
    {
        var text = SimpleText();
        return Utf8Parser.TryParse(text, out TimeSpan value, out var length, 'c') && length == text.Length
            ? value
            : Fail<TimeSpan>();
    }

    public DateTime ReadDateTime() => JsonTime.TryRead(SimpleText(), out DateTime value) ? value : Fail<DateTime>();

    public DateTimeOffset ReadDateTimeOffset() =>
        JsonTime.TryRead(SimpleText(), out DateTimeOffset value) ? value : Fail<DateTimeOffset>();

    /// <summary>Reads a decimal that is too unusual for a scanner.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public decimal ParseDecimal() =>
        decimal.TryParse(MarkedNumber('M'), NumberStyles.Number, NumberFormatInfo.InvariantInfo, out var value)
            ? value
            : Fail<decimal>();

    /// <summary>The same for an integer.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public long ParseInt64()
    {
        if (!Utf8Parser.TryParse(Rest, out long value, out var length)
            || Rest[..length] is [(byte)'+', ..] or [(byte)'0', _, ..] or [(byte)'-', (byte)'0', _, ..])
        {
            return Fail<long>();
        }
        _at += length;
        return value;
    }

    private void Begin(ArraySegment<byte> bytes)
    {
        _bytes = bytes.Array!;
        _at = _start = bytes.Offset;
        _end = bytes.Offset + bytes.Count;
    }

    private string? ReadAnyText(ReadOnlySpan<byte> rest)
    {
        var end = rest.IndexOfAny((byte)'"', (byte)'\\');
        if (end < 0)
            return Fail<string>();
        if (rest[end] == '"')
        {
            _at += end + 2;
            return Encoding.UTF8.GetString(rest[..end]);
        }
        // Throws for invalid text and for halves of surrogate pairs, which Newtonsoft replaces.
        var reader = new Utf8JsonReader(Rest, isFinalBlock: false, default);
        reader.Read();
        _at += (int)reader.BytesConsumed;
        return reader.GetString();
    }

    private ReadOnlySpan<byte> NumberToken()
    {
        var token = Rest[..JsonNumber.LengthOf(Rest)];
        _at += token.Length;
        return token;
    }

    private ReadOnlySpan<byte> MarkedNumber(char type)
    {
        Expect("{\"$\":"u8);
        var text = SimpleText();
        Expect("}"u8);
        return text.Length > 1 && text[0] == type ? text[1..] : Fail<ReadOnlySpan<byte>>();
    }

    /// <summary>Reads a text without escaped characters.</summary>
    private ReadOnlySpan<byte> SimpleText()
    {
        var rest = Rest;
        var end = rest[0] == '"' ? rest[1..].IndexOfAny((byte)'"', (byte)'\\') : -1;
        if (end < 0 || rest[end + 1] != '"')
            return Fail<ReadOnlySpan<byte>>();
        _at += end + 2;
        return rest.Slice(1, end);
    }
}
