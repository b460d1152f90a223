using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.TestKit;

/// <summary>The relay between plain sockets.</summary>
public sealed class UdpRelaySpec : IDisposable
{
    private readonly Socket _node = NewSocket();
    private readonly Socket _one = NewSocket();
    private readonly Socket _other = NewSocket();
    private readonly UdpRelay _relay;

    public UdpRelaySpec() => _relay = new UdpRelay((IPEndPoint)_node.LocalEndPoint!);

    public void Dispose()
    {
        _relay.Dispose();
        _node.Dispose();
        _one.Dispose();
        _other.Dispose();
    }

    [Fact]
    public void Each_peer_gets_its_own_answers()
    {
        Send(_one, 1);
        (var first, var pathToOne) = Receive(_node);
        Send(_other, 2);
        (var second, var pathToOther) = Receive(_node);
        Assert.Equal((1, 2), (first, second));

        _node.SendTo([3], pathToOther);
        _node.SendTo([4], pathToOne);

        Assert.Equal(4, Receive(_one).Content);
        Assert.Equal(3, Receive(_other).Content);
        Assert.Equal((2, 2), (_relay.TrafficToNode.Delivered, _relay.TrafficFromNode.Delivered));
    }

    [Fact]
    public void It_drops_the_selected_datagrams()
    {
        _relay.ToNode.Blackhole();
        Send(_one, 1);
        Assert.True(SpinWait.SpinUntil(() => _relay.TrafficToNode.CutOff == 1, TimeSpan.FromSeconds(20)));
        _relay.ToNode.Heal();
        var port = ((IPEndPoint)_one.LocalEndPoint!).Port;
        _relay.IsCutOff = peer => peer.Port == port;
        Send(_one, 2);
        Send(_other, 3);

        Assert.Equal(3, Receive(_node).Content);
    }

    [Fact]
    public void The_address_of_the_node_can_change()
    {
        using var successor = NewSocket();
        Send(_one, 1);
        var before = Receive(_node).From;

        _relay.Node = (IPEndPoint)successor.LocalEndPoint!;
        Send(_one, 2);

        Assert.Equal((2, before), Receive(successor));
    }

    private static Socket NewSocket()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = 20_000 };
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    private static (byte Content, EndPoint From) Receive(Socket socket)
    {
        var datagram = new byte[100];
        EndPoint from = new IPEndPoint(IPAddress.Any, 0);
        Assert.Equal(1, socket.ReceiveFrom(datagram, ref from));
        return (datagram[0], from);
    }

    private void Send(Socket socket, byte content) =>
        socket.SendTo([content], new IPEndPoint(IPAddress.Loopback, _relay.Address.Port));
}
