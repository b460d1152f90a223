using System.Buffers.Binary;

namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The header of every datagram. Its fields are little-endian and have fixed offsets, so a datagram can be routed by its
/// connection ID before it is checked. The format is frozen.
/// </summary>
/// <param name="Type">The packet type.</param>
/// <param name="ConnectionId">
/// The connection ID that the destination chose. Hello: the dialer's own, because the listener has none yet. Reset: the unknown
/// ID.
/// </param>
/// <param name="PacketNumber">
/// Data and Sealed: unique in its connection and direction. Hello: the attempt, from 0. Retry: the number of the Hello that it
/// answers. Other types: 0.
/// </param>
/// <param name="AckThreshold">
/// Data and Sealed from a dialer: its acknowledgement threshold, a result of <see cref="Wire.AckThreshold.AtMost"/>. Otherwise
/// the minimum.
/// </param>
/// <param name="RequestedAckDelay">
/// Data and Sealed from a dialer: a result of <see cref="Wire.RequestedAckDelay.AtMost"/>. Otherwise 0.
/// </param>
internal readonly record struct PacketHeader(
    PacketType Type, ulong ConnectionId, ulong PacketNumber,
    int AckThreshold = Wire.AckThreshold.Minimum, long RequestedAckDelay = 0)
{
    /// <summary>'A', 'U' in memory order.</summary>
    public const ushort Magic = 0x5541;

    /// <summary>
    /// The version in the header. Hello, Retry and Reject always have version 1, so that nodes without a common version can
    /// report the mismatch. Version 2 only adds <see cref="HandshakeFields"/> and <see cref="RequestedAckDelay"/>.
    /// </summary>
    public const byte Version = 1;

    /// <summary>The offset of the magic number: u16.</summary>
    public const int MagicOffset = 0;

    /// <summary>The offset of the version (upper four bits) and packet type (lower four bits): u8.</summary>
    public const int VersionAndTypeOffset = 2;

    /// <summary>
    /// The offset of the flags: u8. In Data and Sealed, bits 1 to 3 are the <see cref="AckThreshold"/>, and bits 4 to 6 the
    /// <see cref="RequestedAckDelay"/>. In Sealed, bit 0 changes with each key. All other bits are reserved and must be 0.
    /// </summary>
    public const int FlagsOffset = 3;

    /// <summary>The offset of the connection ID: u64.</summary>
    public const int ConnectionIdOffset = 4;

    /// <summary>The offset of the packet number: u64.</summary>
    public const int PacketNumberOffset = 12;

    /// <summary>The size of the header in bytes.</summary>
    public const int Size = 20;

    /// <summary>
    /// Reads the header without checking the checksum. This is sufficient for routing. <see cref="Datagram.Open"/> also checks
    /// the checksum.
    /// </summary>
    /// <param name="datagram">The whole datagram. Any bytes are allowed.</param>
    /// <param name="header">The header, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns>
    /// <see cref="Verdict.Ok"/>, <see cref="Verdict.TooShort"/>, <see cref="Verdict.BadMagic"/>,
    /// <see cref="Verdict.BadVersion"/>, <see cref="Verdict.BadType"/>, <see cref="Verdict.ReservedBits"/> or
    /// <see cref="Verdict.BadPacketNumber"/>.
    /// </returns>
    public static Verdict Read(ReadOnlySpan<byte> datagram, out PacketHeader header)
    {
        header = default;
        if (datagram.Length < Datagram.MinimumSize)
            return Verdict.TooShort;
        if (BinaryPrimitives.ReadUInt16LittleEndian(datagram[MagicOffset..]) != Magic)
            return Verdict.BadMagic;
        var versionAndType = datagram[VersionAndTypeOffset];
        if (versionAndType >> 4 != Version)
            return Verdict.BadVersion;
        var type = (PacketType)(versionAndType & 0x0F);
        if (type is < PacketType.Hello or > PacketType.Sealed)
            return Verdict.BadType;
        var flags = datagram[FlagsOffset];
        var allowed = type switch
        {
            PacketType.Data => Wire.AckThreshold.Mask | Wire.RequestedAckDelay.Mask,
            PacketType.Sealed => Wire.AckThreshold.Mask | Wire.RequestedAckDelay.Mask | PacketSeal.PhaseFlag,
            _ => 0,
        };
        if ((flags & ~allowed) != 0)
            return Verdict.ReservedBits;
        var packetNumber = BinaryPrimitives.ReadUInt64LittleEndian(datagram[PacketNumberOffset..]);
        if (packetNumber > VarInt.MaxValue
            || (packetNumber != 0 && type is not (PacketType.Hello or PacketType.Retry or PacketType.Data or PacketType.Sealed)))
        {
            return Verdict.BadPacketNumber;
        }

        header = new PacketHeader(
            type,
            BinaryPrimitives.ReadUInt64LittleEndian(datagram[ConnectionIdOffset..]),
            packetNumber,
            Wire.AckThreshold.OfFlags(flags),
            Wire.RequestedAckDelay.OfFlags(flags));
        return Verdict.Ok;
    }

    /// <summary>Reads only the packet type. It is meaningless if <see cref="Read"/> doesn't accept the datagram.</summary>
    /// <param name="datagram">Any bytes.</param>
    internal static PacketType TypeOf(ReadOnlySpan<byte> datagram) =>
        datagram.Length > VersionAndTypeOffset ? (PacketType)(datagram[VersionAndTypeOffset] & 0x0F) : default;

    /// <summary>Writes the header.</summary>
    /// <param name="target">At least <see cref="Size"/> bytes.</param>
    /// <exception cref="ArgumentException">The target is too short.</exception>
    public void Write(Span<byte> target)
    {
        if (target.Length < Size)
            throw new ArgumentException($"The target has {target.Length} bytes; a header needs {Size}.", nameof(target));
        BinaryPrimitives.WriteUInt16LittleEndian(target[MagicOffset..], Magic);
        target[VersionAndTypeOffset] = (byte)((Version << 4) | (byte)Type);
        target[FlagsOffset] = (byte)(Wire.AckThreshold.ToFlags(AckThreshold) | Wire.RequestedAckDelay.ToFlags(RequestedAckDelay));
        BinaryPrimitives.WriteUInt64LittleEndian(target[ConnectionIdOffset..], ConnectionId);
        BinaryPrimitives.WriteUInt64LittleEndian(target[PacketNumberOffset..], PacketNumber);
    }
}
