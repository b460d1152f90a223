using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Where a node's certificate comes from, and why a node with a wrong one doesn't start.</summary>
public sealed class CertificateSourceSpec : IDisposable
{
    private static readonly CertificateAuthority _authority = new("Spec CA");
    private static readonly X509Certificate2 _certificate = _authority.Issue("node");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("certificate and key in one file", "node.pem", "")]
    [InlineData("certificate and key beside each other", "tls.crt", "")]
    [InlineData("a folder", "", "")]
    [InlineData("an encrypted key", "encrypted.pem", "secret")]
    [InlineData("PKCS#12", "node.pfx", "secret")]
    public void A_certificate_is_read_from_files(string what, string path, string password)
    {
        var certificate = CertificateAuthority.ExportPem(_certificate);
        var key = CertificateAuthority.ExportKeyPem(_certificate);
        using var ecdsa = _certificate.GetECDsaPrivateKey()!;
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1_000);
        var encrypted = ecdsa.ExportEncryptedPkcs8PrivateKeyPem("secret", encryption);
        File.WriteAllText(_folder["node.pem"], key + certificate);
        File.WriteAllText(_folder["tls.crt"], certificate);
        File.WriteAllText(_folder["tls.key"], key);
        File.WriteAllText(_folder["encrypted.pem"], certificate + encrypted);
        File.WriteAllBytes(_folder["node.pfx"], CertificateAuthority.ExportPkcs12(_certificate, "secret"));

        using var node = Create(new UdpSettings { TlsCertificatePath = _folder[path], TlsCertificatePassword = password })!;

        Assert.True(node.Certificate.Thumbprint == _certificate.Thumbprint, what);
        Assert.True(node.Certificate.HasPrivateKey, what);
    }

    [Fact]
    public async Task Intermediate_certificates_are_sent_to_peers()
    {
        using var intermediate = _authority.CreateIntermediate("Intermediate CA");
        var certificate = intermediate.Issue("node");
        var pem = CertificateAuthority.ExportPem(certificate, intermediate.Certificate);
        File.WriteAllText(_folder["node.pem"], pem + CertificateAuthority.ExportKeyPem(certificate));
        File.WriteAllText(_folder["ca.crt"], CertificateAuthority.ExportPem(_authority.Certificate));
        using var node = Create(new UdpSettings { TlsCertificatePath = _folder["node.pem"], TlsTrustedCa = _folder["ca.crt"] })!;
        using var peer = SpecNode.Create(_certificate, _authority.Certificate);
        using var pair = new ExchangePair(node, peer);

        await pair.Exchange();

        Assert.Equal((null, null), (pair.Dialer.Failure, pair.Listener.Failure));
    }

    [Theory]
    [InlineData("nothing", "there is no such file or folder")]
    [InlineData("", "nothing found")]
    [InlineData("only.crt", "only.crt: there is no private key")]
    [InlineData("expired.pem", "expired.pem: CN=old")]
    [InlineData("node.pfx", "node.pfx: ")]
    public void A_node_without_a_usable_certificate_doesn_t_start(string path, string reason)
    {
        using var old = _authority.Issue("old", notAfter: DateTimeOffset.UtcNow.AddMinutes(-5));
        switch (path)
        {
            case "only.crt":
                File.WriteAllText(_folder[path], CertificateAuthority.ExportPem(_certificate));
                break;
            case "expired.pem":
                File.WriteAllText(_folder[path], CertificateAuthority.ExportPem(old) + CertificateAuthority.ExportKeyPem(old));
                break;
            case "node.pfx":
                File.WriteAllBytes(_folder[path], CertificateAuthority.ExportPkcs12(_certificate, "another password"));
                break;
            default:
                break;
        }
        var settings = new UdpSettings { TlsCertificatePath = _folder[path], TlsCertificatePassword = "secret" };
        var message = Assert.Throws<ConfigurationException>(() => Create(settings)).Message;

        Assert.StartsWith($"actor-udp.tls.certificate.path = \"{_folder[path]}\": ", message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_whose_private_key_is_missing_is_refused_at_the_start()
    {
        using var noKey = X509CertificateLoader.LoadCertificate(_certificate.RawData);

        var message = Assert.Throws<ConfigurationException>(() => SpecNode.Create(noKey, _authority.Certificate)).Message;

        Assert.Contains("it has no private key", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_that_is_not_in_the_store_is_named()
    {
        const string thumbprint = "45df32e258c92a7abf6c112e54912ab15bbb9eb0";
        var settings = new UdpSettings { TlsUseThumbprintOverFile = true, TlsThumbprint = thumbprint };

        var message = Assert.Throws<ConfigurationException>(() => Create(settings)).Message;

        var expected = $"actor-udp.tls.certificate.thumbprint = \"{thumbprint}\": no usable certificate";
        Assert.StartsWith(expected, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public void The_file_of_authorities_must_contain_one(string? content)
    {
        var node = CertificateAuthority.ExportPem(_certificate) + CertificateAuthority.ExportKeyPem(_certificate);
        File.WriteAllText(_folder["node.pem"], node);
        if (content is not null)
            File.WriteAllText(_folder["ca.crt"], content);
        var settings = new UdpSettings { TlsCertificatePath = _folder["node.pem"], TlsTrustedCa = _folder["ca.crt"] };

        var message = Assert.Throws<ConfigurationException>(() => Create(settings)).Message;

        Assert.StartsWith($"actor-udp.tls.trusted-ca = \"{_folder["ca.crt"]}\": ", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Tls_needs_a_certificate()
    {
        Assert.Null(Create(new UdpSettings()));
        Assert.Equal(
            "actor-udp.tls.enabled = on: needs a certificate; set actor-udp.tls.certificate.path",
            Assert.Throws<ConfigurationException>(() => Create(new UdpSettings { TlsEnabled = true })).Message);
    }

    [Theory]
    [InlineData(false, true, false, true)]
    [InlineData(true, true, true, true)]
    [InlineData(true, false, true, false)]
    public void A_system_changes_to_Tls_in_three_rounds(bool isEnabled, bool acceptsPlain, bool dialsTls, bool plainIsAccepted)
    {
        var options = new TlsOptions { Certificate = () => _certificate, TrustedAuthorities = [_authority.Certificate] };
        var settings = new UdpSettings { TlsEnabled = isEnabled, TlsAcceptPlain = acceptsPlain };
        using var node = TransportTls.Create(settings, options, NoLogger.Instance, TimeProvider.System)!;

        Assert.Equal((dialsTls, plainIsAccepted), (node.Node.DialsTls, node.Node.AcceptsPlain));
    }

    [Fact]
    public void The_secret_for_resets_is_the_same_after_a_restart_with_the_same_certificate()
    {
        using var first = SpecNode.Create(_certificate, _authority.Certificate);
        using var second = SpecNode.Create(_certificate, _authority.Certificate);
        using var other = SpecNode.Create(_authority.Issue("node"), _authority.Certificate);

        Assert.Equal(first.ResetSecret, second.ResetSecret);
        Assert.NotEqual(first.ResetSecret, other.ResetSecret);
    }

    private static TransportTls? Create(UdpSettings settings)
    {
        // A certificate alone prevents the start.
        if (ModeRules.HasCertificate(settings, new()))
            settings = settings with { TlsEnabled = true, TlsPeerNames = ["node"] };
        return TransportTls.Create(settings, null, NoLogger.Instance, TimeProvider.System);
    }
}
