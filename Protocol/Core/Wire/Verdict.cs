namespace ActorUdp;

/// <summary>
/// The result of processing a received datagram or message. Invalid input is counted under its verdict, and never causes an
/// exception. Only <see cref="FlowControlViolation"/> and <see cref="MessageTooLarge"/> close the connection. The values are
/// contiguous, so that they can index counters.
/// </summary>
public enum Verdict : byte
{
    /// <summary>Accepted.</summary>
    Ok = 0,

    /// <summary>Shorter than any datagram of its type, such as a Hello below 1,200 bytes.</summary>
    TooShort = 1,

    /// <summary>Doesn't start with the magic number.</summary>
    BadMagic = 2,

    /// <summary>The version in the header is not supported.</summary>
    BadVersion = 3,

    /// <summary>The packet type is unknown.</summary>
    BadType = 4,

    /// <summary>A reserved bit is not zero.</summary>
    ReservedBits = 5,

    /// <summary>The checksum is wrong, so the datagram was damaged.</summary>
    BadChecksum = 6,

    /// <summary>The packet number is above 2^62 − 1, 0 in Data, or not 0 in a type without packet numbers.</summary>
    BadPacketNumber = 7,

    /// <summary>The connection ID is unknown.</summary>
    UnknownConnection = 8,

    /// <summary>A packet type that is not allowed in this state or direction.</summary>
    UnexpectedType = 9,

    /// <summary>An unknown frame type, an empty STREAM, or an ACK with too many ranges.</summary>
    BadFrame = 10,

    /// <summary>A frame extends beyond the end of the datagram.</summary>
    TruncatedFrame = 11,

    /// <summary>A frame that this end of a connection must not send.</summary>
    UnexpectedFrame = 12,

    /// <summary>A lane that doesn't exist.</summary>
    BadChannel = 13,

    /// <summary>A range that ends above 2^62 − 1.</summary>
    BadOffset = 14,

    /// <summary>An ACK range that extends below packet number 0.</summary>
    BadAckRange = 15,

    /// <summary>An acknowledgement of a packet that was never sent.</summary>
    AckOfUnsent = 16,

    /// <summary>Data beyond the flow control limit.</summary>
    FlowControlViolation = 17,

    /// <summary>A message larger than the agreed maximum.</summary>
    MessageTooLarge = 18,

    /// <summary>A handshake body that is truncated or has a value that is not allowed.</summary>
    BadHandshake = 19,

    /// <summary>The last field of a handshake body is followed by something other than zeros.</summary>
    BadPadding = 20,

    /// <summary>Text that is not well-formed UTF-8.</summary>
    BadText = 21,

    /// <summary>A cookie that was not created here for this address, connection ID and incarnation.</summary>
    BadCookie = 22,

    /// <summary>An expired cookie.</summary>
    StaleCookie = 23,

    /// <summary>A Reset with a wrong token.</summary>
    BadToken = 24,

    /// <summary>A packet number that was already received.</summary>
    Duplicate = 25,

    /// <summary>A message with an unreadable envelope.</summary>
    BadEnvelope = 26,

    /// <summary>A range that would create more gaps in a lane than are stored. The dialer sends it again.</summary>
    TooManyHoles = 27,

    /// <summary>An encrypted datagram that was changed, or has another key.</summary>
    BadSeal = 28,
}
