using System.Buffers.Binary;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// Reads names and the usual values from a <see cref="JsonInput"/>, which gets all others. Like a <see cref="JsonPen"/>, it is a
/// local variable. Call <see cref="Lift"/> before the input is used, and <see cref="Lower"/> after it.
/// </summary>
internal ref struct JsonScanner(JsonInput input)
{
    private ReadOnlySpan<byte> _rest;

    /// <summary>
    /// Creates the code that skips some bytes if they are next. It contains them as numbers, so it loads no array.
    /// </summary>
    /// <param name="scanner">The scanner.</param>
    /// <param name="bytes">At least four bytes.</param>
    public static Expression TrySkip(Expression scanner, byte[] bytes)
    {
        var size = bytes.Length < sizeof(ulong) ? sizeof(uint) : sizeof(ulong);
        var length = Expression.Constant(bytes.Length);
        Expression matches = Expression.Call(scanner, nameof(Has), null, length);
        for (var start = 0; start < bytes.Length; start += size)
        {
            // The last word may overlap the one before it.
            var offset = Math.Min(start, bytes.Length - size);
            var word = Expression.Call(scanner, nameof(WordAt), null, Expression.Constant(offset), Expression.Constant(size));
            matches = Expression.AndAlso(
                matches, Expression.Equal(word, Expression.Constant(JsonWords.Of(bytes.AsSpan(offset, size)))));
        }
        return Expression.AndAlso(matches, Expression.Call(scanner, nameof(Skip), null, length));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Lower() => _rest = input.Rest;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void Lift() => input.ContinueBefore(_rest.Length);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly bool Has(int length) => _rest.Length >= length;

    /// <summary>Returns four or eight bytes as a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly ulong WordAt(int offset, int size) => size == sizeof(ulong)
        ? BinaryPrimitives.ReadUInt64LittleEndian(_rest.Slice(offset, sizeof(ulong)))
        : BinaryPrimitives.ReadUInt32LittleEndian(_rest.Slice(offset, sizeof(uint)));

    /// <summary>Returns true.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Skip(int length)
    {
        _rest = _rest[length..];
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySkip(scoped ReadOnlySpan<byte> expected) => _rest.StartsWith(expected) && Skip(expected.Length);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public string? ReadString()
    {
        if (_rest is [(byte)'"', .. var text] && UnescapedText.LengthOf(text) is >= 0 and var length)
        {
            _rest = text[(length + 1)..];
            return UnescapedText.Create(text[..length]);
        }
        Lift();
        var value = input.ReadString();
        Lower();
        return value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long ReadInt64()
    {
        var (value, length) = JsonNumber.ReadPositive(_rest);
        if (length > 0 && Skip(length))
            return value;
        Lift();
        value = input.ParseInt64();
        Lower();
        return value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadInt32()
    {
        Expect("{\"$\":\"I"u8);
        var value = checked((int)ReadInt64());
        Expect("\"}"u8);
        return value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public decimal ReadDecimal()
    {
        var mark = "{\"$\":\"M"u8;
        if (_rest.StartsWith(mark)
            && JsonNumber.ReadShort(_rest[mark.Length..]) is (var digits, var scale, var isNegative, > 0 and var length))
        {
            Skip(mark.Length + length);
            Expect("\"}"u8);
            return new((int)digits, (int)(digits >> 32), 0, isNegative, scale);
        }
        Lift();
        var value = input.ParseDecimal();
        Lower();
        return value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Expect(scoped ReadOnlySpan<byte> expected)
    {
        if (TrySkip(expected))
            return;
        input.Fail();
        Lower();
    }
}
