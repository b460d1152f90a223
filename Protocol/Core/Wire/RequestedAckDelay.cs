using System.Numerics;

namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The time for which a dialer lets an acknowledgement wait: a power of two of milliseconds, encoded in three bits of a Data
/// header. 0 leaves it to the listener. Only for listeners of version 2. Nanoseconds.
/// </summary>
internal static class RequestedAckDelay
{
    /// <summary>The bits in the flags of the header.</summary>
    internal const int Mask = 0b111 << Shift;

    private const int Shift = 4;
    private const int LongestMilliseconds = 128;

    /// <summary>The longest delay that is not above a time; 0 if there is none.</summary>
    public static long AtMost(long time) => OfFlags(ToFlags(time));

    /// <summary>Decodes the flags of a header.</summary>
    internal static long OfFlags(byte flags) =>
        (flags & Mask) == 0 ? 0 : MonotonicNanos.PerMillisecond << ((flags & Mask) >> Shift);

    /// <summary>Encodes a time, rounded down, as flags of a header.</summary>
    internal static byte ToFlags(long time) =>
        (byte)(BitOperations.Log2((ulong)Math.Min(time / MonotonicNanos.PerMillisecond, LongestMilliseconds)) << Shift);
}
