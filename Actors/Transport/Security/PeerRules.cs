using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Diagnostics;

namespace ActorUdp.Security;

/// <summary>
/// Decides whether a peer's certificate is accepted, and explains a refusal. Each end applies its own rules. Thread-safe.
/// </summary>
/// <param name="settings">The rules of the configuration.</param>
/// <param name="options">The rules that are set in code.</param>
/// <param name="authorities">Returns the trusted authorities.</param>
/// <param name="time">The time at which certificates must be valid.</param>
/// <param name="callbacks">Logs what a validator throws.</param>
internal sealed class PeerRules(
    UdpSettings settings, TlsOptions options, Func<TrustedAuthorities> authorities, TimeProvider time, CallbackLog callbacks)
{
    private const string CommonName = "2.5.4.3";

    private readonly string[] _names = [.. settings.TlsPeerNames, .. options.PeerNames];

    /// <summary>
    /// Whether a connected peer may also connect in the other direction without another check. Names and validators of section
    /// <c>actor-udp.tls</c> apply in both directions.
    /// </summary>
    private bool AcceptsAnswers => options.Shared is not null && _names.Length == 0 && options.Validator is null;

    /// <summary>Whether code of the application decides about certificates.</summary>
    public bool CallsApplication => options.Validator is not null || options.Shared?.Validator is not null;

    /// <summary>This node's intermediate certificates, for peers that don't send theirs. They add no trust.</summary>
    public X509Certificate2[] Intermediates { get; set; } = [];

    /// <summary>How the chain of a peer's certificate is built. Nothing is downloaded for it.</summary>
    public X509ChainPolicy ChainPolicy()
    {
        var trusted = authorities().Certificates;
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationTime = time.GetUtcNow().LocalDateTime,
            TrustMode = trusted.Count > 0 ? X509ChainTrustMode.CustomRootTrust : X509ChainTrustMode.System,
        };
        policy.CustomTrustStore.AddRange(trusted);
        policy.ExtraStore.AddRange(Intermediates);
        return policy;
    }

    /// <summary>Why these rules refuse the chain of this node's own certificate; null if they don't, or code decides.</summary>
    public string? ProblemOfOwn(X509Chain chain)
    {
        // The dates of the certificate itself are reported when it is loaded.
        var isOutOfDate = NodeCertificate.ProblemOfDates(chain.ChainElements[0].Certificate, time.GetUtcNow()) is not null;
        return settings.TlsSuppressValidation || CallsApplication || isOutOfDate ? null : CheckChain(chain)?.Item2;
    }

    /// <summary>Checks the certificate of a peer.</summary>
    /// <param name="certificate">The certificate; null if the peer has sent none.</param>
    /// <param name="chain">Its chain, built by <see cref="ChainPolicy"/>.</param>
    /// <param name="errors">What the platform says. Only dialers learn whether the certificate has the dialed host name.</param>
    /// <param name="peer">The address of the peer, for messages.</param>
    /// <param name="dialed">The address that this node has dialed; null if the peer dials, or over Akka's TCP transport.</param>
    /// <returns>Why it is refused; null if it is accepted.</returns>
    public SecureExchangeFailure? Check(
        X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, string peer, PeerAddress? dialed)
    {
        // An unadvertised peer has no host name, only the path of its own datagrams. A unix socket has only a file.
        if (dialed is { IsUnadvertised: true } or { UnixPath: not null })
            errors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
        if (options.Shared is { HasCertificate: false } && (dialed is null || settings.TlsRequireMutualAuthentication))
        {
            return new(
                SecureExchangeProblem.NoCertificate,
                $"This node has no certificate, so it can't {(dialed is null ? "accept" : "connect to")} {peer}. "
                    + "Pass one to DotNettySslSetup here.",
                "it has no certificate itself");
        }
        if (certificate is null || chain is null)
        {
            return dialed is null && !settings.TlsRequireMutualAuthentication
                ? null
                : new(
                    SecureExchangeProblem.NoCertificate,
                    $"This node refuses {peer}: it has sent no certificate, but "
                        + $"{KeyOf(nameof(UdpSettings.TlsRequireMutualAuthentication))} = on here. "
                        + (options.Shared is null
                            ? $"Set {KeyOf(nameof(UdpSettings.TlsCertificatePath))} there."
                            : "Turn it on there, too."),
                    "a certificate is required");
        }
        if (dialed is not null && AcceptsAnswers && options.Shared!.HasConnected(dialed, certificate.Thumbprint))
            return null;
        (SecureExchangeProblem Problem, string Rule, string ForPeer)? refusal =
            options.Validator is { } validator ? CheckInCode(validator, certificate, chain, peer, errors, "TlsOptions.Validator")
            : options.Shared is { Validator: { } akkas } shared
                ? CheckInCode(
                    akkas, certificate, chain, dialed is null ? peer : shared.NameOf(dialed),
                    errors, "DotNettySslSetup.CustomValidator")
            : (settings.TlsSuppressValidation ? null : CheckChain(chain))
                ?? CheckNames(certificate, errors, dialed?.Host ?? peer);
        return refusal is not { } found
            ? null
            : new(
                found.Problem,
                $"This node refuses the certificate of {peer}, {NodeCertificate.Describe(certificate)}: {found.Rule}",
                found.ForPeer);
    }

    /// <summary>
    /// Whether a peer that <see cref="Check"/> refuses may connect nevertheless, because this node is connected to it, and has
    /// accepted the same certificate there.
    /// </summary>
    /// <param name="thumbprint">The thumbprint of its certificate.</param>
    /// <param name="peer">The address that it claims to have; null if it isn't known yet.</param>
    public bool IsAnswer(string thumbprint, PeerAddress? peer) =>
        AcceptsAnswers && thumbprint.Length > 0 && options.Shared!.HasAccepted(peer, thumbprint);

    /// <summary>The common names in the subject of a certificate.</summary>
    public static IEnumerable<string> CommonNames(X509Certificate2 certificate) =>
        certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonName)
            .Select(part => part.GetSingleElementValue() ?? "");

    private (SecureExchangeProblem, string, string)? CheckInCode(
        TlsValidator validator, X509Certificate2 certificate, X509Chain chain, string peer, SslPolicyErrors errors, string name)
    {
        var reason = $"{name} refuses it.";
        try
        {
            if (validator(certificate, chain, peer, errors))
                return null;
        }
        catch (Exception e)
        {
            callbacks.OnFailed(name, e);
            reason = $"{name} has failed: {e.GetType().Name}: {e.Message}";
        }
        return (SecureExchangeProblem.Refused, reason, "the certificate is refused");
    }

    private (SecureExchangeProblem, string, string)? CheckChain(X509Chain chain)
    {
        const X509ChainStatusFlags NotTrusted = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain
            | X509ChainStatusFlags.NotSignatureValid | X509ChainStatusFlags.ExplicitDistrust | X509ChainStatusFlags.Cyclic;
        var status = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        if (status == X509ChainStatusFlags.NoError)
            return null;
        if ((status & NotTrusted) != 0)
        {
            const string ForPeer = "no trusted authority has issued the certificate";
            return (SecureExchangeProblem.Untrusted, WhyUntrusted(chain, status), ForPeer);
        }
        if ((status & X509ChainStatusFlags.NotTimeValid) != 0)
        {
            var now = time.GetUtcNow();
            var own = chain.ChainElements[0].Certificate;
            var wrong = chain.ChainElements.Select(element => element.Certificate)
                .FirstOrDefault(certificate => NodeCertificate.ProblemOfDates(certificate, now) is not null, own);
            var isNew = wrong.NotBefore > now.LocalDateTime;
            var advice = isNew ? "Check the clocks of both nodes." : "Renew it there.";
            var subject = wrong.Equals(own) ? "" : $"the certificate of its authority, {NodeCertificate.Describe(wrong)}: ";
            return (
                isNew ? SecureExchangeProblem.NotYetValid : SecureExchangeProblem.Expired,
                $"{subject}{NodeCertificate.ProblemOfDates(wrong, now)}, and it is {now:u} here. {advice}",
                isNew ? "the certificate is not valid yet" : "the certificate has expired");
        }
        return (
            SecureExchangeProblem.Refused,
            $"{string.Join(" ", chain.ChainStatus.Select(item => $"{item.Status}: {item.StatusInformation.Trim()}"))}. "
                + "It needs the purposes client and server authentication, or none. Issue another one.",
            "the certificate doesn't allow this use");
    }

    private string WhyUntrusted(X509Chain chain, X509ChainStatusFlags status)
    {
        var file = settings.TlsTrustedCa is [_, ..] set ? set : $"the file that {KeyOf(nameof(UdpSettings.TlsTrustedCa))} names";
        var issuer = chain.ChainElements[^1].Certificate.Issuer;
        if (ModeRules.HasSecret(settings, options))
            return $"it was issued by {issuer}, but this node trusts only {authorities()}. Both nodes need the same secret.";
        var listed = chain.ChainElements.Select(element => element.Certificate)
            .LastOrDefault(authorities().Certificates.Contains);
        if (listed is not null && listed.Subject != listed.Issuer && !status.HasFlag(X509ChainStatusFlags.NotSignatureValid))
        {
            return $"its chain leads to {NodeCertificate.Describe(listed)}, which is listed but isn't a root authority. "
                + $"Add the certificate of {issuer} to {file} here.";
        }
        var advice = status.HasFlag(X509ChainStatusFlags.PartialChain)
            ? " If that is an intermediate authority, add its certificate to the file of the refused one instead."
            : "";
        return $"it was issued by {issuer}, but this node trusts only {authorities()}. "
            + $"Add the certificate of its authority to {file} here.{advice}";
    }

    private (SecureExchangeProblem, string, string)? CheckNames(
        X509Certificate2 certificate, SslPolicyErrors errors, string dialedHost)
    {
        const string ForPeer = "the certificate has none of the required names";
        if (_names.Length > 0 && !_names.Any(name => HasName(certificate, name)))
        {
            return (
                SecureExchangeProblem.WrongName,
                $"it is for {NamesOf(certificate)}, but {KeyOf(nameof(UdpSettings.TlsPeerNames))} here allows only "
                    + $"{string.Join(", ", _names)}.",
                ForPeer);
        }
        return !settings.TlsValidateCertificateHostname || !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? null
            : (
                SecureExchangeProblem.WrongName,
                $"it is for {NamesOf(certificate)}, but this node has dialed {dialedHost}, and "
                    + $"{KeyOf(nameof(UdpSettings.TlsValidateCertificateHostname))} = on here.",
                ForPeer);
    }

    private static bool HasName(X509Certificate2 certificate, string name) =>
        CommonNames(certificate).Contains(name, StringComparer.OrdinalIgnoreCase)
        || (Uri.CheckHostName(name) != UriHostNameType.Unknown && certificate.MatchesHostname(name, allowCommonName: false));

    /// <summary>The common names, host names and IP addresses of a certificate.</summary>
    public static string NamesOf(X509Certificate2 certificate)
    {
        try
        {
            var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
            return string.Join(", ", CommonNames(certificate)
                .Concat(names?.EnumerateDnsNames() ?? [])
                .Concat(names?.EnumerateIPAddresses().Select(address => address.ToString()) ?? [])
                .Distinct(StringComparer.OrdinalIgnoreCase)
                .DefaultIfEmpty("no host name")).ReplaceLineEndings(" ");
        }
        catch (CryptographicException)
        {
            return "unreadable names";
        }
    }

    private static string KeyOf(string property) => SettingKeys.Of(property).FullName;
}
