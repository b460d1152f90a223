using Akka.Actor.Setup;

namespace ActorUdp.Security;

/// <summary>
/// Adds <see cref="TlsOptions"/> to an actor system: <c>ActorSystem.Create(name, BootstrapSetup.Create().And(new
/// TlsSetup(options)))</c>. Without a secret, the configuration must turn TLS on, or the node doesn't start.
/// </summary>
/// <param name="options">The options.</param>
public sealed class TlsSetup(TlsOptions options) : Setup
{
    /// <summary>The options.</summary>
    public TlsOptions Options { get; } = options;

    /// <summary>The certificates in use, for Akka's TCP transport. Set before that starts.</summary>
    internal TransportTls? Context { get; set; }

    /// <summary>The setup that applies these options to Akka's TCP transport; null if there is none.</summary>
    internal Setup? ForTcp { get; set; }
}
