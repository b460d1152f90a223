namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The body of a Handshake datagram: a part of the byte stream that one end of a TLS handshake sends to the other. The header
/// contains the destination's handshake ID. The format is frozen.
/// </summary>
internal readonly ref struct HandshakeMessage
{
    /// <summary>The offset of the sender's handshake ID in the body: u64.</summary>
    public const int SourceIdOffset = 0;

    /// <summary>The offset of the position of the bytes in the stream: u32.</summary>
    public const int StartOffset = 8;

    /// <summary>The offset of the number of bytes that the sender has received: u32.</summary>
    public const int AcknowledgedOffset = 12;

    /// <summary>The offset of the bytes.</summary>
    public const int BytesOffset = 16;

    /// <summary>The maximum length of each stream in bytes.</summary>
    public const int MaximumStream = 65_536;

    /// <summary>The ID to which the sender wants its answers, not 0. A dialer uses its connection ID.</summary>
    public ulong SourceId { get; init; }

    /// <summary>The position of the first byte in the sender's stream.</summary>
    public uint Start { get; init; }

    /// <summary>The number of bytes of the destination's stream that the sender has received without gaps.</summary>
    public uint Acknowledged { get; init; }

    /// <summary>The bytes; may be empty.</summary>
    public ReadOnlySpan<byte> Bytes { get; init; }

    /// <summary>Reads a body. Any bytes are allowed.</summary>
    /// <param name="body">The bytes between header and trailer.</param>
    /// <param name="message">The message, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns><see cref="Verdict.Ok"/> or <see cref="Verdict.BadHandshake"/>.</returns>
    public static Verdict Read(ReadOnlySpan<byte> body, out HandshakeMessage message)
    {
        message = default;
        var reader = new SpanReader(body);
        var found = new HandshakeMessage
        {
            SourceId = reader.ReadUInt64(),
            Start = reader.ReadUInt32(),
            Acknowledged = reader.ReadUInt32(),
            Bytes = reader.Rest,
        };
        if (reader.Failed || found.SourceId == 0 || found.Acknowledged > MaximumStream
            || (ulong)found.Start + (ulong)found.Bytes.Length > MaximumStream)
        {
            return Verdict.BadHandshake;
        }

        message = found;
        return Verdict.Ok;
    }

    /// <summary>Writes the whole datagram.</summary>
    /// <param name="target">The buffer to write to. The bytes must fit.</param>
    /// <param name="destinationId">The destination's handshake ID.</param>
    /// <returns>The size of the datagram in bytes.</returns>
    public int Write(Span<byte> target, ulong destinationId)
    {
        new PacketHeader(PacketType.Handshake, destinationId, 0).Write(target);
        var writer = new SpanWriter(target[PacketHeader.Size..]);
        writer.WriteUInt64(SourceId);
        writer.WriteUInt32(Start);
        writer.WriteUInt32(Acknowledged);
        writer.WriteBytes(Bytes);
        return Datagram.Seal(target, PacketHeader.Size + writer.Position);
    }
}
