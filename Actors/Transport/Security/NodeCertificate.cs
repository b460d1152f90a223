using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>This node's certificate. Equal to another one with the same certificates. Immutable.</summary>
internal sealed class NodeCertificate : IEquatable<NodeCertificate>
{
    private readonly string _origin;
    private readonly string _thumbprints;

    // The application may dispose the certificate later.
    private readonly string _text;

    /// <param name="certificate">The certificate, with its private key.</param>
    /// <param name="others">Certificates that may belong to its chain.</param>
    /// <param name="origin">Where it comes from, for the log.</param>
    public NodeCertificate(X509Certificate2 certificate, X509Certificate2Collection others, string origin)
    {
        Certificate = certificate;
        Context = SslStreamCertificateContext.Create(certificate, others, offline: true);
        _origin = origin;
        _text = $"the certificate {Describe(certificate)} from {origin}, valid until {certificate.NotAfter.ToUniversalTime():u}";
        _thumbprints =
            string.Join(' ', [certificate.Thumbprint, .. Context.IntermediateCertificates.Select(item => item.Thumbprint)]);
    }

    /// <summary>The certificate, with its private key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>The certificate and its intermediate ones, to be sent to peers.</summary>
    public SslStreamCertificateContext Context { get; }

    /// <summary>A certificate whose private key is the same after a restart.</summary>
    public X509Certificate2 LastingKey { private get => field ?? Certificate; init; }

    /// <summary>The subject, or else the host names, and the beginning of the thumbprint, to find a certificate by.</summary>
    public static string Describe(X509Certificate2 certificate) =>
        $"{(certificate.Subject is [_, ..] subject ? subject : PeerRules.NamesOf(certificate))} "
        + $"(thumbprint {certificate.Thumbprint[..8]}…)";

    /// <summary>The same certificate, with more certificates that may belong to its chain.</summary>
    public NodeCertificate With(X509Certificate2Collection others) =>
        new(Certificate, [.. Context.IntermediateCertificates, .. others], _origin);

    /// <summary>
    /// A secret that is the same after a restart with the same certificate: derived from the private key. Random if the operating
    /// system doesn't give the key away.
    /// </summary>
    public string DeriveSecret()
    {
        try
        {
            using var ecdsa = LastingKey.GetECDsaPrivateKey();
            using var rsa = LastingKey.GetRSAPrivateKey();
            var exported = ecdsa?.ExportPkcs8PrivateKey() ?? rsa!.ExportPkcs8PrivateKey();
            var secret = HKDF.DeriveKey(HashAlgorithmName.SHA256, exported, 32, info: "actor-udp reset"u8.ToArray());
            CryptographicOperations.ZeroMemory(exported);
            return Convert.ToHexString(secret);
        }
        catch (CryptographicException)
        {
            return RandomNumberGenerator.GetHexString(64);
        }
    }

    /// <summary>Why the certificate can't be used at this time; null if it can.</summary>
    public static string? ProblemOfDates(X509Certificate2 certificate, DateTimeOffset now) =>
        certificate.NotAfter <= now.LocalDateTime ? $"it expired on {certificate.NotAfter.ToUniversalTime():u}"
        : certificate.NotBefore > now.LocalDateTime ? $"it is not valid before {certificate.NotBefore.ToUniversalTime():u}"
        : null;

    /// <summary>Why the certificate can't prove who this node is; null if it can.</summary>
    public static string? ProblemOfKey(X509Certificate2 certificate)
    {
        if (!certificate.HasPrivateKey)
            return "it has no private key";
        try
        {
            using var ecdsa = certificate.GetECDsaPrivateKey();
            using var rsa = certificate.GetRSAPrivateKey();
            _ = ecdsa?.SignHash(new byte[32]) ?? rsa?.SignHash(new byte[32], HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
                ?? throw new CryptographicException("it is neither an ECDSA nor an RSA key");
            return null;
        }
        catch (CryptographicException e)
        {
            return $"this process can't use its private key: {e.Message}";
        }
    }

    /// <summary>Why peers that validate certificates refuse this one at any time; null if they don't.</summary>
    /// <param name="certificate">The certificate.</param>
    /// <param name="dials">Whether peers also check it when this node dials them.</param>
    public static string? ProblemOfPurpose(X509Certificate2 certificate, bool dials)
    {
        if (certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is not { } purposes)
            return null;
        string?[] allowed = [.. purposes.EnhancedKeyUsages.OfType<Oid>().Select(purpose => purpose.Value)];
        return allowed.Contains(Purpose.Any)
            || (allowed.Contains(Purpose.ServerAuthentication) && (!dials || allowed.Contains(Purpose.ClientAuthentication)))
            ? null
            : $"its purposes must include server authentication{(dials ? " and client authentication" : "")}";
    }

    public bool Equals(NodeCertificate? other) => other?._thumbprints == _thumbprints;

    public override bool Equals(object? obj) => Equals(obj as NodeCertificate);

    public override int GetHashCode() => _thumbprints.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => _text;

    private static class Purpose
    {
        public const string Any = "2.5.29.37.0";
        public const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
        public const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";
    }
}
