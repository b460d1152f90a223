namespace ActorUdp.Protocol.Wire;

/// <summary>The packet type: the lower four bits of the header's third byte. Existing numbers are frozen.</summary>
internal enum PacketType : byte
{
    /// <summary>Dialer to listener: starts the handshake, and continues it with a cookie.</summary>
    Hello = 1,

    /// <summary>Listener to dialer: repeat the Hello with this cookie.</summary>
    Retry = 2,

    /// <summary>Listener to dialer: accepts the connection, and contains its parameters.</summary>
    Welcome = 3,

    /// <summary>Listener to dialer: refuses the connection, with a reason.</summary>
    Reject = 4,

    /// <summary>Both directions: the connection ID is unknown.</summary>
    Reset = 5,

    /// <summary>Both directions: frames of an established connection.</summary>
    Data = 6,

    /// <summary>Both directions: a part of a TLS handshake.</summary>
    Handshake = 7,

    /// <summary>Both directions: encrypted frames of an established connection.</summary>
    Sealed = 8,
}
