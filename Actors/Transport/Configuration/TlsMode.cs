namespace ActorUdp.Configuration;

/// <summary>
/// Which connections use TLS (key <c>tls.mode</c>). A running cluster goes from no TLS to <see cref="Accept"/>, then to
/// <see cref="Use"/>, and then to <see cref="Require"/>. Nodes work together if they are at most one of these steps apart.
/// </summary>
public enum TlsMode
{
    /// <summary>With a secret, <see cref="Require"/>. Without one, the other TLS settings decide.</summary>
    Auto,

    /// <summary>Dials without TLS, and accepts connections with and without it.</summary>
    Accept,

    /// <summary>Dials with TLS, and accepts connections with and without it.</summary>
    Use,

    /// <summary>Dials with TLS, and refuses connections without it.</summary>
    Require,
}
