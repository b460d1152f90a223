using System.Net;
using System.Net.Sockets;
using ActorUdp.Specs.Transport.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Peers with the address 0.0.0.0, which is that of Akka nodes without a hostname.</summary>
public sealed class UnnamedPeerSpec
{
    [Theory]
    [InlineData("")]
    [InlineData("send-socket = shared")]
    public async Task The_application_means_a_peer_on_this_machine(string settings)
    {
        await using var node = Node.Start("node", settings);
        await using var peer = Node.Start("peer", "hostname = \"0.0.0.0\"");
        var inbox = peer.Named("inbox");

        node.Udp.Open(new PeerAddress("0.0.0.0", peer.Address.Port), ChannelKind.Ordinary, "inbox").TrySend("hello");

        Assert.Equal("hello", await inbox.NextText());
    }

    [LinuxSocketFact]
    public async Task A_reply_goes_to_the_machine_that_asked()
    {
        await using var node = Node.Start("node", $"path = udp, {Node.ShortShutdown}");
        node.Udp.RegisterEcho();
        using var listener = new ManualListener("127.0.0.2");
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        other.Bind(new IPEndPoint(IPAddress.Loopback, listener.Port));
        using var dialer = new HostilePeer(node.EndPoint, $"0.0.0.0:{listener.Port}", local: "127.0.0.2");
        Assert.True(dialer.Connect());

        dialer.Send("echo", [], "x");
        dialer.Run(() => dialer.Connection.IsDrained);

        listener.Run(() => listener.Messages == 1);
        Assert.Equal(0, other.Available);
    }

    [LinuxSocketFact]
    public async Task A_message_means_the_machine_of_its_sender()
    {
        await using var node = Node.Start("node", $"path = udp, {Node.ShortShutdown}");
        NamedPeers.Register(node);
        using var listener = new ManualListener("127.0.0.2");
        using var dialer = new HostilePeer(node.EndPoint, local: "127.0.0.2");
        Assert.True(dialer.Connect());

        NamedPeers.Send(dialer, $"0.0.0.0:{listener.Port}");
        dialer.Run(() => dialer.Connection.IsDrained);

        listener.Run(() => listener.Messages == 1);
    }
}
