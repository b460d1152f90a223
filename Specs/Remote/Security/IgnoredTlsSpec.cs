using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Remote.Transport.DotNetty;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>Beside options in code, each setting of TLS applies, causes a warning, or prevents the start.</summary>
public sealed class IgnoredTlsSpec : TlsNodesSpec
{
    [Fact]
    public void Trusted_ca_replaces_the_authorities_of_a_folder()
    {
        using var removed = new CertificateAuthority("removed");
        var folder = Folder(removed.Certificate, Root.Issue("node"));
        File.WriteAllText($"{folder}/bundle", CertificateAuthority.ExportPem(Root.Certificate));

        using var tls = Load($"actor-udp.tls.trusted-ca = \"{folder}/bundle\"", Hosted(TlsOptions.FromFolder(folder)));

        Assert.Equal(Root.Certificate, Assert.Single(tls.Rules.ChainPolicy().CustomTrustStore));
        Assert.Empty(Warnings);
    }

    [Theory]
    [InlineData("folder", "actor-udp.tls.certificate.path = other", "certificate.path has no effect")]
    [InlineData(
        "folder", "actor-udp.tls.certificate { use-thumbprint-over-file = on, thumbprint = ab }", "thumbprint has no effect")]
    [InlineData("folder", "actor-udp.tls.suppress-validation = on", "ca.crt has no effect")]
    [InlineData("folder", "actor-udp.tls.require-mutual-authentication = off", "authentication = off has no effect")]
    [InlineData("folder", "akka.remote.dot-netty.tcp.ssl.certificate.path = other", "ssl.certificate has no effect")]
    [InlineData("code", "actor-udp.tls.certificate.path = other", "certificate.path has no effect")]
    [InlineData("code", "actor-udp.tls.certificate.password = other", "certificate.password has no effect")]
    [InlineData("code", "actor-udp.tls.suppress-validation = on", "TrustedAuthorities has no effect")]
    [InlineData("validator", "actor-udp.tls.validate-certificate-hostname = on", "hostname has no effect")]
    [InlineData("folder beside Akka's", "", "TlsOptions has no effect on Akka's TCP")]
    public void A_setting_without_effect_is_logged(string way, string settings, string warning)
    {
        using var tls = LoadIn(way, settings);

        Assert.Contains(warning, Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("validator", "actor-udp.tls.peer-names = [a]", "TlsOptions.Validator alone decides")]
    [InlineData(
        "folder",
        "actor-udp.tls { peer-names = [a], require-mutual-authentication = off }",
        "require-mutual-authentication is off")]
    [InlineData("names beside Akka's", "", "TlsOptions.PeerNames is set, but doesn't apply to the transport")]
    public void Names_that_would_keep_nobody_out_prevent_the_start(string way, string settings, string cause) =>
        Assert.Contains(
            cause, Assert.Throws<ConfigurationException>(() => LoadIn(way, settings)).Message, StringComparison.Ordinal);

    private TransportTls LoadIn(string way, string settings)
    {
        var certificate = Root.Issue("node");
        var folder = TlsOptions.FromFolder(Folder(Root.Certificate, certificate));
        var akka = new DotNettySslSetup(certificate, suppressValidation: false);

        return Load(settings, way switch
        {
            "folder" => Hosted(folder),
            "code" => Hosted(new() { Certificate = () => certificate, TrustedAuthorities = [Root.Certificate] }),
            "validator" => Hosted(folder with { Validator = (_, _, _, _) => true }),
            "names beside Akka's" => [new TlsSetup(new() { PeerNames = ["a"], TrustedAuthorities = [Root.Certificate] }), akka],
            _ => [new TlsSetup(folder), akka],
        });
    }
}
