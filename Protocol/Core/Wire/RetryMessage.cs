namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The body of a Retry, which requests another Hello with a cookie. The header contains the dialer's connection ID and the
/// Hello's packet number. The format is frozen.
/// </summary>
internal readonly ref struct RetryMessage
{
    /// <summary>The offset of the listener's incarnation UID in the body: u64.</summary>
    public const int UidOffset = 0;

    /// <summary>The offset of the cookie's length in the body: u8; the cookie follows.</summary>
    public const int CookieOffset = 8;

    /// <summary>The listener's incarnation UID, not 0. It shows a connected dialer whether the peer was replaced.</summary>
    public ulong Uid { get; init; }

    /// <summary>The cookie, 1 to 255 bytes. Only the listener interprets it.</summary>
    public ReadOnlySpan<byte> Cookie { get; init; }

    /// <summary>The fields of later versions.</summary>
    public HandshakeFields Fields { get; init; }

    /// <summary>Reads a body. Any bytes are allowed.</summary>
    /// <param name="body">The bytes between header and trailer.</param>
    /// <param name="message">The message, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns>A verdict of <see cref="HandshakeFields.Read"/>.</returns>
    public static Verdict Read(ReadOnlySpan<byte> body, out RetryMessage message)
    {
        message = default;
        var reader = new SpanReader(body);
        var uid = reader.ReadUInt64();
        var cookie = reader.ReadShortBytes();
        if (reader.Failed || uid == 0 || cookie.IsEmpty)
            return Verdict.BadHandshake;
        var verdict = HandshakeFields.Read(reader.Rest, byte.MaxValue, out var fields);
        if (fields.IsPresent && cookie.Length > HandshakeFields.MaximumCookie)
            return Verdict.BadHandshake;
        if (verdict == Verdict.Ok)
            message = new RetryMessage { Uid = uid, Cookie = cookie, Fields = fields };
        return verdict;
    }

    /// <summary>Writes the whole datagram.</summary>
    /// <param name="target">The buffer to write to.</param>
    /// <param name="connectionId">The dialer's connection ID.</param>
    /// <param name="attempt">The packet number of the Hello that it answers.</param>
    /// <returns>The size of the datagram in bytes; 0 if it doesn't fit.</returns>
    /// <exception cref="ArgumentException">The cookie is longer than 255 bytes.</exception>
    public int Write(Span<byte> target, ulong connectionId, ulong attempt)
    {
        if (target.Length < Datagram.MinimumSize + CookieOffset + 1 + Cookie.Length + Fields.Length)
            return 0;
        new PacketHeader(PacketType.Retry, connectionId, attempt).Write(target);
        var writer = new SpanWriter(target[PacketHeader.Size..]);
        writer.WriteUInt64(Uid);
        writer.WriteShortBytes(Cookie);
        Fields.Write(ref writer);
        return Datagram.Seal(target, PacketHeader.Size + writer.Position);
    }
}
