namespace ActorUdp;

/// <summary>Why a peer can't be reached.</summary>
public enum UnavailableReason
{
    /// <summary>The peer's port is closed (ICMP port unreachable), or its unix socket can't be used.</summary>
    Refused,

    /// <summary>The handshake timed out.</summary>
    Timeout,

    /// <summary>An established connection no longer gets answers.</summary>
    Silent,

    /// <summary>The host name does not resolve.</summary>
    Unresolvable,

    /// <summary>The peer rejected the connection.</summary>
    Rejected,

    /// <summary>The TLS handshake failed.</summary>
    TlsFailed,

    /// <summary>The peer closed the connection.</summary>
    Closed,

    /// <summary>This node is shutting down, or its own listener could not be bound.</summary>
    ShuttingDown,

    /// <summary>This machine can't send to the peer: it has no route to it, or its own firewall forbids it.</summary>
    NoRoute,
}

/// <summary>Why an inbound message was dropped.</summary>
public enum MessageDropReason
{
    /// <summary>No recipient is registered under the name.</summary>
    UnknownRecipient,

    /// <summary>The envelope is invalid.</summary>
    BadEnvelope,

    /// <summary>Akka doesn't know the message's serializer or type.</summary>
    UnknownType,

    /// <summary>Akka's serializer failed to read the message.</summary>
    DeserializationFailed,

    /// <summary>Akka's settings don't allow the message from the network (akka.remote.untrusted-mode).</summary>
    NotAllowed,

    /// <summary>The handler threw an exception.</summary>
    HandlerFailed,

    /// <summary>This node has failed repeatedly before it could deliver the message, for example for lack of memory.</summary>
    ReceiverFailed,
}

/// <summary>The actors of a connection.</summary>
public enum EndpointKind
{
    /// <summary>Sends to the peer.</summary>
    Sender,

    /// <summary>Receives from the peer.</summary>
    Receiver,
}

/// <summary>The watermark that a send queue has crossed.</summary>
public enum WatermarkLevel
{
    /// <summary>The queue fell to the low watermark. The application can send more.</summary>
    Low,

    /// <summary>The queue reached the high watermark. The application should send less.</summary>
    High,
}
