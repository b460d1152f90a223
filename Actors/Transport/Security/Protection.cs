using ActorUdp.Configuration;
using ActorUdp.Diagnostics;

namespace ActorUdp.Security;

/// <summary>
/// Decides the protection of a node from all its settings. Whatever asks for protection gets it on every path, or the node
/// doesn't start. Only the modes <c>accept</c> and <c>use</c>, and <c>accept-plain = on</c>, let a node run without it. Pure.
/// </summary>
internal static class Protection
{
    private const string Mode = $"{OwnSection.Name}.{ProtectionKeys.Mode}";
    private const string Names = $"{OwnSection.Name}.{ProtectionKeys.PeerNames}";
    private const string Authorities = $"{OwnSection.Name}.tls.trusted-ca";

    /// <param name="settings">The settings.</param>
    /// <param name="options">What code provides.</param>
    /// <param name="akka">What Akka's own transports do.</param>
    /// <returns>Null if nothing asks for protection.</returns>
    /// <exception cref="ConfigurationException">A protection wouldn't hold, or the settings contradict each other.</exception>
    public static NodeTls? Decide(UdpSettings settings, TlsOptions options, AkkaPorts akka)
    {
        // Loading the keys takes time, and a node may have no section.
        if (settings.Chosen == ChosenSettings.None && options == new TlsOptions() && akka.Unapplied is null)
            return null;
        UdpSettings.ThrowIfAny([.. ProtectionKeys.FindHidden(settings, hasOtherTls: options.Secret is not null || akka.HasTls)]);
        var node = new NodeTls(ModeRules.Apply(options.Apply(settings), options), options);
        var hasKeys = node.HasMode || options.Shared is not null || ModeRules.HasCertificate(settings, options);
        if (!hasKeys)
            return FindWithoutKeys(settings, options, akka) is { } missing ? throw new ConfigurationException(missing) : null;
        var isOpenByChoice = node.HasMode ? node.AcceptsPlain : settings.TlsAcceptPlain;
        var problem = isOpenByChoice ? null : FindGap(node, akka);
        return problem is null ? node : throw new ConfigurationException(problem);
    }

    /// <summary>Finds a wish for protection at a node that has neither a secret nor a certificate of its own.</summary>
    private static string? FindWithoutKeys(UdpSettings settings, TlsOptions options, AkkaPorts akka)
    {
        const string Path = $"{OwnSection.Name}.tls.certificate.path";
        const string Choices = $"is set, but this node would run without TLS. To require TLS, set {Path} and {Mode} = require. "
            + $"A running cluster without TLS must begin with {Mode} = accept. To run without TLS";
        if (settings.TlsEnabled)
            return $"{OwnSection.Name}.{ProtectionKeys.Enabled} = on: needs a certificate; set {Path}";
        if (akka.Unapplied is { } unapplied)
        {
            return $"{unapplied} {Choices}, remove that setting, or set enable-ssl = off. "
                + "Akka's own certificate only applies with enable-ssl = on in a TCP transport.";
        }
        return NamedBy(settings, options) is { } name ? $"{name} {Choices}, remove that setting." : null;
    }

    /// <summary>Finds a way around the protection of a node with a secret or a certificate.</summary>
    private static string? FindGap(NodeTls node, AkkaPorts akka)
    {
        var (settings, options) = node;
        var name = NamedBy(settings, options);
        if (!node.DialsTls)
        {
            return $"{name} is set, but this node would accept connections without TLS. To require TLS, set {Mode} = require. "
                + $"To accept them, as in a running cluster without TLS, set {Mode} = accept "
                + $"({Manual.At("docs/guide/security.md#secure-a-running-cluster")}).";
        }
        if (name is not null && akka.Open is { } open)
            return $"{name} is set, but anyone could still connect without TLS to {open}";
        return FindInRules(settings, options, akka);
    }

    /// <summary>Finds rules for the certificates of peers that would let strangers in.</summary>
    private static string? FindInRules(UdpSettings settings, TlsOptions options, AkkaPorts akka)
    {
        var names = NameOfNames(settings, options);
        var rule = options.Validator is null ? names : "TlsOptions.Validator";
        if (rule is not null && akka.WithOwnRules is { } port)
            return $"{rule} is set, but doesn't apply to {port}";
        if (WhyNamesDontCount(settings, options) is { } why)
            return names is null ? null : $"{names} is set, but wouldn't keep anyone out, because {why}. Remove one of them.";

        // With Akka's own settings, the node trusts whom DotNetty trusts.
        var hasAuthorities = settings.TlsTrustedCa.Length + options.TrustedAuthorities.Count > 0
            || ModeRules.HasSecret(settings, options);
        if (names is not null || hasAuthorities || akka.WithOwnRules is not null)
            return null;
        return $"{Authorities} isn't set, so this node would accept anyone with a certificate of a public authority. "
            + $"Name the file of your own authority there, or list the names of your nodes in {Names}.";
    }

    private static string? NameOfNames(UdpSettings settings, TlsOptions options)
    {
        if (settings.TlsPeerNames.Count > 0)
            return Names;
        return options.PeerNames.Count > 0 ? "TlsOptions.PeerNames" : null;
    }

    private static string? WhyNamesDontCount(UdpSettings settings, TlsOptions options)
    {
        if (options.Validator is not null)
            return "TlsOptions.Validator alone decides about certificates";
        if (options.Shared?.Validator is not null)
            return "DotNettySslSetup.CustomValidator alone decides about certificates";
        if (settings.TlsSuppressValidation)
            return "suppress-validation is on";
        return settings.TlsRequireMutualAuthentication ? null : "require-mutual-authentication is off";
    }

    /// <summary>The first of ActorUdp's own settings that asks for protection; null if there is none.</summary>
    private static string? NamedBy(UdpSettings settings, TlsOptions options)
    {
        if (options.Secret is { } secret)
            return secret.Origin;
        var hasRules = options.Validator is not null || options.PeerNames.Count + options.TrustedAuthorities.Count > 0;
        if (options.HasCertificate || hasRules)
            return nameof(TlsOptions);

        // These two may only follow from other settings, such as Akka's enable-ssl.
        var keys = ProtectionKeys.All.Except([ProtectionKeys.Mode, ProtectionKeys.Enabled]);
        return keys.FirstOrDefault(key => ProtectionKeys.IsNamed(key, settings)) is { } named
            ? $"{OwnSection.Name}.{named}"
            : null;
    }
}
