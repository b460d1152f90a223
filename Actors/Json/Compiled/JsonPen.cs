using System.Buffers.Binary;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// Writes names and the usual values of one object into a <see cref="JsonOutput"/>. It is a local variable of compiled code, so
/// its position stays in registers: that takes half the time. Call <see cref="Lift"/> before the output is used, and
/// <see cref="Lower"/> after it.
/// </summary>
/// <param name="output">The output.</param>
/// <param name="room">Enough bytes for all that the pen writes of the object.</param>
internal ref struct JsonPen(JsonOutput output, int room)
{
    /// <summary>Enough bytes for each value that the pen writes, and for those behind it that it may change.</summary>
    public const int RoomOfValue = UnescapedText.Maximum + 2 + sizeof(ulong);

    private Span<byte> _rest;

    /// <summary>Creates the code that writes some bytes. It contains them as numbers, so it loads no array.</summary>
    public static Expression Write(Expression pen, byte[] bytes) => Expression.Block(bytes.Chunk(sizeof(ulong)).Select(word =>
        Expression.Call(
            pen, nameof(WriteWord), null, Expression.Constant(JsonWords.Of(word)), Expression.Constant(word.Length))));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Lower() => _rest = output.Reserve(room);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void Lift() => output.EndBefore(_rest.Length);

    /// <summary>Writes the lowest bytes of a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void WriteWord(ulong bytes, int length)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(_rest, bytes);
        _rest = _rest[length..];
    }

    /// <summary>Writes the beginning of an object, up to the name of its type.</summary>
    /// <param name="number">The object's number; 0: none.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void WriteHead(int number)
    {
        if (number == 0)
        {
            WriteRaw("{\"$type\":\""u8);
            return;
        }
        WriteRaw("{\"$id\":\""u8);
        Write((long)number);
        WriteRaw("\",\"$type\":\""u8);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Write(string value)
    {
        if (value.Length <= UnescapedText.Maximum && UnescapedText.TryCopyUnescaped(value, _rest[1..]))
        {
            _rest[0] = (byte)'"';
            _rest = _rest[(1 + value.Length)..];
            WriteRaw("\""u8);
            return;
        }
        Lift();
        output.Write(value);
        Lower();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Write(long value) => _rest = _rest[Digits.Write(value, _rest)..];

    // Akka's converter marks these types, because Newtonsoft reads each number as a long, double or decimal if the type isn't
    // known.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Write(int value)
    {
        WriteRaw("{\"$\":\"I"u8);
        Write((long)value);
        WriteRaw("\"}"u8);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Write(decimal value)
    {
        WriteRaw("{\"$\":\"M"u8);
        _rest = _rest[JsonNumber.Write(value, _rest)..];
        WriteRaw("\"}"u8);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void WriteRaw(scoped ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_rest);
        _rest = _rest[bytes.Length..];
    }
}
