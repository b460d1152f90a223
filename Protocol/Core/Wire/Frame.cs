namespace ActorUdp.Protocol.Wire;

/// <summary>
/// A frame that was read from a datagram. Its <see cref="Type"/> determines which members are set. It refers to the datagram, and
/// is only valid as long as that.
/// </summary>
internal readonly ref struct Frame
{
    /// <summary>The frame type.</summary>
    public FrameType Type { get; internal init; }

    /// <summary>WINDOW, BLOCKED, STREAM: the lane, at most <see cref="LaneIds.Maximum"/>.</summary>
    public byte Lane { get; internal init; }

    /// <summary>
    /// STREAM: the offset of the first byte in the lane. WINDOW: the new flow control limit. BLOCKED: the flow control limit
    /// that prevents sending. In bytes.
    /// </summary>
    public ulong Offset { get; internal init; }

    /// <summary>STREAM: the data, at least 1 byte, ending at 2^62 − 1 or below. DATAGRAM: the message.</summary>
    public ReadOnlySpan<byte> Data { get; internal init; }

    /// <summary>PATH_CHALLENGE, PATH_RESPONSE: the token.</summary>
    public ulong Token { get; internal init; }

    /// <summary>ACK: the acknowledged packet numbers.</summary>
    public AckFrame Ack { get; internal init; }

    /// <summary>BUDGET: the dialer's share of the listener's socket.</summary>
    public Budget Budget { get; internal init; }

    /// <summary>CLOSE: the reason.</summary>
    public CloseReason CloseReason { get; internal init; }

    /// <summary>Whether a datagram with this frame must be acknowledged.</summary>
    public bool IsAckEliciting => Elicits(Type);

    /// <summary>Whether frames of this type are ack-eliciting.</summary>
    /// <param name="type">The type.</param>
    public static bool Elicits(FrameType type) =>
        type != FrameType.Padding && !IsOnlyOfListener(type);

    /// <summary>Whether an end of a connection may send frames of this type.</summary>
    /// <param name="type">The type.</param>
    /// <param name="sender">The sending end.</param>
    public static bool IsSentBy(FrameType type, ConnectionSide sender) => type switch
    {
        FrameType.Padding or FrameType.Close => true,
        _ => sender == (IsOnlyOfListener(type) ? ConnectionSide.Listener : ConnectionSide.Dialer),
    };

    private static bool IsOnlyOfListener(FrameType type) =>
        type is FrameType.Ack or FrameType.Window or FrameType.Budget or FrameType.PathChallenge or FrameType.FlowStuck;
}
