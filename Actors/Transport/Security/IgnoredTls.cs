using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>Finds settings of TLS that have no effect, because code replaces them, and the other way round.</summary>
internal static class IgnoredTls
{
    /// <summary>A sentence about each of them.</summary>
    /// <param name="settings">The settings, without the files of the options' folder.</param>
    /// <param name="options">What code has set.</param>
    public static IEnumerable<string> Find(UdpSettings settings, TlsOptions options)
    {
        var certificate = options.Certificate is not null ? "TlsOptions.Certificate provides the certificate"
            : options.Folder is not null ? "TlsOptions.FromFolder provides the certificate"
            : options.Shared is not null ? "Akka's TCP transport provides the certificate"
            : null;
        var validator = options.Validator is not null ? "TlsOptions.Validator alone decides about certificates"
            : options.Shared?.Validator is not null ? "DotNettySslSetup.CustomValidator alone decides about certificates"
            : null;
        var suppress = Key(nameof(UdpSettings.TlsSuppressValidation));
        var suppressed = settings.TlsSuppressValidation && validator is null ? $"{suppress} is on" : null;
        var folder = options.Certificate is null ? options.Folder : null;

        // Beside Akka's own validator, the first two settings come from the arguments that its setup requires.
        var ownValidator = options.Validator is null ? null : validator;
        (bool IsSet, string Name, string? Reason)[] all =
        [
            (settings.TlsValidateCertificateHostname, Key(nameof(UdpSettings.TlsValidateCertificateHostname)), ownValidator),
            (settings.TlsSuppressValidation, suppress, ownValidator),
            (settings.TlsCertificatePath is [_, ..] path && path != folder,
                Key(nameof(UdpSettings.TlsCertificatePath)), certificate),
            (settings.TlsCertificatePassword.Length > 0 && folder is null,
                Key(nameof(UdpSettings.TlsCertificatePassword)), certificate),
            (settings.TlsThumbprint.Length > 0, Key(nameof(UdpSettings.TlsThumbprint)), certificate),
            (settings.TlsPeerNames.Count > 0, Key(nameof(UdpSettings.TlsPeerNames)), validator),
            (options.PeerNames.Count > 0, "TlsOptions.PeerNames", validator),
            (settings.TlsTrustedCa.Length > 0, Key(nameof(UdpSettings.TlsTrustedCa)), suppressed),
            (settings.TlsTrustedCa.Length == 0 && options.Folder is not null, TlsOptions.AuthoritiesFile, suppressed),
            (options.TrustedAuthorities.Count > 0, "TlsOptions.TrustedAuthorities", suppressed),
        ];
        return all.Where(one => one.IsSet && one.Reason is not null)
            .Select(one => $"{one.Name} has no effect, because {one.Reason}.");
    }

    private static string Key(string property) => SettingKeys.Of(property).FullName;
}
