using ActorUdp.TestKit;

namespace ActorUdp.Specs;

/// <summary>A folder with the certificate of a node and those of its authorities, as Kubernetes mounts them.</summary>
public sealed class NodeFolder : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("actor-udp-tls-").FullName;

    public NodeFolder(CertificateAuthority issuer, params CertificateAuthority[] trusted)
    {
        Trust(trusted.Length == 0 ? [issuer] : trusted);
        Issue(issuer);
    }

    /// <summary>Settings of section <c>actor-udp</c> for a node that requires TLS.</summary>
    public string Settings => $$"""
        tls { enabled = on, certificate.path = "{{Escaped("")}}", trusted-ca = "{{Escaped("ca.crt")}}", refresh-interval = 100 ms }
        """.Replace(", ", "\n", StringComparison.Ordinal);

    public void Trust(params CertificateAuthority[] authorities) =>
        File.WriteAllText(
            Path.Combine(_path, "ca.crt"), CertificateAuthority.ExportPem([.. authorities.Select(a => a.Certificate)]));

    public void Issue(
        CertificateAuthority issuer, string name = "node", string[]? hosts = null,
        DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null)
    {
        using var certificate = issuer.Issue(name, hosts ?? ["localhost", "127.0.0.1"], notBefore, notAfter);
        File.WriteAllText(Path.Combine(_path, "tls.key"), CertificateAuthority.ExportKeyPem(certificate));
        File.WriteAllText(Path.Combine(_path, "tls.crt"), CertificateAuthority.ExportPem(certificate));
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);

    private string Escaped(string file) => Path.Combine(_path, file).Replace('\\', '/');
}
