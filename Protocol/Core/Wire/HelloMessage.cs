namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The body of a Hello. The header contains the dialer's own connection ID and the number of the attempt. The datagram is padded
/// with zeros to at least <see cref="Datagram.HelloMinimumSize"/>. Texts are UTF-8. After reading, they refer to the datagram.
/// The format is frozen.
/// </summary>
internal readonly ref struct HelloMessage
{
    /// <summary>The offset of the lowest version in the body: u8.</summary>
    public const int MinimumVersionOffset = 0;

    /// <summary>The offset of the highest version in the body: u8.</summary>
    public const int MaximumVersionOffset = 1;

    /// <summary>The offset of the flags in the body: u8. Bit 0: the dialer uses TLS. All others are 0.</summary>
    public const int FlagsOffset = 2;

    /// <summary>The offset of the number of ordinary lanes in the body: u8.</summary>
    public const int OrdinaryLanesOffset = 3;

    /// <summary>The offset of the dialer's incarnation UID in the body: u64.</summary>
    public const int UidOffset = 4;

    /// <summary>The offset of the cookie's length in the body: u8. The following fields have no fixed offsets.</summary>
    public const int CookieOffset = 12;

    private const byte SecureFlag = 1;

    /// <summary>The lowest protocol version that the dialer supports, at least 1.</summary>
    public byte MinimumVersion { get; init; }

    /// <summary>The highest protocol version that the dialer supports, not below <see cref="MinimumVersion"/>.</summary>
    public byte MaximumVersion { get; init; }

    /// <summary>Whether the dialer uses TLS. Its complete Hello then follows inside TLS.</summary>
    public bool IsSecure { get; init; }

    /// <summary>The number of ordinary lanes that the dialer uses, 1 to <see cref="LaneIds.MaximumOrdinaryLanes"/>.</summary>
    public byte OrdinaryLanes { get; init; }

    /// <summary>The dialer's incarnation UID, not 0.</summary>
    public ulong Uid { get; init; }

    /// <summary>The cookie of a Retry, or empty in the first Hello; at most 255 bytes.</summary>
    public ReadOnlySpan<byte> Cookie { get; init; }

    /// <summary>The dialer's cluster ID; may be empty; at most 255 bytes.</summary>
    public ReadOnlySpan<byte> ClusterId { get; init; }

    /// <summary>The dialer's name; may be empty; at most 255 bytes.</summary>
    public ReadOnlySpan<byte> NodeName { get; init; }

    /// <summary>
    /// The address at which the dialer can be dialed, "host:port"; empty if it can't be dialed; at most 255 bytes.
    /// </summary>
    public ReadOnlySpan<byte> AdvertisedAddress { get; init; }

    /// <summary>The version of the application that the dialer runs.</summary>
    public uint ApplicationVersion { get; init; }

    /// <summary>The fields of later versions.</summary>
    public HandshakeFields Fields { get; init; }

    /// <summary>Whether it has room in a datagram. Only several names of the greatest length exceed that.</summary>
    public bool Fits
    {
        get
        {
            var texts = Cookie.Length + ClusterId.Length + NodeName.Length + AdvertisedAddress.Length;
            var body = CookieOffset + (4 * sizeof(byte)) + texts + sizeof(uint) + Fields.Length;
            return PacketHeader.Size + body + Datagram.TrailerSize <= Datagram.HelloMinimumSize;
        }
    }

    /// <summary>Reads a body. Any bytes are allowed.</summary>
    /// <param name="body">The bytes between header and trailer.</param>
    /// <param name="message">The message, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns>
    /// <see cref="Verdict.Ok"/>, <see cref="Verdict.TooShort"/>, <see cref="Verdict.BadHandshake"/>,
    /// <see cref="Verdict.ReservedBits"/>, <see cref="Verdict.BadText"/> or <see cref="Verdict.BadPadding"/>.
    /// </returns>
    public static Verdict Read(ReadOnlySpan<byte> body, out HelloMessage message)
    {
        message = default;
        if (body.Length < Datagram.HelloMinimumSize - Datagram.MinimumSize)
            return Verdict.TooShort;
        var reader = new SpanReader(body);
        var minimumVersion = reader.ReadByte();
        var maximumVersion = reader.ReadByte();
        var flags = reader.ReadByte();
        if (flags > SecureFlag)
            return Verdict.ReservedBits;
        var hello = new HelloMessage
        {
            MinimumVersion = minimumVersion,
            MaximumVersion = maximumVersion,
            IsSecure = flags == SecureFlag,
            OrdinaryLanes = reader.ReadByte(),
            Uid = reader.ReadUInt64(),
            Cookie = reader.ReadShortBytes(),
            ClusterId = reader.ReadShortBytes(),
            NodeName = reader.ReadShortBytes(),
            AdvertisedAddress = reader.ReadShortBytes(),
            ApplicationVersion = reader.ReadUInt32(),
        };
        if (reader.Failed || !hello.HasAllowedValues)
            return Verdict.BadHandshake;
        if (!WireText.IsValid(hello.ClusterId) || !WireText.IsValid(hello.NodeName) || !WireText.IsValid(hello.AdvertisedAddress))
            return Verdict.BadText;
        var verdict = HandshakeFields.Read(reader.Rest, maximumVersion, out var fields);
        if (verdict == Verdict.Ok)
            message = hello with { Fields = fields };
        return verdict;
    }

    /// <summary>Writes the whole datagram, padded to <see cref="Datagram.HelloMinimumSize"/>.</summary>
    /// <param name="target">At least <see cref="Datagram.HelloMinimumSize"/> bytes.</param>
    /// <param name="connectionId">The dialer's connection ID, not 0.</param>
    /// <param name="attempt">The number of earlier Hellos with this connection ID.</param>
    /// <returns>The size of the datagram in bytes.</returns>
    /// <exception cref="ArgumentException">The target is too short, or a text or the cookie too long.</exception>
    public int Write(Span<byte> target, ulong connectionId, ulong attempt)
    {
        const int Unsealed = Datagram.HelloMinimumSize - Datagram.TrailerSize;
        ArgumentOutOfRangeException.ThrowIfLessThan(target.Length, Datagram.HelloMinimumSize, nameof(target));
        new PacketHeader(PacketType.Hello, connectionId, attempt).Write(target);
        // The fixed fields and four texts of 255 bytes have 1,040 bytes, so they always fit. Later fields need a shorter cookie.
        var body = target[PacketHeader.Size..Unsealed];
        var writer = new SpanWriter(body);
        writer.WriteByte(MinimumVersion);
        writer.WriteByte(MaximumVersion);
        writer.WriteByte(IsSecure ? SecureFlag : (byte)0);
        writer.WriteByte(OrdinaryLanes);
        writer.WriteUInt64(Uid);
        writer.WriteShortBytes(Cookie);
        writer.WriteShortBytes(ClusterId);
        writer.WriteShortBytes(NodeName);
        writer.WriteShortBytes(AdvertisedAddress);
        writer.WriteUInt32(ApplicationVersion);
        Fields.Write(ref writer);
        body[writer.Position..].Clear();
        return Datagram.Seal(target, Unsealed);
    }

    private bool HasAllowedValues =>
        MinimumVersion > 0
        && MinimumVersion <= MaximumVersion
        && OrdinaryLanes is > 0 and <= LaneIds.MaximumOrdinaryLanes
        && Uid != 0;
}
