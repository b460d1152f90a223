namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The body of a Reset (RFC 9000, section 10.3), which reports an unknown connection. The header contains the unknown connection
/// ID. A Reset only answers Data, is shorter than that, and is never answered. This prevents loops and amplification. The format
/// is frozen.
/// </summary>
/// <param name="Token">The token of the connection ID in the header.</param>
internal readonly record struct ResetMessage(ResetToken Token)
{
    /// <summary>The offset of the token in the body: 16 bytes.</summary>
    public const int TokenOffset = 0;

    /// <summary>The size of the whole datagram in bytes.</summary>
    public const int DatagramSize = Datagram.MinimumSize + ResetToken.Size;

    /// <summary>Reads a body. Any bytes are allowed.</summary>
    /// <param name="body">The bytes between header and trailer.</param>
    /// <param name="message">The message, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns><see cref="Verdict.Ok"/>, <see cref="Verdict.BadHandshake"/> or <see cref="Verdict.BadPadding"/>.</returns>
    public static Verdict Read(ReadOnlySpan<byte> body, out ResetMessage message)
    {
        message = default;
        if (body.Length < ResetToken.Size)
            return Verdict.BadHandshake;
        if (body[ResetToken.Size..].ContainsAnyExcept((byte)0))
            return Verdict.BadPadding;
        message = new ResetMessage(ResetToken.Read(body));
        return Verdict.Ok;
    }

    /// <summary>Writes the whole datagram, <see cref="DatagramSize"/> bytes.</summary>
    /// <param name="target">The buffer to write to.</param>
    /// <param name="connectionId">The unknown connection ID.</param>
    /// <param name="triggerLength">The size of the datagram that it answers, in bytes.</param>
    /// <returns>
    /// The size of the datagram in bytes; 0 if it doesn't fit, or would not be shorter than the datagram that it answers.
    /// </returns>
    public int Write(Span<byte> target, ulong connectionId, int triggerLength)
    {
        if (triggerLength <= DatagramSize || target.Length < DatagramSize)
            return 0;
        new PacketHeader(PacketType.Reset, connectionId, 0).Write(target);
        var writer = new SpanWriter(target[PacketHeader.Size..]);
        writer.WriteUInt64(Token.First);
        writer.WriteUInt64(Token.Second);
        return Datagram.Seal(target, PacketHeader.Size + writer.Position);
    }
}
