namespace ActorUdp.Protocol;

/// <summary>
/// A message for <see cref="OutboundConnection.Send"/>: a head, followed by either <see cref="Body"/> or <see cref="OwnedBody"/>.
/// </summary>
internal readonly ref struct OutboundMessage
{
    /// <summary>
    /// A reliable lane (see <see cref="Wire.LaneIds"/>), or <see cref="ChannelKinds.UnreliableLane"/> for a message that
    /// may be lost and must fit one datagram.
    /// </summary>
    public required int Lane { get; init; }

    /// <summary>The first part. It is copied.</summary>
    public ReadOnlySpan<byte> Head { get; init; }

    /// <summary>The second part. It is copied.</summary>
    public ReadOnlySpan<byte> Body { get; init; }

    /// <summary>
    /// A second part that never changes again. From 64 KiB it is not copied but read in place until the message is acknowledged
    /// or reported as undelivered.
    /// </summary>
    public ReadOnlyMemory<byte> OwnedBody { get; init; }

    /// <summary>The size of all parts, in bytes.</summary>
    public long Length => (long)Head.Length + Body.Length + OwnedBody.Length;

    /// <summary>
    /// The <see cref="OutboundConnection.Epoch"/> that the message was made for; 0: any connection may carry it. A message needs
    /// one if it is only valid on one connection, for example because it uses numbers agreed on there.
    /// </summary>
    public ulong Epoch { get; init; }

    /// <summary>
    /// Whether it isn't a message of the application, so that reports of losses leave it out. Such a message takes a lock.
    /// </summary>
    public bool IsOverhead { get; init; }

    /// <summary>
    /// For a batch: how many messages of the application follow its first one. Reports of losses add them. A batch takes a lock.
    /// </summary>
    public int FurtherMessages { get; init; }

    /// <summary>The lane's <see cref="ByteLog.Revision"/> before the message was written; 0: it is valid in each one.</summary>
    public long Revision { get; init; }
}
