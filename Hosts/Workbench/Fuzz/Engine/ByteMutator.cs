namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>Changes inputs without knowing their meaning. The arguments stay as they are.</summary>
internal static class ByteMutator
{
    private const int MaximumPiece = 64;

    /// <summary>Makes one change. It may use a part of another input.</summary>
    public static byte[] Mutate(byte[] input, byte[] other, Random random)
    {
        var at = random.Next(input.Length);
        return (input.Length == 0 ? 0 : random.Next(13)) switch
        {
            0 => input.Splice(at, 0, random.Bytes(random.Between(1, 16))),
            1 => input.Splice(at, 0, [.. Enumerable.Repeat(random.Byte(), random.Between(1, 16))]),
            2 or 3 => input.Overwrite(at, [(byte)(input[at] ^ (1 << random.Next(8)))]),
            4 => input.Overwrite(at, [random.Byte()]),
            5 => input.Overwrite(at, [(byte)(input[at] + random.Between(-4, 4))]),
            6 or 7 => input.Overwrite(at, Number(random)),
            8 => input[..at],
            9 => input.Splice(at, random.Between(1, MaximumPiece), []),
            10 => input.Splice(at, 0, Piece(random.OneIn(2) ? input : other, random)),
            11 => input.Overwrite(at, Piece(input, random)),
            _ => [.. input[..at], .. other[random.Next(other.Length)..]],
        };
    }

    /// <summary>Repeats, removes or moves one of the parts of an input, or inserts another part.</summary>
    /// <param name="parts">At least one.</param>
    /// <param name="others">The parts that may be inserted.</param>
    /// <param name="random">Decides.</param>
    public static T[] Rearrange<T>(T[] parts, T[] others, Random random)
    {
        var at = random.Next(parts.Length);
        return random.Next(4) switch
        {
            0 when parts.Length > 1 => parts.Splice(at, 1, []),
            1 => parts.Splice(at, 1, []).Splice(random.Next(parts.Length), 0, [parts[at]]),
            2 when others.Length > 0 => parts.Splice(at, 0, [random.Pick(others)]),
            _ => parts.Splice(random.Between(0, parts.Length), 0, [parts[at]]),
        };
    }

    /// <summary>Returns a copy in which up to <paramref name="count"/> items are replaced.</summary>
    public static T[] Splice<T>(this T[] items, int at, int count, ReadOnlySpan<T> inserted) =>
        [.. items.AsSpan(0, at), .. inserted, .. items.AsSpan(Math.Min(at + count, items.Length))];

    /// <summary>Returns a copy of the same length.</summary>
    public static byte[] Overwrite(this byte[] input, int at, ReadOnlySpan<byte> bytes) =>
        input.Splice(at, bytes.Length, bytes).Truncate(input.Length);

    public static byte[] Truncate(this byte[] input, int length) => input.Length <= length ? input : input[..length];

    private static byte[] Piece(byte[] input, Random random) =>
        input[random.Next(input.Length)..].Truncate(random.Between(1, MaximumPiece));

    // 1, 2, 4 or 8 bytes, little-endian or big-endian.
    private static byte[] Number(Random random)
    {
        var number = BitConverter.GetBytes(random.Edge())[..(1 << random.Next(4))];
        if (random.OneIn(2))
            Array.Reverse(number);
        return number;
    }
}
