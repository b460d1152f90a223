namespace ActorUdp;

/// <summary>Whether a listener accepts dialers with and without TLS.</summary>
internal enum TlsPolicy : byte
{
    /// <summary>Dialers must not use TLS, because this node has no certificate.</summary>
    Refused,

    /// <summary>Dialers may use TLS.</summary>
    Allowed,

    /// <summary>Dialers must use TLS.</summary>
    Required,
}
