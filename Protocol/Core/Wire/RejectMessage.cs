namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The body of a Reject, which refuses a connection. The header contains the dialer's connection ID. The format is frozen.
/// </summary>
internal readonly ref struct RejectMessage
{
    /// <summary>The offset of the reason in the body: u8.</summary>
    public const int ReasonOffset = 0;

    /// <summary>The offset of the listener's incarnation UID in the body: u64.</summary>
    public const int UidOffset = 1;

    /// <summary>The offset of the text's length in the body: u8; the text follows.</summary>
    public const int TextOffset = 9;

    /// <summary>The reason.</summary>
    public RejectReason Reason { get; init; }

    /// <summary>The listener's incarnation UID, not 0.</summary>
    public ulong Uid { get; init; }

    /// <summary>An explanation as UTF-8; may be empty. Truncated to 255 bytes when written.</summary>
    public ReadOnlySpan<byte> Text { get; init; }

    /// <summary>Reads a body. Any bytes are allowed. An unknown reason is read as Unspecified.</summary>
    /// <param name="body">The bytes between header and trailer.</param>
    /// <param name="message">The message, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns>
    /// <see cref="Verdict.Ok"/>, <see cref="Verdict.BadHandshake"/>, <see cref="Verdict.BadText"/> or
    /// <see cref="Verdict.BadPadding"/>.
    /// </returns>
    public static Verdict Read(ReadOnlySpan<byte> body, out RejectMessage message)
    {
        message = default;
        var reader = new SpanReader(body);
        var reason = reader.ReadByte();
        var uid = reader.ReadUInt64();
        var text = reader.ReadShortBytes();
        if (reader.Failed || uid == 0)
            return Verdict.BadHandshake;
        if (!WireText.IsValid(text))
            return Verdict.BadText;
        if (reader.Rest.ContainsAnyExcept((byte)0))
            return Verdict.BadPadding;
        message = new RejectMessage { Reason = Reasons.ToRejectReason(reason), Uid = uid, Text = text };
        return Verdict.Ok;
    }

    /// <summary>Writes the whole datagram, at most 289 bytes. The text is truncated to 255 bytes.</summary>
    /// <param name="target">The buffer to write to.</param>
    /// <param name="connectionId">The dialer's connection ID.</param>
    /// <returns>The size of the datagram in bytes; 0 if it doesn't fit.</returns>
    public int Write(Span<byte> target, ulong connectionId)
    {
        var text = WireText.Truncate(Text, WireText.MaximumShortLength);
        if (target.Length < Datagram.MinimumSize + TextOffset + 1 + text.Length)
            return 0;
        new PacketHeader(PacketType.Reject, connectionId, 0).Write(target);
        var writer = new SpanWriter(target[PacketHeader.Size..]);
        writer.WriteByte((byte)Reason);
        writer.WriteUInt64(Uid);
        writer.WriteShortBytes(text);
        return Datagram.Seal(target, PacketHeader.Size + writer.Position);
    }
}
