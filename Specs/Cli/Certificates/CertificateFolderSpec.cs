using System.Security.Cryptography.X509Certificates;
using ActorUdp.Cli.Certificates;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using ActorUdp.Configuration;

namespace ActorUdp.Specs.Cli.Certificates;

public sealed class CertificateFolderSpec : IDisposable
{
    private readonly TempFolder _folder = new();

    private CertificateFolder Folder => new(_folder.Path);

    [Fact]
    [Trait("Category", "Slow")]
    public void A_node_gets_a_certificate_with_its_key_and_the_authority()
    {
        var issued = Folder.Issue(["a", "b"], ["a.example", "10.0.0.1"], replacesAuthority: false);

        Assert.True(issued.IsNewAuthority);
        Assert.Equal(["a", "b", "ca.crt", "ca.key"], _folder.Names);
        Assert.Equal(["ca.crt", "tls.crt", "tls.key"], Files("a"));
        using var certificate = X509Certificate2.CreateFromPemFile(At("a", "tls.crt"), At("a", "tls.key"));
        Assert.True(certificate.HasPrivateKey);
        Assert.True(
            certificate.MatchesHostname("a.example") && certificate.MatchesHostname("10.0.0.1")
                && !certificate.MatchesHostname("b.example"));
        Assert.True(IsTrusted("a", by: "b"));
    }

    [UnixFact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void Only_the_owner_can_read_keys()
    {
        Folder.Issue(["a"], [], replacesAuthority: false);
        Folder.Issue(["a"], [], replacesAuthority: true);

        var owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Assert.Equal((owner, owner), (File.GetUnixFileMode(At("ca.key")), File.GetUnixFileMode(At("a", "tls.key"))));
    }

    [Fact]
    public void Files_that_an_editor_has_saved_in_another_encoding_are_read()
    {
        Folder.Issue(["a"], ["a.example"], replacesAuthority: false);
        foreach (var file in (string[])[At("ca.crt"), At("ca.key"), At("a", "tls.crt")])
            File.WriteAllText(file, File.ReadAllText(file), System.Text.Encoding.Unicode);
        Assert.Equal(["a.example"], Folder.Issue(["a"], [], replacesAuthority: false).Nodes.Single().Hosts);
    }

    [Fact]
    public void Another_run_renews_certificates_and_keeps_the_authority_and_host_names()
    {
        Folder.Issue(["a", "b"], ["a.example"], replacesAuthority: false);
        string[] before =
            [.. new[] { "ca.crt", "a/tls.crt", "a/tls.key", "b/tls.crt" }.Select(name => File.ReadAllText(_folder[name]))];

        var issued = Folder.Issue(["a"], [], replacesAuthority: false);

        string[] after =
            [.. new[] { "ca.crt", "a/tls.crt", "a/tls.key", "b/tls.crt" }.Select(name => File.ReadAllText(_folder[name]))];
        Assert.False(issued.IsNewAuthority);
        Assert.Equal([true, false, false, true], before.Zip(after, (x, y) => x == y));
        Assert.Equal(["a.example"], issued.Nodes.Single().Hosts);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void While_the_authority_is_replaced_nodes_trust_each_other_before_and_after_each_run()
    {
        Folder.Issue(["a", "b"], [], replacesAuthority: false);
        var first = File.ReadAllText(_folder["ca.crt"]);
        List<int> trusted = [];

        foreach (var replaces in new[] { true, false, false })
        {
            // A node may read its files later than the other one.
            File.Copy(At("a", "tls.crt"), At("old.crt"), overwrite: true);
            File.Copy(At("a", "ca.crt"), At("old-ca.crt"), overwrite: true);
            trusted.Add(Folder.Issue(["a", "b"], [], replaces).Trusted.Count);

            Assert.True(Validates(At("old.crt"), At("b", "ca.crt")));
            Assert.True(Validates(At("b", "tls.crt"), At("old-ca.crt")));
        }
        Assert.Equal([2, 2, 1], trusted);
        Assert.False(Validates(At("a", "tls.crt"), Write("first.crt", first)));
    }

    [Fact]
    public void An_authority_without_its_key_is_not_replaced()
    {
        Folder.Issue(["a"], [], replacesAuthority: false);
        File.Delete(At("ca.key"));

        var error = Assert.Throws<CommandException>(() => Folder.Issue(["a"], [], replacesAuthority: false));

        Assert.Contains("ca.key", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_folder_of_a_node_turns_TLS_on()
    {
        Folder.Issue(["a"], [], replacesAuthority: false);

        var settings = UdpSettings.CreateFromRoot(
            HostConfiguration.Build(new HostOptions { DefaultName = "x", TlsFolder = At("a") }), out _);

        Assert.Equal(
            (true, At("a"), At("a", "ca.crt")), (settings.TlsEnabled, settings.TlsCertificatePath, settings.TlsTrustedCa));
    }

    [Theory]
    [InlineData("", "use the folder of a node")]
    [InlineData("missing", "actorudp certificates DIR")]
    public void A_folder_without_a_node_is_refused_with_advice(string name, string advice)
    {
        Folder.Issue(["a"], [], replacesAuthority: false);

        var error = Assert.Throws<CommandException>(
            () => HostConfiguration.Build(new HostOptions { DefaultName = "x", TlsFolder = At(name) }));

        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private string At(params string[] names) => Path.Combine([_folder.Path, .. names]);

    private IEnumerable<string?> Files(string node) => Directory.GetFiles(At(node)).Select(Path.GetFileName).Order();

    private string Write(string name, string text)
    {
        File.WriteAllText(At(name), text);
        return At(name);
    }

    private bool IsTrusted(string node, string by) => Validates(At(node, "tls.crt"), At(by, "ca.crt"));

    private static bool Validates(string certificate, string authorities)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(authorities);
        using var node = X509CertificateLoader.LoadCertificateFromFile(certificate);
        return chain.Build(node);
    }
}
