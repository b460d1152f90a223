namespace ActorUdp.Configuration;

/// <summary>The keys whose values ask for protection. No mistake in a configuration may drop one of them silently.</summary>
internal static class ProtectionKeys
{
    public const string SecretFile = "tls.secret-file";
    public const string Mode = "tls.mode";
    public const string Enabled = "tls.enabled";
    public const string PeerNames = "tls.peer-names";

    public static IReadOnlyList<string> All { get; } =
        [SecretFile, Mode, Enabled, "tls.certificate.path", "tls.certificate.thumbprint", "tls.trusted-ca", PeerNames];

    /// <summary>Whether settings ask for protection with one of these keys.</summary>
    public static bool IsNamed(string name, UdpSettings settings)
    {
        var key = SettingKeys.Named(name);
        return !key.ValueIn(settings).Equals(key.ValueIn(new()));
    }

    /// <summary>
    /// Finds a protection that one source names, and that a higher one hides. Nobody knows which is meant, because an unset
    /// variable and a copy of akka.hocon look like an order to run without it.
    /// </summary>
    /// <param name="settings">The settings.</param>
    /// <param name="hasOtherTls">Whether something else than these settings turns TLS on.</param>
    public static IEnumerable<ConfigurationProblem> FindHidden(UdpSettings settings, bool hasOtherTls)
    {
        const string Message =
            "is set, but a source with a higher priority hides it with an empty value, auto, or a copy of akka.hocon. "
            + "To use it, remove the key there, or make that source a fallback. "
            + "A running cluster without TLS must then begin with actor-udp.tls.mode = accept. "
            + "To run without this protection, remove the key from both sources";
        var hidden = All.Where(name => SettingKeys.Named(name).ChoiceIn(settings).HasFlag(Choice.Hidden)).ToList();
        var usesTls = hasOtherTls || ((string[])[SecretFile, Mode, Enabled]).Except(hidden).Any(name => IsNamed(name, settings));

        // Another secret or certificate may replace a hidden one. But nothing replaces a list of names.
        return hidden.Where(name => name == PeerNames ? settings.TlsPeerNames.Count == 0 : !usesTls)
            .Select(name => new ConfigurationProblem(ProblemSeverity.Error, $"{OwnSection.Name}.{name}", null, Message,
                ProblemKind.Relation));
    }
}
