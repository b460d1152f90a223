using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Remote.Transport.DotNetty;
using TlsCertificateSource = Akka.IO.TlsCertificateSource;

namespace ActorUdp.Specs.Hosting;

/// <summary>TLS for UDP and TCP, set up in each way that Akka's users know.</summary>
public sealed class TlsSpec : IDisposable
{
    private readonly CertificateAuthority _authority = new("shop");
    private readonly X509Certificate2 _certificate;

    public TlsSpec() => _certificate = _authority.Issue("node", ["localhost", "127.0.0.1"]);

    public void Dispose()
    {
        _certificate.Dispose();
        _authority.Dispose();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Options_in_code_apply_to_UDP_and_TCP()
    {
        void Configure(AkkaConfigurationBuilder akka) => akka
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithActorUdp(options =>
                options.Tls = new TlsOptions { Certificate = () => _certificate, TrustedAuthorities = [_authority.Certificate] });

        await Check(Configure);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_setup_of_Akkas_TCP_transport_applies_to_UDP()
    {
        void Configure(AkkaConfigurationBuilder akka) => akka
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithActorUdp()
            .AddHocon("akka.remote.dot-netty.tcp.enable-ssl = on", HoconAddMode.Prepend)
            .AddSetup(new DotNettySslSetup(
                _certificate, false, true, CertificateValidation.PinnedCertificate(_certificate.Thumbprint)));

        await Check(Configure);
    }

    [Fact]
    public async Task A_setup_that_the_options_replace_is_logged()
    {
        Warnings? log = null;

        await using var node = await HostedNode.Start(akka => akka
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .AddHocon(Warnings.Settings, HoconAddMode.Prepend)
            .AddStartup((system, _) => log = new Warnings(system))
            .AddSetup(new DotNettySslSetup(_certificate, suppressValidation: false))
            .WithActorUdp(options => options.Tls = new TlsOptions { Certificate = () => _certificate, PeerNames = ["node"] }));

        await log!.Contain("DotNettySslSetup", "has no effect");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_options_of_WithRemoting_apply_to_UDP()
    {
        using var folder = new TempFolder();
        File.WriteAllBytes(folder["node.pfx"], CertificateAuthority.ExportPkcs12(_certificate, "secret"));

        await Check(akka => akka
            .WithRemoting(options =>
            {
                options.HostName = "127.0.0.1";
                options.Port = 0;
                options.EnableSsl = true;
                options.Ssl.CertificateSource = TlsCertificateSource.FromFolder(folder.Path, "secret");
                options.Ssl.ValidateCertificateHostname = true;
                options.Ssl.SuppressValidation = true;
            })
            .WithActorUdp());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Host_names_are_checked_over_TCP_too()
    {
        using var misnamed = _authority.Issue("node", ["shop.example"]);
        using Socket taken = Ports.OccupyUdp(out var port), otherTaken = Ports.OccupyUdp(out var otherPort);
        Task<HostedNode> Start(int port, X509Certificate2 certificate) => HostedNode.Start(akka => akka
            .WithRemoting("127.0.0.1", port)
            .WithActorUdp(options =>
            {
                options.Tls = new TlsOptions { Certificate = () => certificate, TrustedAuthorities = [_authority.Certificate] };
                options.Settings = settings => settings with { TlsValidateCertificateHostname = true };
            })
            .AddHocon(Warnings.Settings, HoconAddMode.Prepend));
        await using HostedNode node = await Start(0, _certificate), good = await Start(port, _certificate),
            bad = await Start(otherPort, misnamed);
        var warnings = new Warnings(node.System);

        await node.Reach(good);
        node.System.ActorSelection(new RootActorPath(bad.Address) / "user").Tell("hello");

        await warnings.Contain(
            "The TLS handshake over TCP with", "it is for node, shop.example, but this node has dialed 127.0.0.1");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_certificate_that_Akka_finds_by_its_common_name_applies_to_UDP()
    {
        var name = $"actor-udp-spec-{Guid.NewGuid():N}";
        using var certificate = _authority.Issue(name, ["localhost", "127.0.0.1"]);
        using var store = new X509Store(StoreName.My, StoreLocation.CurrentUser, OpenFlags.ReadWrite);
        store.Add(certificate);
        try
        {
            var settings = $$"""
                akka.remote.dot-netty.tcp {
                  enable-ssl = on
                  ssl { suppress-validation = on, certificate.common-name = "{{name}}" }
                }
                """;
            await Check(
                akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp().AddHocon(settings, HoconAddMode.Prepend));
        }
        finally
        {
            store.Remove(certificate);
        }
    }

    private static async Task Check(Action<AkkaConfigurationBuilder> configure)
    {
        await using HostedNode a = await HostedNode.Start(configure), b = await HostedNode.Start(configure);

        await a.Reach(b);

        Assert.Equal(RemotePath.Udp, Assert.Single(RemotePeerStatus.Of(a.System)).Path);
        Assert.All(UdpTransport.Get(b.System).Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted));
    }
}
