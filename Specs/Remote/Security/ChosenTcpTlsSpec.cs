using ActorUdp.Remote;
using ActorUdp.Remote.Tcp;
using ActorUdp.Specs.Remote.Paths;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>Keys and peers don't depend on the path that a transfer has chosen, and a try of TCP ends no node.</summary>
[Trait("Category", "Slow")]
public sealed class ChosenTcpTlsSpec : SecretsSpec
{
    private readonly Firewall _limited = new() { Limit = ChosenTcpSpec.UdpLimit };

    [Fact]
    public async Task A_secret_is_replaced_during_a_transfer_and_each_node_has_one_peer()
    {
        var a = Start("a", Remoting.Udp, Write("a", Old, New) + ChosenTcpSpec.Ethernet, firewall: _limited);
        var b = Start("b", "", Old, New);
        var transfer = new Transfer(a.System, b.System);
        await ChosenTcpSpec.IsCarriedByTcp(a.System, transfer);

        Change(a, New, Old);
        Change(b, New, Old);

        foreach (var node in (RemoteNode[])[a, b])
        {
            await HasIssuers(node, TlsOf(node).Keys!.Issuer.Name);
            Assert.Single(NodeWiring.Of(node.System)!.Local.Core.Security.Issuers());
        }
        await ChosenTcpSpec.IsCarriedByTcp(a.System, transfer);
        await transfer.Stop();
    }

    [Fact]
    public async Task With_the_TLS_of_Akka_a_try_is_not_dialed_by_DotNetty()
    {
        using var tls = new TlsPathSpec.TlsSettings();
        var settings = ChosenTcpSpec.Ethernet + tls.Text;
        RemoteNode a = Start("a", Remoting.Udp, settings, firewall: _limited), b = Start("b", Remoting.Udp, settings);
        var transfer = new Transfer(a.System, b.System);

        await ChosenTcpSpec.IsCarriedByTcp(a.System, transfer);
        await transfer.Stop();

        // DotNetty would end the node if the handshake failed.
        Assert.IsType<TcpAssociation>(Assert.Single(TlsOf(a).Streams.Keys));
    }
}
