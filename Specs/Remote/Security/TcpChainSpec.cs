using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Remote.Transport.DotNetty;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>Certificates of intermediate authorities work while UDP is blocked.</summary>
public sealed class TcpChainSpec : TlsNodesSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("folder")]
    [InlineData("validator")]
    [InlineData("Akka's settings")]
    public async Task Nodes_of_different_intermediate_authorities_connect(string way)
    {
        using CertificateAuthority first = Root.CreateIntermediate("first"), second = Root.CreateIntermediate("second");

        await Reach(Start(way, first), Start(way, second));

        // Windows only sends certificates that are in a store.
        using var store = new X509Store(StoreName.CertificateAuthority, StoreLocation.CurrentUser, OpenFlags.ReadOnly);
        Assert.True(OperatingSystem.IsWindows() || !store.Certificates.Contains(first.Certificate));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_of_the_same_intermediate_authority_need_not_send_its_certificate()
    {
        using var issuer = Root.CreateIntermediate("issuer");
        var other = Start(Remoting.DotNetty, "", new DotNettySslSetup(issuer.Issue("other"), suppressValidation: true));

        await Reach(other, Start("Akka's settings", issuer));
    }

    [Theory]
    [InlineData("folder")]
    [InlineData("Akka's settings")]
    public async Task A_node_of_another_authority_is_refused(string way)
    {
        using CertificateAuthority issuer = Root.CreateIntermediate("issuer"), foreign = new("issuer");
        var node = (ExtendedActorSystem)Start(way, issuer);
        var log = new AkkaTestKit(node).CreateTestProbe();
        node.EventStream.Subscribe(log, typeof(Warning));
        var other = Start(Remoting.DotNetty, "", new DotNettySslSetup(foreign.Issue("other"), suppressValidation: true));

        other.ActorSelection($"{node.Provider.DefaultAddress}/user").Tell(new Identify(0));

        await log.FishForMessageAsync(
            line => $"{line}".Contains("Rejected incoming connection", StringComparison.Ordinal), TimeLimit);
    }

    private ActorSystem Start(string way, CertificateAuthority issuer)
    {
        var folder = Folder(Root.Certificate, issuer.Issue("node", ["127.0.0.1"]), issuer.Certificate);
        var blocked = new Firewall { IsClosed = true }.Setup;
        var options = TlsOptions.FromFolder(folder) with
        {
            Validator = way == "validator" ? (_, _, _, errors) => errors == SslPolicyErrors.None : null,
        };
        var settings = $"""
            akka.remote.dot-netty.tcp.ssl.certificate.path = "{folder}"
            actor-udp.tls.trusted-ca = "{folder}/ca.crt"
            """;
        return way == "Akka's settings"
            ? Start(Remoting.Udp, settings, blocked)
            : Start(Remoting.Udp, "", [blocked, .. Hosted(options)]);
    }
}
