using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>
/// A dial gets its socket on the thread pool, which may take long. That must not look as if the peer were silent.
/// </summary>
public sealed class BusyDialerSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task No_dial_begins_on_the_socket_that_it_replaces()
    {
        var hellos = Channel.CreateUnbounded<Hello>();
        var network = new FaultyNetwork { Socket = socket => new UnheardSocket(socket, hellos.Writer) };
        var settings = $"path = udp, handshake-timeout = 100 ms, handshake-retry-interval = 20 ms, {Node.ShortShutdown}";
        await using Node a = Node.Start("a", network, settings), b = Node.Start("b");
        HashSet<Hello> sent = [];

        a.Open(b, "orders").TrySend("hello"u8);
        while (sent.DistinctBy(hello => hello.Dial).Count() < 3)
            sent.Add(await hellos.Reader.ReadAsync().AsTask().WaitAsync(_timeout));

        Assert.Distinct(sent.Select(hello => hello.Socket));
    }

    [Fact]
    public async Task TCP_is_not_tried_before_the_first_Hello_can_leave()
    {
        using var peer = new TcpListener(IPAddress.Loopback, 0);
        peer.Start();
        var time = new SkippingTime();
        var hasTriedTcp = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isDialing = false;
        var network = new FaultyNetwork { Time = time, Socket = socket => isDialing ? OpenSlowly(socket) : socket };
        await using var node = Node.Start("a", network, $"threads = 1, {Node.ShortShutdown}");
        isDialing = true;

        using (new Blocker(node.Udp.Core.Threads.All[0]))
        {
            var address = new PeerAddress("127.0.0.1", ((IPEndPoint)peer.LocalEndpoint).Port);
            node.Udp.Open(address, ChannelKind.Ordinary, "orders").TrySend("hello"u8);
            time.Skip(TimeSpan.FromSeconds(2));
        }

        Assert.False(await hasTriedTcp.Task.WaitAsync(_timeout));

        // Without an answer over UDP, TCP still follows.
        using var connection = await peer.AcceptSocketAsync().WaitAsync(_timeout);

        IDatagramSocket OpenSlowly(IDatagramSocket socket)
        {
            if (!hasTriedTcp.Task.IsCompleted)
                hasTriedTcp.SetResult(peer.Server.Poll(TimeSpan.FromMilliseconds(300), SelectMode.SelectRead));
            return new UnheardSocket(socket, hellos: null);
        }
    }

    private sealed record Hello(IDatagramSocket Socket, ulong Dial);

    /// <summary>Loses all that it sends.</summary>
    private sealed class UnheardSocket(IDatagramSocket inner, ChannelWriter<Hello>? hellos) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            if (PacketHeader.Read(batch, out var header) == Verdict.Ok && header.Type == PacketType.Hello)
                hellos?.TryWrite(new(this, header.ConnectionId));
            sent = batch.Length;
            return SocketError.Success;
        }
    }
}
