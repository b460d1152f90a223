namespace ActorUdp.Security;

/// <summary>A connection of Akka's own remoting at a node with a mode. Thread-safe.</summary>
internal interface IPeerStream
{
    /// <summary>The address that was dialed, or that the dialer claims.</summary>
    PeerAddress Peer { get; }

    /// <summary>Null without TLS.</summary>
    PeerCredentials? Credentials { get; }

    /// <summary>Repeats the handshake without losing anything, if the peer can and no attempt has just begun.</summary>
    void Renew();

    /// <summary>Ends the connection at once.</summary>
    void Abort();
}
