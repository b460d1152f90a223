namespace ActorUdp.Protocol.Wire;

/// <summary>The lane numbers of a connection. Each lane is an ordered sequence of bytes.</summary>
internal static class LaneIds
{
    /// <summary>Small messages with the highest priority.</summary>
    public const byte Control = 0;

    /// <summary>Large transfers with the lowest priority and a guaranteed share.</summary>
    public const byte Bulk = 1;

    /// <summary>The first of the ordinary lanes; the others follow it.</summary>
    public const byte FirstOrdinary = 2;

    /// <summary>The maximum number of ordinary lanes of a connection.</summary>
    public const int MaximumOrdinaryLanes = 64;

    /// <summary>The highest lane number.</summary>
    public const byte Maximum = FirstOrdinary + MaximumOrdinaryLanes - 1;

    /// <summary>The result of <see cref="HashOf"/> for no bytes.</summary>
    public const ulong EmptyHash = 14695981039346656037UL;

    /// <summary>
    /// A hash for <see cref="OrdinaryFor"/> (FNV-1a). Any hash that spreads names over a few lanes is sufficient.
    /// </summary>
    /// <param name="recipient">The name.</param>
    /// <param name="hash">The hash of what precedes these bytes in the name.</param>
    public static ulong HashOf(ReadOnlySpan<byte> recipient, ulong hash = EmptyHash)
    {
        foreach (var b in recipient)
            hash = (hash ^ b) * 1099511628211UL;
        return hash;
    }

    /// <summary>The ordinary lane for a recipient.</summary>
    /// <param name="hash">A hash of the recipient; messages with the same hash stay in order.</param>
    /// <param name="lanes">The number of lanes, a power of two.</param>
    /// <returns>A lane number.</returns>
    public static int OrdinaryFor(ulong hash, int lanes)
    {
        // Fibonacci hashing: the high bits of the product depend on all bits of the hash.
        var bits = System.Numerics.BitOperations.Log2((uint)lanes);
        return FirstOrdinary + (bits == 0 ? 0 : (int)(hash * 0x9E37_79B9_7F4A_7C15 >> (64 - bits)));
    }
}
