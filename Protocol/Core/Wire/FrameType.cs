namespace ActorUdp.Protocol.Wire;

/// <summary>The first byte of every frame. The numbers and formats of existing frames are frozen.</summary>
internal enum FrameType : byte
{
    /// <summary>One byte without meaning.</summary>
    Padding = 0x00,

    /// <summary>Requests an acknowledgement.</summary>
    Ping = 0x01,

    /// <summary>Acknowledges packet numbers.</summary>
    Ack = 0x02,

    /// <summary>Sets the flow control limit of a lane.</summary>
    Window = 0x03,

    /// <summary>The flow control limit prevents the dialer from sending on a lane.</summary>
    Blocked = 0x04,

    /// <summary>The listener validates a new address of the dialer.</summary>
    PathChallenge = 0x05,

    /// <summary>The dialer returns the token of a PATH_CHALLENGE.</summary>
    PathResponse = 0x06,

    /// <summary>The dialer's share of the listener's socket.</summary>
    Budget = 0x07,

    /// <summary>Bytes of a lane.</summary>
    Stream = 0x08,

    /// <summary>What the listener's node sends back over the flow of this connection doesn't arrive.</summary>
    FlowStuck = 0x09,

    /// <summary>One unreliable message.</summary>
    Datagram = 0x0A,

    /// <summary>Closes the connection.</summary>
    Close = 0x10,
}

/// <summary>The two ends of a connection.</summary>
internal enum ConnectionSide : byte
{
    /// <summary>The end that opened the connection and sends messages.</summary>
    Dialer = 0,

    /// <summary>The end that accepted the connection and receives messages.</summary>
    Listener = 1,
}
