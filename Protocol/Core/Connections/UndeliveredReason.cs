namespace ActorUdp;

/// <summary>Why accepted messages are reported as undelivered. They may have been delivered, and are not sent again.</summary>
public enum UndeliveredReason : byte
{
    /// <summary>The peer didn't respond for the give-up timeout.</summary>
    GaveUp,

    /// <summary>The connection was lost, and the peer is now another incarnation.</summary>
    PeerRestarted,

    /// <summary>The connection was lost, and the peer is still the same incarnation, or the next dial failed.</summary>
    ConnectionForgotten,

    /// <summary>The peer refused the connection until a change of configuration, or one end has blocked the other.</summary>
    Rejected,

    /// <summary>The peer closed the connection.</summary>
    ClosedByPeer,

    /// <summary>This node closed the connection, and the flush timeout expired.</summary>
    Closed,

    /// <summary>The connection was dropped because of an internal error.</summary>
    Aborted,

    /// <summary>
    /// A message that was accepted before the connection was established is larger than the peer allows. This affects the whole
    /// queue of its channel.
    /// </summary>
    TooLarge,

    /// <summary>The peer was unreachable, and other peers needed the memory of its send queues.</summary>
    Displaced,
}
