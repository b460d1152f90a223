using System.Text;
using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Certificates, keys and authorities, saved by Notepad or PowerShell.</summary>
public sealed class PemFileSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void The_byte_order_mark_determines_the_encoding(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        using var authority = new CertificateAuthority("Spec CA");
        using var certificate = authority.Issue("node");
        File.WriteAllText(_folder["tls.crt"], CertificateAuthority.ExportPem(certificate), encoding);
        File.WriteAllText(_folder["tls.key"], CertificateAuthority.ExportKeyPem(certificate), encoding);
        File.WriteAllText(_folder["ca.crt"], CertificateAuthority.ExportPem(authority.Certificate), encoding);

        using var node = TransportTls.Create(
            new UdpSettings { TlsEnabled = true }, TlsOptions.FromFolder(_folder.Path), NoLogger.Instance, TimeProvider.System)!;

        Assert.Equal(certificate.Thumbprint, node.Certificate.Thumbprint);
        Assert.Equal(authority.Certificate, Assert.Single(node.Rules.ChainPolicy().CustomTrustStore));
    }
}
