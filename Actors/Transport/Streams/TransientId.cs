using System.Buffers.Binary;

namespace ActorUdp.Streams;

/// <summary>
/// The ID of content that nothing identifies. No later send can continue it, so its part is useless once the sender has given up.
/// The second half of the ID tells when that is (docs/internals/wire.md). The format is frozen.
/// </summary>
internal static class TransientId
{
    private const int Half = 8;

    private static ReadOnlySpan<byte> Mark => "once"u8;

    /// <param name="random">Supplies the first half.</param>
    /// <param name="giveUp">How long the sender waits for a silent receiver.</param>
    public static Guid Create(ulong random, TimeSpan giveUp)
    {
        var bytes = new byte[2 * Half];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, random);
        Mark.CopyTo(bytes.AsSpan(Half));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(Half + Mark.Length), (uint)Math.Ceiling(giveUp.TotalSeconds));
        return new Guid(bytes);
    }

    /// <summary>For how long the sender may still continue after it has last heard the receiver; null: for ever.</summary>
    public static TimeSpan? LifetimeOf(Guid id)
    {
        var half = id.ToByteArray().AsSpan(Half);
        return half.StartsWith(Mark) ? TimeSpan.FromSeconds(BinaryPrimitives.ReadUInt32LittleEndian(half[Mark.Length..])) : null;
    }
}
