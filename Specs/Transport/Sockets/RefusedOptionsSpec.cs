using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>Systems that refuse socket options, as qemu, gVisor and macOS do with some of them.</summary>
public sealed class RefusedOptionsSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("on", "127.0.0.1")]
    [InlineData("on", "0.0.0.0")]
    [InlineData("off", "127.0.0.1")]
    public async Task Nodes_use_UDP_without_any_option(string batches, string hostname)
    {
        var network = NetworkWith(new Refusing(SocketError.ProtocolOption));
        var settings = $"path = udp, batch-io = {batches}, hostname = \"{hostname}\", public-hostname = \"127.0.0.1\"";
        await using Node a = Node.Start("a", network, settings), b = Node.Start("b", network, settings);
        var inbox = b.Named("inbox");
        var text = new string('x', 100_000);

        a.Open(b, "inbox").TrySend(text);

        Assert.Equal(text, await inbox.NextText());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("on")]
    [InlineData("off")]
    public async Task Nodes_use_UDP_without_each_single_option(string batches)
    {
        var settings = $"path = udp, batch-io = {batches}, hostname = \"0.0.0.0\", public-hostname = \"127.0.0.1\"";
        for (var (number, hasRefused) = (0, true); hasRefused; number++)
        {
            // A port can be drawn twice. A node that has seen its last owner shut down would refuse messages to it for a while.
            await using var b = Node.Start("b", new FaultyNetwork(), "path = udp");
            var inbox = b.Named("inbox");
            var options = new RefusingOne(number);
            await using var a = Node.Start("a", NetworkWith(options), settings);
            var own = a.Named("inbox");

            Assert.Equal(SendResult.Accepted, a.Open(b, "inbox").TrySend(new string('x', 100_000)));
            Assert.Equal(SendResult.Accepted, b.Open(a, "inbox").TrySend("back"));

            Assert.Equal(100_000, (await inbox.NextText()).Length);
            Assert.Equal("back", await own.NextText());
            hasRefused = options.Calls > number;
        }
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task A_socket_that_may_fragment_sends_no_large_datagram(string batches)
    {
        var options = new Ignoring();
        List<string> reported = [];
        var settings = $"path = udp, batch-io = {batches}, hostname = \"0.0.0.0\", public-hostname = \"127.0.0.1\"";
        await using var node = Node.Start("a", NetworkWith(options), $"{settings}, datagram-size = 1300");
        await node.Udp.Bound;
        using var peer = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var to = peer.Client.LocalEndPoint!.Serialize();
        IDatagramSocket socket = node.Udp.Core.Listener;

        Assert.Equal(SocketError.MessageSize, socket.SendTo(new byte[1_301], to));
        Assert.Equal(SocketError.MessageSize, socket.SendBatch(new byte[3_000].AsSpan(), 1_301, to, out _));
        Assert.Equal(SocketError.Success, socket.SendBatch(new byte[3_000].AsSpan(), 1_300, to, out _));

        Assert.Equal(1_300, (await peer.ReceiveAsync().WaitAsync(_timeLimit)).Buffer.Length);
        options.Failed.Subscribe(failed => reported.Add(failed.Effect));
        Assert.Single(reported.ToArray(), effect => effect.Contains("IP fragments", StringComparison.Ordinal));
    }

    [Fact]
    public void A_process_that_cannot_reset_connections_knows_it()
    {
        Assert.True(IdleConnections.Instance.CanReset());
        Assert.False(new IdleConnections(new Ignoring()).CanReset());
    }

    [Theory]
    [InlineData(SocketError.AddressAlreadyInUse, "Stop the process")]
    [InlineData(SocketError.AccessDenied, " port")]
    [InlineData(SocketError.AddressNotAvailable, "doesn't belong to this machine")]
    public void The_advice_for_a_port_depends_on_the_error(SocketError error, string advice)
    {
        var given = new BindException("", new SocketException((int)error)).Advice;

        Assert.Contains(advice, given, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(error == SocketError.AddressAlreadyInUse, given.StartsWith("Stop", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_buffer_above_the_limit_of_the_system_is_made_smaller_and_reported()
    {
        const int Limit = 150_000;
        Collector<SocketBufferClamped> clamped = null!;

        await using var node = Node.Start(
            "a",
            NetworkWith(new Refusing(SocketError.NoBufferSpaceAvailable, above: Limit)),
            "socket-receive-buffer = 4 MiB, socket-send-buffer = 1 MiB",
            prepare: system => clamped = Collector<SocketBufferClamped>.Events(system));

        await node.Udp.Bound;
        Assert.Equal(new SocketBufferClamped("receive", 4 << 20, 128 << 10), await clamped.Next());
        Assert.Equal(new SocketBufferClamped("send", 1 << 20, 128 << 10), await clamped.Next());
    }

    [Fact]
    public async Task Datagrams_travel_over_TCP_without_any_option()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var other = new TcpClient();
        await other.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        var options = new Refusing(SocketError.ProtocolOption);
        using var path = new TcpDatagramSocket(
            await Accepting.NextAsync(listener.Server), new ReceivePool(), TimeProvider.System, _timeLimit, _timeLimit, options);

        Assert.Equal(SocketError.Success, path.SendTo([7], path.Remote));

        var received = new byte[TcpDatagramSocket.LengthSize + 1];
        await other.GetStream().ReadExactlyAsync(received).AsTask().WaitAsync(_timeLimit);
        Assert.Equal([1, 0, 7], received);
    }

    [Fact]
    public async Task An_idle_connection_opens_without_any_option()
    {
        var connections = new IdleConnections(new Refusing(SocketError.ProtocolOption));
        var first = new TaskCompletionSource<IdleState>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var listener = connections.Listen(new(IPAddress.Loopback, 0), ticket: 1, uid: 7, out var port);

        using var connection = connections.Open(new(IPAddress.Loopback, port), 1, 7, state => first.TrySetResult(state));

        Assert.Equal(IdleState.Opened, await first.Task.WaitAsync(_timeLimit));
    }

    private static FaultyNetwork NetworkWith(SocketOptions options) =>
        new() { Buffers = buffers => buffers with { Options = options } };

    private sealed class Ignoring : SocketOptions
    {
        protected override void Set(int value, Action call)
        {
        }
    }

    private sealed class RefusingOne(int number) : SocketOptions
    {
        private int _calls;

        public int Calls => _calls;

        protected override void Set(int value, Action call)
        {
            if (Interlocked.Increment(ref _calls) == number + 1)
                throw new SocketException((int)SocketError.ProtocolOption);
            call();
        }
    }

    private sealed class Refusing(SocketError error, int above = -1) : SocketOptions
    {
        protected override void Set(int value, Action call)
        {
            if (value > above)
                throw new SocketException((int)error);
            call();
        }
    }
}
