using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Writes the values that <see cref="DirectInput"/> reads into one piece of memory, with the bytes of
/// <see cref="MessagePackWriter"/>. A method returns false if there is too little room, or the value is unusual. All are inlined,
/// so that the position stays in registers.
/// </summary>
internal ref struct FlatOutput(Span<byte> target)
{
    private const int LongestNumber = 9;

    private readonly int _size = target.Length;
    private Span<byte> _rest = target;

    public readonly int Written => _size - Room;

    private readonly int Room => _rest.Length;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWriteName(EncodedName name)
    {
        if (name.Length > Room)
            return false;
        name.CopyTo(_rest);
        return Take(name.Length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(bool value) => Room > 0 && TryWriteCode(value ? MessagePackCode.True : MessagePackCode.False, 0);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(int value) => TryWrite((long)value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(long value)
    {
        if (Room < LongestNumber)
            return false;
        var (code, length) = value switch
        {
            >= MessagePackRange.MinFixNegativeInt and <= MessagePackRange.MaxFixPositiveInt => ((byte)value, 0),
            > uint.MaxValue => (MessagePackCode.UInt64, 8),
            > ushort.MaxValue => (MessagePackCode.UInt32, 4),
            > byte.MaxValue => (MessagePackCode.UInt16, 2),
            > 0 => (MessagePackCode.UInt8, 1),
            >= sbyte.MinValue => (MessagePackCode.Int8, 1),
            >= short.MinValue => (MessagePackCode.Int16, 2),
            >= int.MinValue => (MessagePackCode.Int32, 4),
            _ => (MessagePackCode.Int64, 8),
        };

        // The next value overwrites the bytes that this one doesn't need.
        BinaryPrimitives.WriteInt64BigEndian(_rest[1..], value << (64 - (8 * length)));
        return TryWriteCode(code, length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(DateTime value) => TryWrite(value.ToBinary());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(TimeSpan value) => TryWrite(value.Ticks);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(double value) =>
        Room > 0 && BinaryPrimitives.TryWriteDoubleBigEndian(_rest[1..], value)
        && TryWriteCode(MessagePackCode.Float64, sizeof(double));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(decimal value) => TryWriteMemory(value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(Guid value) => TryWriteMemory(value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWrite(string? value)
    {
        if (value is null)
            return Room > 0 && TryWriteCode(MessagePackCode.Nil, 0);
        return TryWriteShort(value) || (WriteAnyText(value, _rest) is > 0 and var length && Take(length));
    }

    /// <summary>Writes a text if it is short, and is ASCII that JSON would not escape.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWriteShort(string value)
    {
        var fits = value.Length <= MessagePackRange.MaxFixStringLength && value.Length < Room;
        return fits && UnescapedText.TryCopyUnescaped(value, _rest[1..])
            && TryWriteCode((byte)(MessagePackCode.MinFixStr + value.Length), value.Length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryWriteMemory<T>(T value)
        where T : unmanaged
    {
        var size = Unsafe.SizeOf<T>();
        if (Room < 2 + size)
            return false;
        _rest[1] = (byte)size;
        MemoryMarshal.Write(_rest[2..], in value);
        return TryWriteCode(MessagePackCode.Bin8, 1 + size);
    }

    /// <summary>Returns the length with the header; 0: the text isn't written.</summary>
    private static int WriteAnyText(string value, Span<byte> target)
    {
        var length = value.Length <= byte.MaxValue ? Encoding.UTF8.GetByteCount(value) : int.MaxValue;
        if (length > byte.MaxValue || target.Length < 2)
            return 0;
        var head = length > MessagePackRange.MaxFixStringLength ? 2 : 1;
        target[0] = head == 2 ? MessagePackCode.Str8 : (byte)(MessagePackCode.MinFixStr + length);
        target[1] = (byte)length;
        var status = Utf8.FromUtf16(value, target[head..], out _, out _, replaceInvalidSequences: false);
        return status == OperationStatus.Done ? head + length : 0;
    }

    /// <summary>Puts a code in front of so many bytes that are already written.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryWriteCode(byte code, int length)
    {
        _rest[0] = code;
        return Take(1 + length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool Take(int length)
    {
        _rest = _rest[length..];
        return true;
    }
}
