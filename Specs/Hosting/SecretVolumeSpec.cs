using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Hosting;

/// <summary>
/// A folder as Kubernetes mounts a secret: its files are links through the link <c>..data</c>, which Kubernetes replaces when the
/// secret has changed.
/// </summary>
public sealed class SecretVolumeSpec
{
    private static readonly string[] _files = ["tls.crt", "tls.key", "ca.crt"];

    [LinksFact]
    [Trait("Category", "Slow")]
    public async Task A_running_node_uses_a_new_secret()
    {
        using var volume = new TempFolder();
        using CertificateAuthority first = new("first"), second = new("second");
        using X509Certificate2 before = first.Issue("node", ["127.0.0.1"]), after = second.Issue("node", ["127.0.0.1"]);
        Update(volume, "..1", before, first);
        Array.ForEach(_files, file => File.CreateSymbolicLink(volume[file], $"..data/{file}"));
        await using var node = await HostedNode.Start(akka => akka
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithActorUdp(udp =>
            {
                udp.Tls = TlsOptions.FromFolder(volume.Path);
                udp.Settings = settings => settings with { TlsRefreshInterval = TimeSpan.FromMilliseconds(100) };
            }));
        var tls = UdpTransport.Get(node.System).Core.Services.Tls!;
        Assert.Equal(before.Thumbprint, tls.Certificate.Thumbprint);

        Update(volume, "..2", after, second);
        Directory.Delete(volume["..1"], recursive: true);

        await Eventually.Holds(
            () => tls.Certificate.Thumbprint == after.Thumbprint
                && tls.Rules.ChainPolicy().CustomTrustStore[0].Thumbprint == second.Certificate.Thumbprint,
            () => $"The node still uses {tls.Certificate}");
    }

    private static void Update(TempFolder volume, string version, X509Certificate2 certificate, CertificateAuthority authority)
    {
        Directory.CreateDirectory(volume[version]);
        string[] contents =
        [
            CertificateAuthority.ExportPem(certificate),
            CertificateAuthority.ExportKeyPem(certificate),
            CertificateAuthority.ExportPem(authority.Certificate),
        ];
        foreach ((var file, var content) in _files.Zip(contents))
            File.WriteAllText(Path.Combine(volume[version], file), content);

        // .NET can't replace a link to a folder in one step.
        File.CreateSymbolicLink(volume["..data_tmp"], version);
        using var move = Process.Start("mv", ["-T", volume["..data_tmp"], volume["..data"]]);
        move.WaitForExit();
        Assert.Equal(0, move.ExitCode);
    }

    private sealed class LinksFactAttribute : FactAttribute
    {
        public LinksFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "only Linux has mv -T";
    }
}
