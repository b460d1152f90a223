namespace ActorUdp;

/// <summary>Why a listener refuses a connection. Sent in a Reject.</summary>
public enum RejectReason : byte
{
    /// <summary>No reason, or an unknown code.</summary>
    Unspecified = 0,

    /// <summary>There is no common protocol version, or the other node has a release before 0.9.0.</summary>
    VersionMismatch = 1,

    /// <summary>The dialer belongs to another cluster.</summary>
    ClusterMismatch = 2,

    /// <summary>The dialer is the listener itself.</summary>
    SelfConnect = 3,

    /// <summary>The listener has reached its limit of connections, in total or for the dialer's host.</summary>
    TooManyConnections = 4,

    /// <summary>The listener's node is shutting down.</summary>
    ShuttingDown = 5,

    /// <summary>The listener has blocked this incarnation of the dialer. The dialer's node must be restarted.</summary>
    Refused = 6,

    /// <summary>
    /// One of the two nodes requires TLS, and the other doesn't use it. Or the Hello before TLS was changed on its way.
    /// </summary>
    TlsMismatch = 7,

    /// <summary>The dialer wanted to reach another node.</summary>
    WrongAddress = 8,

    /// <summary>The dialer runs another version of the application.</summary>
    ApplicationMismatch = 9,
}

/// <summary>Why an end closes a connection. Sent in a CLOSE frame.</summary>
public enum CloseReason : byte
{
    /// <summary>No reason, or an unknown code.</summary>
    Unspecified = 0,

    /// <summary>The node is shutting down.</summary>
    Shutdown = 1,

    /// <summary>The application closed the connection.</summary>
    Requested = 2,

    /// <summary>The other end violated the protocol.</summary>
    ProtocolViolation = 3,

    /// <summary>A message is larger than the agreed maximum.</summary>
    MessageTooLarge = 4,
}

/// <summary>Converts received reason codes. Unknown codes are read as Unspecified.</summary>
internal static class Reasons
{
    public static RejectReason ToRejectReason(byte code) =>
        code <= (byte)RejectReason.ApplicationMismatch ? (RejectReason)code : RejectReason.Unspecified;

    public static CloseReason ToCloseReason(byte code) =>
        code <= (byte)CloseReason.MessageTooLarge ? (CloseReason)code : CloseReason.Unspecified;
}
