using ActorUdp.Protocol.Wire;
using K4os.Compression.LZ4;

namespace ActorUdp.Messaging;

/// <summary>
/// The format of messages with a compressed payload: a mark, the length of the payload, and the message. docs/internals/wire.md
/// describes it. The only place that knows how each <see cref="Compression"/> works. The format is frozen. Thread-safe.
/// </summary>
internal static class CompressedFormat
{
    /// <summary>The first byte of such a message on a channel. No envelope begins with it.</summary>
    public const byte Mark = 0x7F;

    /// <summary>The longest mark and length in bytes.</summary>
    public const int MaximumHeader = 1 + VarInt.MaximumLength;

    // A byte of LZ4 stands for at most this many bytes.
    private const int MaximumRatio = 255;

    /// <summary>Writes mark and length.</summary>
    /// <param name="target">At least <see cref="MaximumHeader"/> bytes.</param>
    /// <param name="mark"><see cref="Mark"/>, or that of Akka's messages.</param>
    /// <param name="length">The length of the payload before compression.</param>
    /// <returns>The number of bytes written.</returns>
    public static int WriteHeader(Span<byte> target, byte mark, int length)
    {
        target[0] = mark;
        return 1 + VarInt.Write(target[1..], (ulong)length);
    }

    /// <summary>Compresses a payload.</summary>
    /// <param name="compression">How.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="target">Has as much room as the result may have.</param>
    /// <returns>The length of the result; 0 or less if there isn't enough room.</returns>
    public static int Compress(Compression compression, ReadOnlySpan<byte> payload, Span<byte> target) =>
        compression == Compression.Lz4 ? LZ4Codec.Encode(payload, target) : 0;

    /// <summary>
    /// Whether memory may be reserved for a payload. A peer must have sent a part of it that is large enough to be true.
    /// </summary>
    /// <param name="compression">How payloads are compressed on the connection.</param>
    /// <param name="length">The length that the peer claims.</param>
    /// <param name="compressed">The number of compressed bytes.</param>
    /// <param name="maximum">The largest message.</param>
    public static bool IsAllowed(Compression compression, ulong length, int compressed, int maximum) =>
        compression != Compression.Off && length > 0 && length <= (ulong)maximum && length <= (ulong)compressed * MaximumRatio;

    /// <summary>Decompresses a payload. Accepts any bytes.</summary>
    /// <param name="compression">How it was compressed.</param>
    /// <param name="compressed">The compressed bytes.</param>
    /// <param name="target">Has the length that the peer claims.</param>
    /// <returns>False if the bytes aren't valid, or have another length.</returns>
    public static bool TryDecompress(Compression compression, ReadOnlySpan<byte> compressed, Span<byte> target) =>
        compression == Compression.Lz4 && LZ4Codec.Decode(compressed, target) == target.Length;
}
