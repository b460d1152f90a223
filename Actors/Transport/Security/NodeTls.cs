using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>
/// The TLS of a node, however it was configured. Akka's settings and those of a host arrive here as settings and options, too.
/// <see cref="Protection"/> decides it, and the <see cref="TransportTls"/> loads its keys. Immutable.
/// </summary>
/// <param name="Settings">The settings in force, with what the mode and the options imply.</param>
/// <param name="Options">What code provides.</param>
internal sealed record NodeTls(UdpSettings Settings, TlsOptions Options)
{
    /// <summary>Whether the node has a secret or an explicit mode. The same rules then apply at Akka's TCP port.</summary>
    public bool HasMode => Settings.TlsMode != TlsMode.Auto;

    /// <summary>The mode that the settings amount to.</summary>
    public TlsMode Mode => !DialsTls ? TlsMode.Accept : AcceptsPlain ? TlsMode.Use : TlsMode.Require;

    /// <summary>Whether to dial peers with TLS.</summary>
    public bool DialsTls => Settings.TlsEnabled;

    /// <summary>Whether to accept connections without TLS.</summary>
    public bool AcceptsPlain => !Settings.TlsEnabled || Settings.TlsAcceptPlain;
}
