using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>
/// The TLS of a node, however it was configured. Akka's settings and those of a host arrive here as settings and options, too.
/// The <see cref="TlsContext"/> loads the keys for it. Immutable.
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

    /// <summary>Combines the configuration with code, and logs what has no effect.</summary>
    /// <returns>Null if no certificate is configured and TLS is off.</returns>
    /// <exception cref="ConfigurationException">They contradict each other, or something is missing.</exception>
    public static NodeTls? Of(UdpSettings settings, TlsOptions options, ILoggingAdapter log)
    {
        foreach (var ignored in IgnoredTls.Find(settings, options))
            log.Warning("{Problem}", ignored);
        var node = new NodeTls(ModeRules.Apply(options.Apply(settings), options), options);
        if (node.HasMode || options.Shared is not null || ModeRules.HasCertificate(settings, options))
            return node;
        var path = SettingKeys.Of(nameof(UdpSettings.TlsCertificatePath)).FullName;
        return node.DialsTls
            ? throw new ConfigurationException(
                $"{SettingKeys.Of(nameof(UdpSettings.TlsEnabled)).FullName} = on: needs a certificate; set {path}")
            : null;
    }
}
