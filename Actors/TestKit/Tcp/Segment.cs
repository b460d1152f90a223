using System.Buffers.Binary;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.TestKit.Tcp;

internal enum SegmentKind : byte
{
    /// <summary>The first segment in each direction, like SYN.</summary>
    Open,

    /// <summary>Bytes of the stream.</summary>
    Data,

    /// <summary>The last segment in a direction, like FIN.</summary>
    Close,

    /// <summary>Only an acknowledgement. It has no number.</summary>
    Ack,

    /// <summary>The sender doesn't know the connection, like RST. It has no number.</summary>
    Reset,
}

/// <summary>A packet of the simulated TCP. Unlike in real TCP, segments are numbered instead of bytes.</summary>
/// <param name="Kind">What it means.</param>
/// <param name="Number">Its position in its direction, from 0.</param>
/// <param name="Expected">The acknowledgement: its sender has all segments before this number.</param>
/// <param name="Payload">Its bytes of the stream.</param>
internal readonly record struct Segment(SegmentKind Kind, int Number, int Expected, ReadOnlyMemory<byte> Payload = default)
{
    /// <summary>With the header, that fits the smallest path that ActorUdp supports.</summary>
    public const int MaximumPayload = 1160;

    private const int KindAt = 4, NumberAt = 5, ExpectedAt = 9, PayloadAt = 13;

    /// <summary>Returns null if the link has damaged it.</summary>
    public static Segment? Read(ReadOnlySpan<byte> packet)
    {
        if (packet.Length < PayloadAt || BinaryPrimitives.ReadUInt32LittleEndian(packet) != Crc32C.Compute(packet[KindAt..]))
            return null;
        return new(
            (SegmentKind)packet[KindAt],
            BinaryPrimitives.ReadInt32LittleEndian(packet[NumberAt..]),
            BinaryPrimitives.ReadInt32LittleEndian(packet[ExpectedAt..]),
            packet[PayloadAt..].ToArray());
    }

    public byte[] ToPacket()
    {
        var packet = new byte[PayloadAt + Payload.Length];
        packet[KindAt] = (byte)Kind;
        BinaryPrimitives.WriteInt32LittleEndian(packet.AsSpan(NumberAt), Number);
        BinaryPrimitives.WriteInt32LittleEndian(packet.AsSpan(ExpectedAt), Expected);
        Payload.CopyTo(packet.AsMemory(PayloadAt));
        BinaryPrimitives.WriteUInt32LittleEndian(packet, Crc32C.Compute(packet.AsSpan(KindAt)));
        return packet;
    }
}
