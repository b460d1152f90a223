using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.TestKit;

/// <summary>
/// A small certificate authority for specs, and to try out TLS. Its keys are ECDSA P-256, and stay in memory unless they are
/// exported. Don't use it in production: its key is not protected, and it can't revoke certificates. Thread-safe.
/// </summary>
public sealed class CertificateAuthority : IDisposable
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    // The clocks of nodes differ.
    private static readonly TimeSpan _clockDifference = TimeSpan.FromHours(1);

    /// <summary>Creates an authority with a self-signed certificate.</summary>
    /// <param name="name">Its common name.</param>
    /// <param name="notBefore">When its certificate becomes valid; null: an hour ago.</param>
    /// <param name="notAfter">When its certificate expires; null: in ten years.</param>
    public CertificateAuthority(string name, DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null)
        : this(name, null, notBefore, notAfter)
    {
    }

    /// <summary>Continues an authority whose certificate and private key were exported.</summary>
    /// <param name="certificate">Its certificate, with an ECDSA key. The authority disposes it.</param>
    public CertificateAuthority(X509Certificate2 certificate) => Certificate = certificate;

    private CertificateAuthority(string name, CertificateAuthority? issuer, DateTimeOffset? notBefore, DateTimeOffset? notAfter) =>
        Certificate = Create(name, issuer, notBefore, notAfter ?? DateTimeOffset.UtcNow.AddYears(10), request =>
        {
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
            const X509KeyUsageFlags Signing = X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign;
            request.CertificateExtensions.Add(new X509KeyUsageExtension(Signing, critical: true));
        });

    /// <summary>
    /// The authority's certificate, with its private key. Nodes trust it if <c>actor-udp.tls.trusted-ca</c> names a file that
    /// contains it.
    /// </summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>Issues a certificate for a node, with a new private key that can be exported. The caller disposes it.</summary>
    /// <param name="name">Its common name.</param>
    /// <param name="hosts">Its host names and IP addresses; null: the common name.</param>
    /// <param name="notBefore">When it becomes valid; null: an hour ago.</param>
    /// <param name="notAfter">When it expires; null: in a year.</param>
    public X509Certificate2 Issue(
        string name, IEnumerable<string>? hosts = null, DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null) =>
        Create(name, this, notBefore, notAfter ?? DateTimeOffset.UtcNow.AddYears(1), request =>
        {
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
            request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
            request.CertificateExtensions.Add(
                new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication), new Oid(ClientAuthentication)], critical: false));
            if (NamesOf([.. hosts ?? [name]]) is { } names)
                request.CertificateExtensions.Add(names);
        });

    /// <summary>
    /// Creates an authority whose certificate this one has issued. Nodes send it along with their own certificate.
    /// </summary>
    /// <param name="name">Its common name.</param>
    public CertificateAuthority CreateIntermediate(string name) => new(name, this, null, null);

    /// <summary>
    /// Writes certificates one after the other as PEM, without keys: the content of <c>tls.crt</c> and <c>ca.crt</c>.
    /// </summary>
    public static string ExportPem(params ReadOnlySpan<X509Certificate2> certificates)
    {
        var text = "";
        foreach (var certificate in certificates)
            text += certificate.ExportCertificatePem() + "\n";
        return text;
    }

    /// <summary>Writes the private key of a certificate as PEM, without a password: the content of <c>tls.key</c>.</summary>
    public static string ExportKeyPem(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        using var key = certificate.GetECDsaPrivateKey() ?? throw new ArgumentException("the certificate has no ECDSA key", nameof(certificate));
        return key.ExportPkcs8PrivateKeyPem() + "\n";
    }

    /// <summary>Writes a certificate with its private key as PKCS#12, the content of a .pfx file.</summary>
    /// <param name="certificate">The certificate.</param>
    /// <param name="password">Encrypts the key.</param>
    public static byte[] ExportPkcs12(X509Certificate2 certificate, string password)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return certificate.ExportPkcs12(Pkcs12ExportPbeParameters.Pbes2Aes256Sha256, password);
    }

    /// <summary>Releases the certificate and its private key.</summary>
    public void Dispose() => Certificate.Dispose();

    private static X509Certificate2 Create(
        string name, CertificateAuthority? issuer, DateTimeOffset? notBefore, DateTimeOffset notAfter, Action<CertificateRequest> describe)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        describe(request);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var issuerKey = issuer?.Certificate.GetECDsaPrivateKey();
        if (issuer is not null)
        {
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                issuer.Certificate, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        }
        using var certificate = request.Create(
            issuer?.Certificate.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuerKey ?? key),
            notBefore ?? DateTimeOffset.UtcNow - _clockDifference,
            notAfter,
            RandomNumberGenerator.GetBytes(16));
        if (OperatingSystem.IsLinux())
            return certificate.CopyWithPrivateKey(key);

        // Windows uses a key for TLS only if it was imported. That is slow.
        using var withKey = certificate.CopyWithPrivateKey(key);
        return X509CertificateLoader.LoadPkcs12(withKey.Export(X509ContentType.Pkcs12), null, X509KeyStorageFlags.Exportable);
    }

    private static X509Extension? NamesOf(string[] hosts)
    {
        if (hosts.Length == 0)
            return null;
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
                names.AddIpAddress(address);
            else
                names.AddDnsName(host);
        }
        return names.Build();
    }
}
