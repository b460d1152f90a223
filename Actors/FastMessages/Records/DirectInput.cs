using System.Buffers.Binary;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Reads names and the usual values straight from a message's array, which is faster than with a <see cref="MessagePackReader"/>.
/// A method that returns false has read nothing, and the reader then decides. It is a local variable of generated code, and its
/// methods are inlined, so that the position stays in registers.
/// </summary>
internal ref struct DirectInput(ReadOnlySpan<byte> source)
{
    private readonly int _size = source.Length;
    private ReadOnlySpan<byte> _rest = source;

    /// <summary>The bytes that were read.</summary>
    public readonly int Consumed => _size - _rest.Length;

    /// <summary>The type as which a value is written.</summary>
    public static Type UnderlyingTypeOf(Type type) => type.IsEnum ? Enum.GetUnderlyingType(type) : type;

    /// <summary>The method that reads a value of a type; null if there is none.</summary>
    /// <remarks>.NET's own search would take the method for an <see cref="int"/> for a <see cref="uint"/>.</remarks>
    public static MethodInfo? ReaderOf(Type type) => Array.Find(
        typeof(DirectInput).GetMethods(),
        method =>
            method.Name == nameof(TryRead) && method.GetParameters()[0].ParameterType.GetElementType() == UnderlyingTypeOf(type));

    /// <summary>Continues where the reader of a message is.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static DirectInput TakeOver(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        new(((RecordOptions)options).Message.AsSpan((int)reader.Consumed));

    /// <summary>Lets the reader continue where this object is.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void HandBack(ref MessagePackReader reader) => Skip(ref reader, Consumed);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySkip(EncodedName expected) => expected.Begins(_rest) && Take(expected.Length);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out bool value)
    {
        value = _rest is [MessagePackCode.True, ..];
        return (value || _rest is [MessagePackCode.False, ..]) && Take(1);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out int value) => TryReadInteger(out value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out long value) => TryReadInteger(out value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out DateTime value)
    {
        var isRead = TryReadInteger(out long binary);
        value = DateTime.FromBinary(isRead ? binary : 0);
        return isRead;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out TimeSpan value)
    {
        var isRead = TryReadInteger(out long ticks);
        value = new(ticks);
        return isRead;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out double value)
    {
        value = 0;
        return _rest is [MessagePackCode.Float64, .. var number]
            && BinaryPrimitives.TryReadDoubleBigEndian(number, out value) && Take(9);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out decimal value) => TryReadMemory(out value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out Guid value) => TryReadMemory(out value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out string? value)
    {
        (value, var length) = ReadText(_rest);
        return length > 0 && Take(length);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Skip(ref MessagePackReader reader, int length)
    {
        if (length > 0)
            reader.ReadRaw(length);
    }

    /// <summary>The length is 0 if something else is next.</summary>
    private static (string? Text, int Length) ReadText(ReadOnlySpan<byte> rest)
    {
        var (head, length) = rest switch
        {
            [>= MessagePackCode.MinFixStr and <= MessagePackCode.MaxFixStr and var code, ..] =>
                (1, code - MessagePackCode.MinFixStr),
            [MessagePackCode.Str8, var count, ..] => (2, count),
            _ => (0, 0),
        };
        if (head == 0 || head + length > rest.Length)
            return (null, rest is [MessagePackCode.Nil, ..] ? 1 : 0);
        var bytes = rest.Slice(head, length);
        return (UnescapedText.IsAscii(rest[head..], length) ? UnescapedText.Create(bytes) : Encoding.UTF8.GetString(bytes),
            head + length);
    }

    /// <summary>The length is 0 if something else is next.</summary>
    private static (long Number, int Length) ReadInteger(ReadOnlySpan<byte> rest) => rest switch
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

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadInteger<T>(out T value)
        where T : struct, IBinaryInteger<T>
    {
        var (number, length) = ReadInteger(_rest);
        value = T.CreateTruncating(number);
        return length > 0 && long.CreateTruncating(value) == number && Take(length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadMemory<T>(out T value)
        where T : unmanaged
    {
        value = default;
        var size = Unsafe.SizeOf<T>();
        if (_rest is not [MessagePackCode.Bin8, var count, .. var memory] || count != size)
            return false;
        if (memory.Length < size)
            return false;
        value = MemoryMarshal.Read<T>(memory);
        return Take(2 + size);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool Take(int length)
    {
        _rest = _rest[length..];
        return true;
    }
}
