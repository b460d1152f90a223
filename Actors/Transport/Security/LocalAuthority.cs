using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>Issues certificates with ECDSA P-256, for the command and the TestKit's CertificateAuthority. Thread-safe.</summary>
internal sealed class LocalAuthority : IDisposable
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    // The clocks of nodes differ.
    private static readonly TimeSpan _clockDifference = TimeSpan.FromHours(1);

    public LocalAuthority(string name, DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null)
        : this(name, null, notBefore, notAfter)
    {
    }

    public LocalAuthority(X509Certificate2 certificate) => Certificate = certificate;

    private LocalAuthority(string name, LocalAuthority? issuer, DateTimeOffset? notBefore, DateTimeOffset? notAfter) =>
        Certificate = Create(name, issuer, notBefore, notAfter ?? DateTimeOffset.UtcNow.AddYears(10), request =>
        {
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
            const X509KeyUsageFlags Signing = X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign;
            request.CertificateExtensions.Add(new X509KeyUsageExtension(Signing, critical: true));
        });

    public X509Certificate2 Certificate { get; }

    public X509Certificate2 Issue(
        string name, IEnumerable<string>? hosts = null, DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null) =>
        Create(name, this, notBefore, notAfter ?? DateTimeOffset.UtcNow.AddYears(1), request =>
        {
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
            request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
            request.CertificateExtensions.Add(
                new X509EnhancedKeyUsageExtension(
                    [new Oid(ServerAuthentication), new Oid(ClientAuthentication)], critical: false));
            if (NamesOf([.. hosts ?? [name]]) is { } names)
                request.CertificateExtensions.Add(names);
        });

    public LocalAuthority CreateIntermediate(string name) => new(name, this, null, null);

    public static string ExportPem(params ReadOnlySpan<X509Certificate2> certificates)
    {
        var text = "";
        foreach (var certificate in certificates)
            text += certificate.ExportCertificatePem() + "\n";
        return text;
    }

    public static string ExportKeyPem(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        using var key = certificate.GetECDsaPrivateKey()
            ?? throw new ArgumentException("the certificate has no ECDSA key", nameof(certificate));
        return key.ExportPkcs8PrivateKeyPem() + "\n";
    }

    public void Dispose() => Certificate.Dispose();

    private static X509Certificate2 Create(
        string name, LocalAuthority? issuer, DateTimeOffset? notBefore,
        DateTimeOffset notAfter, Action<CertificateRequest> describe)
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
        return KeyImport.ForTls(certificate.CopyWithPrivateKey(key));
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
