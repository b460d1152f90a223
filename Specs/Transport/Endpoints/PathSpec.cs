using System.Net;
using System.Net.Sockets;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Datagrams travel over TCP while UDP doesn't work. No message is lost, repeated or reordered.</summary>
public sealed class PathSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Messages_change_to_TCP_and_back_while_they_flow(bool closesA, bool closesB)
    {
        Firewall firewallA = new(), firewallB = new();
        Action? onNewSocket = null;
        var network = new FaultyNetwork
        {
            Socket = socket =>
            {
                onNewSocket?.Invoke();
                return firewallA.Network.Socket(socket);
            },
        };
        await using Node a = Node.Start("a", network), b = Node.Start("b", firewallB.Network);
        await using var flow = new Flow(a, b);
        await flow.Continues();
        Assert.False(UsesTcp(a, b));

        (firewallA.IsClosed, firewallB.IsClosed) = (closesA, closesB);
        flow.Hurry();
        await HavePath(a, b, tcp: true);
        await flow.Continues();

        // Each probe of UDP has a new socket. Many messages are under way over TCP when its answer changes the path.
        onNewSocket = flow.Hurry;
        firewallA.IsClosed = firewallB.IsClosed = false;
        await HavePath(a, b, tcp: false);
        await flow.Continues();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_firewall_may_let_only_the_port_of_the_node_pass()
    {
        var firewall = new Firewall();
        var inner = firewall.Network;
        var hasPort = false;
        var network = new FaultyNetwork
        {
            Socket = socket =>
            {
                (var isOther, hasPort) = (hasPort, true);
                return isOther ? new Firewall { IsClosed = true }.Network.Socket(socket) : inner.Socket(socket);
            },
        };
        await using Node a = Node.Start("a", network, "send-socket = shared"), b = Node.Start("b");
        await using var flow = new Flow(a, b);
        await flow.Continues();

        firewall.IsClosed = true;
        flow.Hurry();
        await HavePath(a, b, tcp: true);
        await flow.Continues();
        firewall.IsClosed = false;

        await HavePath(a, b, tcp: false);
        await flow.Continues();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("", true, false)]
    [InlineData("", false, true)]
    [InlineData("advertise = off", true, false)]
    [InlineData("advertise = off", false, true)]
    public async Task The_first_message_and_its_reply_take_TCP_if_UDP_is_blocked(string settings, bool closesA, bool closesB)
    {
        Firewall firewallA = new() { IsClosed = closesA }, firewallB = new() { IsClosed = closesB };
        await using Node a = Node.Start("a", firewallA.Network, settings), b = Node.Start("b", firewallB.Network);
        b.Udp.RegisterEcho();

        Assert.Equal("question", await a.Udp.Ask(b.Address, "echo", "question"));

        Assert.True(UsesTcp(a, b));
        Assert.All(b.Udp.Peers(), peer => Assert.True(peer.UsesTcp));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task TLS_works_over_TCP()
    {
        using var authority = new CertificateAuthority("authority");
        using var folder = new NodeFolder(authority);
        await using Node a = Node.Start("a", new Firewall { IsClosed = true }.Network, folder.Settings),
            b = Node.Start("b", folder.Settings);
        b.Udp.RegisterEcho();

        Assert.Equal("question", await a.Udp.Ask(b.Address, "echo", "question"));

        Assert.True(UsesTcp(a, b));
        Assert.All(b.Udp.Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted));
    }

    [Fact]
    public async Task Nodes_work_without_UDP()
    {
        await using Node a = Node.Start("a", "path = tcp"), b = Node.Start("b", "path = tcp"), c = Node.Start("c");
        b.Udp.RegisterEcho();

        Assert.Equal("from a", await a.Udp.Ask(b.Address, "echo", "from a"));
        Assert.Equal("from c", await c.Udp.Ask(b.Address, "echo", "from c"));

        Assert.True(UsesTcp(a, b));
        Assert.True(UsesTcp(c, b));
        using var udp = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        udp.Bind(b.EndPoint);
    }

    [Fact]
    public async Task Nobody_listens_on_either_port()
    {
        await using var a = Node.Start("a");

        // A free TCP port may be the UDP port of another spec's node. A connected socket keeps its port, but refuses others.
        using var udp = Ports.OccupyUdp(out var port);
        udp.Connect(udp.LocalEndPoint!);
        var closed = new PeerAddress("127.0.0.1", port);

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(closed));

        Assert.Equal(UnavailableReason.Refused, why.Reason);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Only_another_program_listens()
    {
        using var other = Listen(IPAddress.Loopback, port: 0);

        // The refusal only counts after the attempt over TCP, which can outlast the usual timeout on a busy machine.
        await using var a = Node.Start("a", "handshake-timeout = 25 s");

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(
            () => a.Udp.ConnectAsync(PeerAddress.Parse($"{other.LocalEndPoint}")));

        Assert.Equal(UnavailableReason.Refused, why.Reason);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_dialer_cannot_direct_TCP_connections_to_other_hosts()
    {
        var address = IPAddress.Loopback;
        var network = new FaultyNetwork { Names = _ => Task.FromResult<IPAddress[]>([address]) };
        await using var a = Node.Start(
            "a", network, "heartbeat-interval = 100 ms, unreachable-timeout = 3 s, give-up-timeout = 4 s");
        await using var dialer = Node.Start("dialer", "public-hostname = dialer.test");
        using var service = Listen(IPAddress.Parse("127.0.0.3"), dialer.Address.Port);
        a.Udp.RegisterEcho();
        await dialer.Udp.Ask(a.Address, "echo", "question");
        Assert.Equal(OutboundState.Established, a.Udp.Peers().Single().State);

        // It doesn't say goodbye, and its name now has the address of the service.
        address = IPAddress.Parse("127.0.0.3");
        dialer.Udp.Core.Dispose();

        await Eventually.Holds(() => a.Udp.Peers().Count == 0, () => "The dialer is still a peer.");
        Assert.False(service.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public async Task A_peer_that_starts_again_is_reached_over_UDP()
    {
        await using Node a = Node.Start("a"), b = Node.StartReplaceable("b", isUnix: false);
        await a.Udp.ConnectAsync(b.Address);
        await b.System.Terminate();
        await Has(OutboundState.BackingOff);

        await using var again = Node.Start("b", at: b.Address);
        await Has(OutboundState.Established);

        Assert.False(UsesTcp(a, b));

        Task Has(OutboundState state) => Eventually.Holds(
            () => a.Udp.Peers().Single().State == state, () => $"The connection is {a.Udp.Peers().Single().State}.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Another_program_on_the_TCP_port_does_no_harm()
    {
        var firewall = new Firewall();
        using var other = Listen(IPAddress.Loopback, port: 0);
        await using Node a = Node.Start("a", firewall.Network),
            b = Node.Start("b", at: PeerAddress.Parse($"{other.LocalEndPoint}"));
        await using var flow = new Flow(a, b);
        await flow.Continues();

        firewall.IsClosed = true;
        using var attempt = await other.AcceptAsync().WaitAsync(_timeLimit);
        await attempt.SendAsync("SSH-2.0-Other\r\n"u8.ToArray());
        firewall.IsClosed = false;

        await flow.Continues();
        Assert.False(UsesTcp(a, b));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_TCP_port_that_was_taken_is_opened_when_it_is_free()
    {
        using var other = Listen(IPAddress.Loopback, port: 0);
        await using Node a = Node.Start("a", "path = tcp"), b = Node.Start("b", at: PeerAddress.Parse($"{other.LocalEndPoint}"));
        b.Udp.RegisterEcho();

        other.Close();

        await Eventually.Holds(() => !b.Udp.Core.Ports.IsTaken, () => "The port isn't opened.");
        Assert.Equal("question", await a.Udp.Ask(b.Address, "echo", "question"));
    }

    [Fact]
    public void Only_TCP_needs_a_free_TCP_port()
    {
        using var other = Listen(IPAddress.Loopback, port: 0);
        var port = ((IPEndPoint)other.LocalEndPoint!).Port;
        using var system = ActorSystem.Create(
            "taken", $"akka.stdout-loglevel = OFF, akka.loggers = [], actor-udp {{ port = {port}, path = tcp }}");

        var why = Assert.Throws<BindException>(() => UdpTransport.Get(system).LocalAddress);

        Assert.Contains($"tcp://127.0.0.1:{port}: another process has that port", why.Message, StringComparison.Ordinal);
    }

    private static Socket Listen(IPAddress address, int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(address, port));
        socket.Listen();
        return socket;
    }

    private static bool UsesTcp(Node from, Node to) => from.Udp.Peers().Single(peer => peer.Peer == to.Address).UsesTcp;

    private static Task HavePath(Node a, Node b, bool tcp) =>
        Eventually.Holds(() => UsesTcp(a, b) == tcp, () => $"The path is still {(tcp ? "UDP" : "TCP")}.");

    /// <summary>Numbered messages that a node sends in bursts. Disposing checks that all have arrived in order.</summary>
    private sealed class Flow : IAsyncDisposable
    {
        private const int SmallBurst = 50;

        // More than the send queue holds.
        private const int LargeBurst = 40_000;

        private readonly CancellationTokenSource _end = new();
        private readonly Task<int> _sending;
        private int _received;
        private volatile string? _problem;
        private volatile TaskCompletionSource _hurry = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Flow(Node from, Node to)
        {
            to.Udp.Register("flow", (in ReceivedPayload message) =>
            {
                var number = BitConverter.ToInt32(message.Payload);
                _problem ??= number == _received ? null : $"{number} arrived instead of {_received}";
                Volatile.Write(ref _received, _received + 1);
            });
            var channel = from.Open(to, "flow");
            _sending = Task.Run(() => Send(channel));
        }

        /// <summary>Ends the pause between two bursts, and makes the next one large.</summary>
        public void Hurry() => _hurry.TrySetResult();

        /// <summary>Waits until some more messages have arrived.</summary>
        public Task Continues()
        {
            var before = Volatile.Read(ref _received);
            return Eventually.Holds(
                () => Volatile.Read(ref _received) >= before + 1_000,
                () => $"{Volatile.Read(ref _received) - before} messages arrived.");
        }

        public async ValueTask DisposeAsync()
        {
            await _end.CancelAsync();
            var sent = await _sending.WaitAsync(_timeLimit);
            await Eventually.Holds(() => Volatile.Read(ref _received) >= sent, () => $"{_received} of {sent} messages arrived.");
            Assert.Null(_problem);
            _end.Dispose();
        }

        private async Task<int> Send(PeerChannel channel)
        {
            var message = new byte[500];
            var sent = 0;
            while (!_end.IsCancellationRequested)
            {
                var hurry = _hurry.Task;
                var hurries = await Task.WhenAny(hurry, Task.Delay(10)) == hurry;
                for (var end = sent + (hurries ? LargeBurst : SmallBurst); sent < end; sent++)
                {
                    BitConverter.TryWriteBytes(message, sent);
                    if (await channel.SendAsync(message) is not SendResult.Accepted and var result)
                        Assert.Fail($"Message {sent}: {result}.");
                }
                if (hurries)
                    _hurry = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
            return sent;
        }
    }
}
