using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>Certificates for nodes on 127.0.0.1. No operating system trusts their authority.</summary>
public sealed class Certificates : IDisposable
{
    public const string Password = "secret";

    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private readonly CertificateAuthority _authority = new("shop");
    private readonly CertificateAuthority _department;
    private readonly TempFolder _folder = new();
    private readonly X509Store _store = new(StoreName.My, StoreLocation.CurrentUser, OpenFlags.ReadWrite);

    public Certificates()
    {
        Good = _authority.Issue("good", ["127.0.0.1", "localhost"]);
        Misnamed = _authority.Issue("misnamed", ["shop.example"]);
        Expired = _authority.Issue("expired", ["127.0.0.1"], notAfter: DateTimeOffset.UtcNow.AddMinutes(-5));
        ForServers = IssueForServers();
        ByName = _authority.Issue("by-name", ["localhost"]);
        ByAddress = _authority.Issue("by-address", ["127.0.0.1"]);
        ByCommonName = _authority.Issue("localhost", []);
        _department = _authority.CreateIntermediate("department");
        Chained = _department.Issue("chained", ["127.0.0.1"]);
        using var another = new CertificateAuthority("another");
        Foreign = another.Issue("foreign", ["127.0.0.1"]);
        Stored = _authority.Issue($"actor-udp-spec-{Guid.NewGuid():N}");
        _store.Add(Stored);
        foreach (var certificate in (X509Certificate2[])[Good, Misnamed, Expired, ForServers])
        {
            var name = certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
            Directory.CreateDirectory(_folder[name]);
            File.WriteAllBytes(_folder[$"{name}.pfx"], CertificateAuthority.ExportPkcs12(certificate, Password));
            File.WriteAllText(Path.Combine(_folder[name], "tls.crt"), CertificateAuthority.ExportPem(certificate));
            File.WriteAllText(Path.Combine(_folder[name], "tls.key"), CertificateAuthority.ExportKeyPem(certificate));
        }
        X509Certificate2Collection chain = [Chained, X509CertificateLoader.LoadCertificate(_department.Certificate.RawData)];
        File.WriteAllBytes(_folder["chained.pfx"], chain.Export(X509ContentType.Pkcs12, Password)!);
    }

    public X509Certificate2 Good { get; }

    /// <summary>For another host.</summary>
    public X509Certificate2 Misnamed { get; }

    public X509Certificate2 Expired { get; }

    /// <summary>Not for clients, like those of <c>dotnet dev-certs</c>.</summary>
    public X509Certificate2 ForServers { get; }

    /// <summary>For localhost, but no address.</summary>
    public X509Certificate2 ByName { get; }

    /// <summary>For 127.0.0.1, but no name.</summary>
    public X509Certificate2 ByAddress { get; }

    /// <summary>With the common name localhost, and no other names.</summary>
    public X509Certificate2 ByCommonName { get; }

    /// <summary>Issued by an intermediate authority.</summary>
    public X509Certificate2 Chained { get; }

    /// <summary>Issued by another authority.</summary>
    public X509Certificate2 Foreign { get; }

    /// <summary>In the user's store.</summary>
    public X509Certificate2 Stored { get; }

    /// <summary>The path of a PKCS#12 file such as <c>good.pfx</c>, or of a folder with PEM files such as <c>good</c>.</summary>
    public string this[string name] => _folder[name];

    /// <summary>
    /// Validates certificates as if the operating system trusted the authority, with the intermediate certificates that the peer
    /// has sent.
    /// </summary>
    public bool Trusts(X509Certificate2? certificate, X509Chain? received)
    {
        if (certificate is null || received is null)
            return false;
        using var chain = new X509Chain();
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(_authority.Certificate);
        chain.ChainPolicy.ExtraStore.AddRange(received.ChainPolicy.ExtraStore);
        foreach (var purpose in received.ChainPolicy.ApplicationPolicy)
            chain.ChainPolicy.ApplicationPolicy.Add(purpose);
        return chain.Build(certificate);
    }

    public void Dispose()
    {
        _store.Remove(Stored);
        _store.Dispose();
        _department.Dispose();
        _authority.Dispose();
        _folder.Dispose();
    }

    private X509Certificate2 IssueForServers()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=servers", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], critical: false));
        using var certificate = request.Create(
            _authority.Certificate, DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow.AddDays(1), [1]);
        using var pair = certificate.CopyWithPrivateKey(key);
        return X509CertificateLoader.LoadPkcs12(pair.Export(X509ContentType.Pkcs12), null, X509KeyStorageFlags.Exportable);
    }
}
