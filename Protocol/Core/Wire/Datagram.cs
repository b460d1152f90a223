using System.Buffers.Binary;

namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The structure of every datagram: a header, a body, and a trailer with the CRC-32C of both. The format is frozen.
/// </summary>
internal static class Datagram
{
    /// <summary>The size of the trailer in bytes.</summary>
    public const int TrailerSize = Crc32C.Size;

    /// <summary>The size of header and trailer, and so of the smallest datagram, in bytes.</summary>
    public const int MinimumSize = PacketHeader.Size + TrailerSize;

    /// <summary>The largest payload of a UDP datagram over IPv4, in bytes.</summary>
    public const int MaximumSize = 65_507;

    /// <summary>
    /// The size to which a Hello is padded, in bytes. Every path must carry it. The padding prevents amplification, because
    /// replies are shorter, and shows immediately whether the path carries this size.
    /// </summary>
    public const int HelloMinimumSize = 1_200;

    /// <summary>
    /// The smallest ack-eliciting Data datagram, in bytes. A Reset is one byte shorter, so it may answer every such datagram.
    /// </summary>
    public const int AckElicitingMinimumSize = ResetMessage.DatagramSize + 1;

    /// <summary>A datagram with more unused bytes than this is not full, so no data follows it.</summary>
    public const int FullTolerance = 64;

    /// <summary>Checks the header and checksum of a datagram, and returns its body.</summary>
    /// <param name="datagram">The received datagram. Any bytes are allowed.</param>
    /// <param name="header">The header, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <param name="body">The bytes between header and trailer, or none if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns>The result of <see cref="PacketHeader.Read"/>, or <see cref="Verdict.BadChecksum"/>.</returns>
    public static Verdict Open(ReadOnlySpan<byte> datagram, out PacketHeader header, out ReadOnlySpan<byte> body)
    {
        body = default;
        var verdict = PacketHeader.Read(datagram, out header);
        if (verdict != Verdict.Ok)
            return verdict;
        var trailer = datagram.Length - TrailerSize;
        if (BinaryPrimitives.ReadUInt32LittleEndian(datagram[trailer..]) != Crc32C.Compute(datagram[..trailer]))
        {
            header = default;
            return Verdict.BadChecksum;
        }
        body = datagram[PacketHeader.Size..trailer];
        return Verdict.Ok;
    }

    /// <summary>Writes the trailer after header and body.</summary>
    /// <param name="target">The datagram, with room for the trailer.</param>
    /// <param name="length">The length of header and body.</param>
    /// <param name="parts">The parts of the body that are elsewhere in memory; null if there are none.</param>
    /// <returns>The size of the whole datagram.</returns>
    internal static int Seal(Span<byte> target, int length, DatagramParts? parts = null)
    {
        var sealedPart = target[..length];
        BinaryPrimitives.WriteUInt32LittleEndian(target[length..], parts?.Checksum(sealedPart) ?? Crc32C.Compute(sealedPart));
        return length + TrailerSize;
    }
}
