using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>A client of a gateway only reaches the recipients that the application has registered.</summary>
public sealed class GatewayClientSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_reaches_neither_actors_nor_recipients_of_the_remoting(bool isRecord)
    {
        var node = Start("a", Remoting.Udp);
        var actor = node.Subscribe(typeof(MessageDropped));
        using var relay = StartRelay(node);
        using var client = new HostilePeer((IPEndPoint)relay.Client.LocalEndPoint!);
        Assert.True(client.Connect());

        if (isRecord)
            client.SendRecord(Records.Message(actor.Ref.Path.ToSerializationFormatWithAddress(node.Address), null, [1]));
        else
            client.Send("/system/actor-udp-liveness", [1]);
        client.Run(() => client.Connection.IsDrained);

        Assert.Equal(MessageDropReason.UnknownRecipient, (await actor.ExpectMsgAsync<MessageDropped>(_timeout)).Reason);
    }

    [Fact]
    public async Task It_reaches_a_registered_recipient_but_not_in_the_name_of_a_node()
    {
        var node = Start("a", Remoting.Udp);
        var orders = node.Probe();
        UdpTransport.Get(node.System).Register("orders", orders.Ref);
        using var relay = StartRelay(node);
        using var client = new HostilePeer((IPEndPoint)relay.Client.LocalEndPoint!, advertised: $"127.0.0.1:{node.Address.Port}");
        Assert.True(client.Connect());

        client.Send("orders", [1]);
        client.Run(() => client.Connection.IsDrained);

        Assert.True((await orders.ExpectMsgAsync<PeerMessage>(_timeout)).Peer.IsUnadvertised);
    }

    /// <summary>Passes datagrams through a WebSocket, which the node accepts as its gateway does.</summary>
    private static UdpClient StartRelay(RemoteNode node)
    {
        var core = UdpTransport.Get(node.System).Core;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(listener.LocalEndpoint);
        var (near, far) = (Open(socket, isServer: false), Open(listener.AcceptSocket(), isServer: true));
        var path = new TcpDatagramSocket(
            far, socket.LocalEndPoint!.Serialize(), core.Buffers.Pool, TimeProvider.System, _timeout, _timeout);
        Assert.True(core.Streams.TryReserve(0));
        _ = core.Streams.ReceiveAsync(path, 0);

        // Both loops end with the exception of a closed socket.
        var relay = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        IPEndPoint? client = null;
        _ = Task.Run(async () =>
        {
            using var owned = socket;
            while (true)
            {
                var received = await relay.ReceiveAsync();
                client = received.RemoteEndPoint;
                byte[] frame = [0, 0, .. received.Buffer];
                BinaryPrimitives.WriteUInt16LittleEndian(frame, (ushort)received.Buffer.Length);
                await near.WriteAsync(frame);
            }
        });
        _ = Task.Run(async () =>
        {
            var length = new byte[TcpDatagramSocket.LengthSize];
            while (true)
            {
                await near.ReadExactlyAsync(length);
                var datagram = new byte[BinaryPrimitives.ReadUInt16LittleEndian(length)];
                await near.ReadExactlyAsync(datagram);
                await relay.SendAsync(datagram, client);
            }
        });
        return relay;
    }

    private static WebSocketStream Open(Socket socket, bool isServer) => WebSocketStream.Create(
        WebSocket.CreateFromStream(new NetworkStream(socket, ownsSocket: true), new() { IsServer = isServer }),
        WebSocketMessageType.Binary, TimeSpan.Zero);
}
