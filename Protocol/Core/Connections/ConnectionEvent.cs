namespace ActorUdp.Protocol;

/// <summary>Kinds of <see cref="ConnectionEvent"/>, with the members that each one sets.</summary>
internal enum ConnectionEventKind : byte
{
    /// <summary>No event.</summary>
    None,

    /// <summary>
    /// The connection is established: <c>PeerUid</c>, <c>Text</c> (the peer's node name), <c>IsNewIncarnation</c>.
    /// </summary>
    Connected,

    /// <summary>The peer became unreachable: <c>Unreachable</c>.</summary>
    Unreachable,

    /// <summary>The peer is reachable again: <c>PeerUid</c>.</summary>
    Reachable,

    /// <summary>The peer is another incarnation than before: <c>OldUid</c>, <c>PeerUid</c>.</summary>
    Restarted,

    /// <summary>The connection was refused: <c>Reject</c>, <c>Text</c>, <c>PeerUid</c>.</summary>
    Rejected,

    /// <summary>Accepted messages may not have been delivered: <c>Count</c>, <c>Bytes</c>, <c>Undelivered</c>.</summary>
    Undelivered,

    /// <summary>A send queue crossed a watermark: <c>Lane</c>, <c>IsHighWatermark</c>.</summary>
    Watermark,

    /// <summary>The peer closed the connection: <c>Close</c>, <c>PeerUid</c>.</summary>
    ClosedByPeer,

    /// <summary>The connection is closed for good. This is the last event.</summary>
    Closed,

    /// <summary><see cref="OutboundConnection.LocalConnectionId"/> has changed.</summary>
    ConnectionIdChanged,

    /// <summary>The TLS handshake failed: <c>TlsFailure</c>. The next dial follows after a delay.</summary>
    TlsFailed,
}

/// <summary>An event of an outbound connection. Its <see cref="Kind"/> determines which members are set.</summary>
internal readonly record struct ConnectionEvent
{
    /// <summary>The kind of event.</summary>
    public required ConnectionEventKind Kind { get; init; }

    /// <summary>The incarnation UID of the peer.</summary>
    public ulong PeerUid { get; init; }

    /// <summary>The previous incarnation UID of the peer.</summary>
    public ulong OldUid { get; init; }

    /// <summary>
    /// Whether the peer is another incarnation than on the previous connection. Also true on the first connection.
    /// </summary>
    public bool IsNewIncarnation { get; init; }

    /// <summary>The peer's node name, or the explanation in its Reject; may be empty.</summary>
    public string Text { get => field ?? ""; init; }

    /// <summary>Why the peer is unreachable.</summary>
    public UnreachableReason Unreachable { get; init; }

    /// <summary>Why the connection was refused.</summary>
    public RejectReason Reject { get; init; }

    /// <summary>Why the TLS handshake failed.</summary>
    public SecureExchangeFailure? TlsFailure { get; init; }

    /// <summary>The number of messages, without <see cref="OutboundMessage.IsOverhead"/>. So it may be 0.</summary>
    public long Count { get; init; }

    /// <summary>The size of these messages in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>Why the messages are undelivered.</summary>
    public UndeliveredReason Undelivered { get; init; }

    /// <summary>The lane.</summary>
    public int Lane { get; init; }

    /// <summary>True if the queue reached the high watermark, false if it fell to the low one.</summary>
    public bool IsHighWatermark { get; init; }

    /// <summary>The reason in the CLOSE.</summary>
    public CloseReason Close { get; init; }
}
