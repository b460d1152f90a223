namespace ActorUdp.Protocol.Wire;

/// <summary>
/// The body of a Welcome: the parameters of the connection. The header contains the dialer's connection ID. The format is frozen.
/// </summary>
internal readonly ref struct WelcomeMessage
{
    /// <summary>The offset of the chosen version in the body: u8.</summary>
    public const int VersionOffset = 0;

    /// <summary>The offset of the number of ordinary lanes in the body: u8.</summary>
    public const int OrdinaryLanesOffset = 1;

    /// <summary>The offset of the maximum acknowledgement delay in the body: u16, microseconds.</summary>
    public const int MaximumAckDelayOffset = 2;

    /// <summary>The offset of the largest datagram in the body: u16.</summary>
    public const int DatagramSizeOffset = 4;

    /// <summary>The offset of the accepted compression in the body: u8.</summary>
    public const int CompressionOffset = 6;

    /// <summary>The offset of the features in the body: u8. Dialers ignore those that they don't know.</summary>
    public const int FeaturesOffset = 7;

    /// <summary>The offset of the maximum message size in the body: u32.</summary>
    public const int MaximumMessageSizeOffset = 8;

    /// <summary>The offset of the initial window of each lane in the body: u32.</summary>
    public const int InitialWindowOffset = 12;

    /// <summary>The offset of the listener's connection ID in the body: u64.</summary>
    public const int ConnectionIdOffset = 16;

    /// <summary>The offset of the listener's incarnation UID in the body: u64.</summary>
    public const int UidOffset = 24;

    /// <summary>The offset of the reset token in the body: 16 bytes.</summary>
    public const int ResetTokenOffset = 32;

    /// <summary>The offset of the length of the listener's name in the body: u8; the name follows.</summary>
    public const int NodeNameOffset = 48;

    /// <summary>The protocol version that the listener chose from the dialer's range, at least 1.</summary>
    public byte Version { get; init; }

    /// <summary>
    /// The number of ordinary lanes that the listener accepts, 1 to <see cref="LaneIds.MaximumOrdinaryLanes"/>.
    /// </summary>
    public byte OrdinaryLanes { get; init; }

    /// <summary>The maximum acknowledgement delay in microseconds.</summary>
    public ushort MaximumAckDelayMicroseconds { get; init; }

    /// <summary>
    /// The largest datagram that the listener accepts, in bytes, at least <see cref="Datagram.HelloMinimumSize"/>.
    /// </summary>
    public ushort DatagramSize { get; init; }

    /// <summary>How the dialer may compress payloads.</summary>
    public Compression Compression { get; init; }

    /// <summary>What the listener understands.</summary>
    public Features Features { get; init; }

    /// <summary>The largest message that the listener accepts, in bytes, at least 1.</summary>
    public uint MaximumMessageSize { get; init; }

    /// <summary>The initial flow control limit of each lane in bytes, at least 1.</summary>
    public uint InitialWindow { get; init; }

    /// <summary>The listener's connection ID, not 0. The dialer sends it in the header of Data.</summary>
    public ulong ConnectionId { get; init; }

    /// <summary>The listener's incarnation UID, not 0.</summary>
    public ulong Uid { get; init; }

    /// <summary>The token in a Reset of this connection.</summary>
    public ResetToken ResetToken { get; init; }

    /// <summary>The listener's node name as UTF-8; may be empty; at most 255 bytes.</summary>
    public ReadOnlySpan<byte> NodeName { get; init; }

    /// <summary>The fields of later versions.</summary>
    public HandshakeFields Fields { get; init; }

    /// <summary>Reads a body. Any bytes are allowed.</summary>
    /// <param name="body">The bytes between header and trailer.</param>
    /// <param name="message">The message, or the default value if the verdict is not <see cref="Verdict.Ok"/>.</param>
    /// <returns>
    /// <see cref="Verdict.Ok"/>, <see cref="Verdict.BadHandshake"/>, <see cref="Verdict.BadText"/> or
    /// <see cref="Verdict.BadPadding"/>.
    /// </returns>
    public static Verdict Read(ReadOnlySpan<byte> body, out WelcomeMessage message)
    {
        message = default;
        var reader = new SpanReader(body);
        var version = reader.ReadByte();
        var lanes = reader.ReadByte();
        var ackDelay = reader.ReadUInt16();
        var datagramSize = reader.ReadUInt16();
        var compression = (Compression)reader.ReadByte();
        var features = (Features)reader.ReadByte();
        var welcome = new WelcomeMessage
        {
            Version = version,
            OrdinaryLanes = lanes,
            MaximumAckDelayMicroseconds = ackDelay,
            DatagramSize = datagramSize,
            Compression = compression,
            Features = features,
            MaximumMessageSize = reader.ReadUInt32(),
            InitialWindow = reader.ReadUInt32(),
            ConnectionId = reader.ReadUInt64(),
            Uid = reader.ReadUInt64(),
            ResetToken = new ResetToken(reader.ReadUInt64(), reader.ReadUInt64()),
            NodeName = reader.ReadShortBytes(),
        };
        if (reader.Failed || !welcome.HasAllowedValues)
            return Verdict.BadHandshake;
        if (!WireText.IsValid(welcome.NodeName))
            return Verdict.BadText;
        var verdict = HandshakeFields.Read(reader.Rest, version, out var fields);
        if (verdict == Verdict.Ok)
            message = welcome with { Fields = fields };
        return verdict;
    }

    /// <summary>Writes the whole datagram. It is never longer than a Hello.</summary>
    /// <param name="target">The buffer to write to.</param>
    /// <param name="dialerConnectionId">The dialer's connection ID.</param>
    /// <returns>The size of the datagram in bytes; 0 if it doesn't fit.</returns>
    /// <exception cref="ArgumentException">The name is longer than 255 bytes.</exception>
    public int Write(Span<byte> target, ulong dialerConnectionId)
    {
        if (target.Length < Datagram.MinimumSize + NodeNameOffset + 1 + NodeName.Length + Fields.Length)
            return 0;
        new PacketHeader(PacketType.Welcome, dialerConnectionId, 0).Write(target);
        var writer = new SpanWriter(target[PacketHeader.Size..]);
        writer.WriteByte(Version);
        writer.WriteByte(OrdinaryLanes);
        writer.WriteUInt16(MaximumAckDelayMicroseconds);
        writer.WriteUInt16(DatagramSize);
        writer.WriteByte((byte)Compression);
        writer.WriteByte((byte)Features);
        writer.WriteUInt32(MaximumMessageSize);
        writer.WriteUInt32(InitialWindow);
        writer.WriteUInt64(ConnectionId);
        writer.WriteUInt64(Uid);
        writer.WriteUInt64(ResetToken.First);
        writer.WriteUInt64(ResetToken.Second);
        writer.WriteShortBytes(NodeName);
        Fields.Write(ref writer);
        return Datagram.Seal(target, PacketHeader.Size + writer.Position);
    }

    private bool HasAllowedValues =>
        Version > 0
        && OrdinaryLanes is > 0 and <= LaneIds.MaximumOrdinaryLanes
        && DatagramSize is >= Datagram.HelloMinimumSize and <= Datagram.MaximumSize
        && Compression <= Compression.Lz4
        && MaximumMessageSize > 0
        && InitialWindow > 0
        && ConnectionId != 0
        && Uid != 0;
}
