namespace ActorUdp.Security;

/// <summary>
/// The certificate and validator of Akka's TCP transport, for a node that uses them for UDP, too. They follow the rules of that
/// transport: it has checked the certificate, and a node without mutual authentication dials without one.
/// </summary>
/// <param name="load">Loads the certificate. Called after that transport has started, and every <c>refresh-interval</c>.</param>
/// <param name="validator">Decides about the certificates of peers; null: the rules of the configuration.</param>
internal sealed class SharedTls(Func<Loaded<NodeCertificate>> load, TlsValidator? validator)
{
    public Func<Loaded<NodeCertificate>> Load => load;

    public TlsValidator? Validator => validator;

    /// <summary>
    /// Whether the node has a certificate. Without one, nobody can connect to it, and it can dial only if it doesn't require
    /// mutual authentication. <see cref="Load"/> then provides a temporary one, which is used only to get answers.
    /// </summary>
    public bool HasCertificate { get; init; } = true;

    /// <summary>Whether that transport shows the certificate when it dials.</summary>
    public bool IsMutual { get; set; }

    /// <summary>What the validator gets as the address of a dialed peer. Set before the first handshake.</summary>
    public Func<PeerAddress, string> NameOf { get; set; } = peer => peer.HostAndPort;

    /// <summary>
    /// Whether a peer has connected to this node with the certificate that has this thumbprint, or without any; null: with any.
    /// Akka answers over the same TCP connection and doesn't check the peer again, so a dial to it must succeed. Set before the
    /// first handshake.
    /// </summary>
    public Func<PeerAddress, string?, bool> HasConnected { get; set; } = (_, _) => false;

    /// <summary>
    /// Whether this node has a connection to a peer, and has accepted the certificate with this thumbprint from it; null: from
    /// any peer. Akka gets the answers over the same TCP connection and doesn't check the peer again, so its dial must succeed.
    /// Set before the first handshake.
    /// </summary>
    public Func<PeerAddress?, string, bool> HasAccepted { get; set; } = (_, _) => false;

    /// <summary>
    /// This node has accepted the certificate with this thumbprint from a peer that it dials. Set like the others.
    /// </summary>
    public Action<PeerAddress, string> OnAccepted { get; set; } = (_, _) => { };
}
