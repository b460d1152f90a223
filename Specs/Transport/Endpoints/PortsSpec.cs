using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Other hosts open TCP connections and misuse them.</summary>
public sealed class PortsSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(20);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("")]
    [InlineData("x")]
    [InlineData("\u00ff\u00f0AU")]
    public async Task A_connection_without_a_complete_datagram_is_closed(string bytes)
    {
        await using var node = Node.Start("node", "handshake-timeout = 500 ms");
        using var silent = await Connect(node);

        await silent.SendAsync(System.Text.Encoding.Latin1.GetBytes(bytes));

        Assert.True(await HasEnded(silent));
    }

    [Fact]
    public async Task A_host_can_open_a_limited_number_of_connections()
    {
        await using var node = Node.Start("node", "maximum-inbound-connections-per-host = 2");
        using Socket first = await Connect(node), second = await Connect(node), third = await Connect(node);
        Assert.True(await HasEnded(third));

        first.Dispose();
        await Eventually.Holds(
            () =>
            {
                using var next = Connect(node).GetAwaiter().GetResult();
                return !next.Poll(TimeSpan.FromMilliseconds(100), SelectMode.SelectRead);
            },
            () => "A connection that has ended still counts.");
    }

    [Fact]
    public async Task Connections_are_closed_with_the_node()
    {
        var node = Node.Start("node");
        using var open = await Connect(node);

        await node.DisposeAsync();

        Assert.True(await HasEnded(open));
    }

    [Fact]
    public async Task One_host_cannot_fill_the_queue_of_the_listener()
    {
        await using Node node = Node.Start("node"), other = Node.Start("other", "hostname = \"127.0.0.2\", send-socket = shared");
        node.Udp.RegisterEcho();
        using var socket = await Connect(node);
        var core = other.Udp.Core;
        var dial = core.ConnectionFactory.Create(node.Address);
        dial.Open(core.Services.Clock.Now);
        var hello = Poll();
        dial.OnDatagram(new(await Exchange(hello), core.Services.Clock.Now, isFromPeer: true));
        var proven = Poll();
        var listener = (ActorRefWithCell)node.Udp.Core.ListenerLink.Actor!;
        listener.Suspend();

        for (var i = 0; i < 1_000; i++)
        {
            await socket.SendAsync(Framed(proven));
            await Exchange(hello);
        }
        Assert.InRange(listener.Underlying.NumberOfMessages, 1, 256);
        var answer = other.Udp.Ask(node.Address, "echo", "question");
        listener.Resume(null);
        Assert.Equal("question", await answer);

        byte[] Poll()
        {
            var datagram = new byte[core.Services.Protocol.LargestDatagram];
            return datagram[..dial.PollTransmit(datagram, core.Services.Clock.Now)];
        }

        async Task<byte[]> Exchange(byte[] datagram)
        {
            await socket.SendAsync(Framed(datagram));
            var reply = new byte[Datagram.HelloMinimumSize];
            var length = await socket.ReceiveAsync(reply).WaitAsync(_timeLimit);
            return reply[TcpDatagramSocket.LengthSize..length];
        }

        static byte[] Framed(byte[] datagram) => [.. BitConverter.GetBytes((ushort)datagram.Length), .. datagram];
    }

    private static async Task<Socket> Connect(Node node)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(node.EndPoint);
        return socket;
    }

    private static async Task<bool> HasEnded(Socket socket)
    {
        try
        {
            return await socket.ReceiveAsync(new byte[1]).WaitAsync(_timeLimit) == 0;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.ConnectionReset;
        }
    }
}
