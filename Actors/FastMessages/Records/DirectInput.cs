using System.Buffers.Binary;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using ActorUdp.Remote.Serializers;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Reads names and the usual values straight from a message's array, which is faster than with a <see cref="MessagePackReader"/>.
/// A method that returns false has read nothing, and the reader then decides. Owned by one thread.
/// </summary>
internal sealed class DirectInput
{
    private int _start;
    private int _at;

    /// <summary>The message that the reader reads.</summary>
    public byte[] Bytes { get; set; } = [];

    /// <summary>Where the next value begins.</summary>
    public int Position
    {
        get => _at;
        set => _at = value;
    }

    private ReadOnlySpan<byte> Rest
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Bytes.AsSpan(_at);
    }

    /// <summary>The type as which a value is written.</summary>
    public static Type PlainTypeOf(Type type) => type.IsEnum ? Enum.GetUnderlyingType(type) : type;

    /// <summary>The method that reads a value of a type; null if there is none.</summary>
    public static MethodInfo? ReaderOf(Type type) => typeof(DirectInput).GetMethod(nameof(TryRead), [PlainTypeOf(type).MakeByRefType()]);

    /// <summary>Continues where the reader is.</summary>
    public void TakeOver(ref MessagePackReader reader) => _at = _start = (int)reader.Consumed;

    /// <summary>Lets the reader continue where this object is.</summary>
    public void HandBack(ref MessagePackReader reader)
    {
        if (_at > _start)
            reader.ReadRaw(_at - _start);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySkip(JsonName expected) => expected.Begins(Rest) && Take(expected.Length);

    public bool TryRead(out bool value)
    {
        value = Rest is [MessagePackCode.True, ..];
        return (value || Rest is [MessagePackCode.False, ..]) && Take(1);
    }

    public bool TryRead(out int value) => TryReadInteger(out value);

    public bool TryRead(out long value) => TryReadInteger(out value);

    public bool TryRead(out DateTime value)
    {
        var isRead = TryReadInteger(out long binary);
        value = DateTime.FromBinary(isRead ? binary : 0);
        return isRead;
    }

    public bool TryRead(out TimeSpan value)
    {
        var isRead = TryReadInteger(out long ticks);
        value = new(ticks);
        return isRead;
    }

    public bool TryRead(out double value)
    {
        value = 0;
        return Rest is [MessagePackCode.Float64, .. var number] && BinaryPrimitives.TryReadDoubleBigEndian(number, out value) && Take(9);
    }

    public bool TryRead(out decimal value) => TryReadMemory(out value);

    public bool TryRead(out Guid value) => TryReadMemory(out value);

    public bool TryRead(out string? value)
    {
        var rest = Rest;
        var (head, length) = rest switch
        {
            [>= MessagePackCode.MinFixStr and <= MessagePackCode.MaxFixStr and var code, ..] => (1, code - MessagePackCode.MinFixStr),
            [MessagePackCode.Str8, var count, ..] => (2, count),
            _ => (0, 0),
        };
        value = head > 0 && head + length <= rest.Length ? TextOf(rest.Slice(head, length)) : null;
        return value is null ? rest is [MessagePackCode.Nil, ..] && Take(1) : Take(head + length);
    }

    // Latin-1 is the same as UTF-8 for these bytes, and needn't count them first.
    private static string TextOf(ReadOnlySpan<byte> bytes) =>
        Ascii.IsValid(bytes) ? Encoding.Latin1.GetString(bytes) : Encoding.UTF8.GetString(bytes);

    private bool TryReadInteger<T>(out T value)
        where T : struct, IBinaryInteger<T>
    {
        var rest = Rest;
        var (number, length) = rest switch
        {
            [<= MessagePackCode.MaxFixInt and var small, ..] => (small, 1),
            [MessagePackCode.UInt8, var one, ..] => (one, 2),
            [MessagePackCode.UInt16, _, _, ..] => (BinaryPrimitives.ReadUInt16BigEndian(rest[1..]), 3),
            [MessagePackCode.UInt32, _, _, _, _, ..] => (BinaryPrimitives.ReadUInt32BigEndian(rest[1..]), 5),
            [>= MessagePackCode.MinNegativeFixInt and var small, ..] => ((sbyte)small, 1),
            [MessagePackCode.Int8, var one, ..] => ((sbyte)one, 2),
            [MessagePackCode.Int16, _, _, ..] => (BinaryPrimitives.ReadInt16BigEndian(rest[1..]), 3),
            [MessagePackCode.Int32, _, _, _, _, ..] => (BinaryPrimitives.ReadInt32BigEndian(rest[1..]), 5),
            [MessagePackCode.Int64, _, _, _, _, _, _, _, _, ..] => (BinaryPrimitives.ReadInt64BigEndian(rest[1..]), 9),
            [MessagePackCode.UInt64, < 0x80, _, _, _, _, _, _, _, ..] => (BinaryPrimitives.ReadInt64BigEndian(rest[1..]), 9),
            _ => (0L, 0),
        };
        value = T.CreateTruncating(number);
        return length > 0 && long.CreateTruncating(value) == number && Take(length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadMemory<T>(out T value)
        where T : unmanaged
    {
        value = default;
        var size = Unsafe.SizeOf<T>();
        if (Rest is not [MessagePackCode.Bin8, var count, .. var memory] || count != size)
            return false;
        return MemoryMarshal.TryRead(memory, out value) && Take(2 + size);
    }

    private bool Take(int length)
    {
        _at += length;
        return true;
    }
}
