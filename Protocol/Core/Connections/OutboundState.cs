namespace ActorUdp;

/// <summary>The state of a connection that this node has dialed.</summary>
public enum OutboundState : byte
{
    /// <summary>Not opened yet.</summary>
    Idle,

    /// <summary>Sending Hellos without a cookie.</summary>
    Dialing,

    /// <summary>Sending Hellos with the peer's cookie.</summary>
    Proving,

    /// <summary>Connected, and the peer responds.</summary>
    Established,

    /// <summary>Connected, but the peer doesn't respond. It is probed, and new messages are refused.</summary>
    Suspended,

    /// <summary>Waiting before the next dial.</summary>
    BackingOff,

    /// <summary>Flushing the queues, then sending CLOSE.</summary>
    Closing,

    /// <summary>Closed for good.</summary>
    Closed,
}
