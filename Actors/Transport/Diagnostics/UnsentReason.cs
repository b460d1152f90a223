namespace ActorUdp.Diagnostics;

/// <summary>Why a message of an actor or a consensus engine was given up before it reached a send queue.</summary>
internal enum UnsentReason
{
    /// <summary>The node doesn't answer.</summary>
    NoAnswer,

    /// <summary>The TLS handshake with the node has failed.</summary>
    TlsFailed,

    /// <summary>Too many messages already wait for the node.</summary>
    QueueFull,

    /// <summary>The node is quarantined.</summary>
    Quarantined,

    /// <summary>The message is larger than this node or the other one allows.</summary>
    MessageTooLarge,

    /// <summary>The serializer has failed.</summary>
    NotSerializable,

    /// <summary>This node is shutting down.</summary>
    ShuttingDown,
}
