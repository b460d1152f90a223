using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>What a secret or a mode means for the other settings of TLS.</summary>
internal static class ModeRules
{
    public static bool HasSecret(UdpSettings settings, TlsOptions options) =>
        settings.TlsSecretFile.Length > 0 || options.Secret is not null;

    public static bool HasCertificate(UdpSettings settings, TlsOptions options) => options.HasCertificate
        || options.Source is not null || settings.TlsUseThumbprintOverFile || settings.TlsCertificatePath.Length > 0;

    /// <summary>The mode in force; <see cref="TlsMode.Auto"/> if there is none.</summary>
    public static TlsMode ModeOf(UdpSettings settings, TlsOptions options) =>
        settings.TlsMode == TlsMode.Auto && HasSecret(settings, options) ? TlsMode.Require : settings.TlsMode;

    public static string NameOf(TlsMode mode) => mode.ToString().ToLowerInvariant();

    /// <summary>Returns the settings in force.</summary>
    /// <exception cref="ConfigurationException">They contradict each other, or something is missing.</exception>
    public static UdpSettings Apply(UdpSettings settings, TlsOptions options)
    {
        var mode = ModeOf(settings, options);
        if (mode == TlsMode.Auto)
            return settings;
        var problem = FindConflict(settings, mode)
            ?? (HasSecret(settings, options) ? FindBesideSecret(settings, options) : FindMissing(settings, options));
        return problem is not null
            ? throw new ConfigurationException($"{Key(nameof(UdpSettings.TlsMode))} = {NameOf(mode)}: {problem}")
            : settings with
            {
                TlsMode = mode,
                TlsEnabled = mode != TlsMode.Accept,
                TlsAcceptPlain = mode != TlsMode.Require,
                TlsTrustedCa = AuthoritiesFile(settings, options),
            };
    }

    private static string? FindConflict(UdpSettings settings, TlsMode mode) => settings switch
    {
        { TlsEnabled: true } when mode < (settings.TlsAcceptPlain ? TlsMode.Use : TlsMode.Require) =>
            $"is weaker than {Key(nameof(UdpSettings.TlsEnabled))} = on. Remove one of them",
        { TlsAcceptPlain: true } when mode == TlsMode.Require =>
            $"contradicts {Key(nameof(UdpSettings.TlsAcceptPlain))} = on. Remove that setting, or use the mode use",
        { TlsSuppressValidation: true } => "checks all certificates. Remove suppress-validation = on",
        { TlsRequireMutualAuthentication: false } => "checks both nodes. Remove require-mutual-authentication = off",
        _ => null,
    };

    private static string? FindBesideSecret(UdpSettings settings, TlsOptions options)
    {
        (bool IsSet, string Name)[] others =
        [
            (options.Secret is not null && settings.TlsSecretFile.Length > 0, Key(nameof(UdpSettings.TlsSecretFile))),
            (settings.TlsCertificatePath.Length > 0, Key(nameof(UdpSettings.TlsCertificatePath))),
            (HasCertificate(settings, options), "a certificate"),
            (settings.TlsTrustedCa.Length > 0, Key(nameof(UdpSettings.TlsTrustedCa))),
            (options.TrustedAuthorities.Count > 0, "TlsOptions.TrustedAuthorities"),
            (settings.TlsPeerNames.Count + options.PeerNames.Count > 0, Key(nameof(UdpSettings.TlsPeerNames))),
            (settings.TlsValidateCertificateHostname, "validate-certificate-hostname = on"),
            (options.Validator is not null, "a validator"),
        ];
        return Array.Find(others, other => other.IsSet).Name is { } name
            ? $"this node has a secret, and also {name}. Remove one of them"
            : null;
    }

    private static string? FindMissing(UdpSettings settings, TlsOptions options) =>
        !HasCertificate(settings, options)
            ? $"needs {Key(nameof(UdpSettings.TlsSecretFile))} or {Key(nameof(UdpSettings.TlsCertificatePath))}"
        : AuthoritiesFile(settings, options).Length + options.TrustedAuthorities.Count == 0
            ? $"needs {Key(nameof(UdpSettings.TlsTrustedCa))}, because a mode never trusts the system's authorities"
        : null;

    private static string AuthoritiesFile(UdpSettings settings, TlsOptions options) =>
        settings is { TlsTrustedCa: "", TlsCertificatePath: [_, ..] path } && options.TrustedAuthorities is []
            && !File.Exists(path)
            ? Path.Combine(path, TlsOptions.AuthoritiesFile)
            : settings.TlsTrustedCa;

    private static string Key(string property) => SettingKeys.Of(property).FullName;
}
