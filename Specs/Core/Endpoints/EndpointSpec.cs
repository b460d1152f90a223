using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Specs.Core.Endpoints;

public class EndpointSpec
{
    private static readonly LocalIdentity _identity = new(22, "c", "listener", "");
    private readonly MonotonicNanos _now = new(MonotonicNanos.PerSecond);
    private readonly byte[] _buffer = new byte[Datagram.MaximumSize];
    private readonly ConnectionTable<Link, Link> _connections;
    private readonly Endpoint<Link, Link> _endpoint;
    private readonly HashSet<ulong> _refused = [];
    private BatchLimits _limits;
    private ulong _lastId = 1_000;

    public EndpointSpec()
    {
        _connections = new(NewId, maximumInbound: 5, maximumInboundPerHost: 3);
        var handshake = new ListenerHandshake(
            ProtocolSettings.Default, _identity, new byte[Cookie.KeySize], new byte[Cookie.KeySize])
        {
            Tls = TlsPolicy.Allowed,
        };
        _endpoint = new(
            ProtocolSettings.Default, _identity, handshake, _connections, NewId, _ => new FakeExchange(isDialer: false))
        {
            Refuses = dialer => _refused.Contains(dialer.Uid),
            FindOtherAddress = dialed => dialed == "b:1" ? null : "b:1",
        };
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_dialer_is_accepted_and_its_datagrams_belong_to_its_connection(bool usesTls)
    {
        var dialer = NewDialer(usesTls);
        Exchange(dialer);
        Assert.Equal(OutboundState.Established, dialer.State);
        var link = Assert.Single(_connections.Inbound);
        Assert.Same(link, _connections.Find(new PacketHeader(PacketType.Data, dialer.RemoteConnectionId, 1)));
        Assert.Null(_connections.Find(new PacketHeader(PacketType.Hello, dialer.RemoteConnectionId, 1)));
    }

    [Fact]
    public void A_repeated_Hello_gets_another_Welcome_and_no_other_connection()
    {
        var dialer = NewDialer();
        var proving = Prove(dialer);
        for (var i = 0; i < 3; i++)
            Receive(proving);
        Poll();
        Receive(proving);
        Poll();
        Assert.Equal(3, Assert.Single(_connections.Inbound).Welcomes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_refused_incarnation_is_rejected(bool usesTls)
    {
        _refused.Add(11);
        Assert.Equal(
            (RejectReason.Refused, "this incarnation of the node has been downed or quarantined; it must be restarted"),
            Rejection(NewDialer(usesTls)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_is_shutting_down_rejects_dialers(bool usesTls)
    {
        _connections.IsShuttingDown = true;
        Assert.Equal((RejectReason.ShuttingDown, "this node is shutting down"), Rejection(NewDialer(usesTls)));
    }

    [Fact]
    public void A_dialer_that_reached_another_node_is_rejected()
    {
        var (reason, text) = Rejection(NewDialer(usesTls: true, address: "a:1"));
        Assert.Equal(RejectReason.WrongAddress, reason);
        Assert.StartsWith("the dial to a:1 reached a node with the address b:1", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_dialer_with_TLS_is_not_confused_with_one_that_copied_its_IDs()
    {
        var copy = NewDialer();
        Exchange(copy);
        var dialer = NewDialer(usesTls: true, id: copy.LocalConnectionId);
        Assert.Equal((RejectReason.TlsMismatch, "a connection with the same ID exists already"), Rejection(dialer));
    }

    [Fact]
    public void A_host_with_too_many_connections_in_use_is_rejected()
    {
        for (var i = 0; i < 3; i++)
        {
            var dialer = NewDialer();
            Exchange(dialer);
            dialer.Send(new OutboundMessage { Lane = LaneIds.FirstOrdinary, Body = new byte[1] }, out _);
            var length = dialer.PollTransmit(_buffer, _now);
            _connections.Find(dialer.RemoteConnectionId)!.Connection.OnDatagram(new(_buffer.AsSpan(0, length), _now, "path"));
        }
        Assert.Equal(
            (RejectReason.TooManyConnections,
                "this node has reached its limit actor-udp.maximum-inbound-connections-per-host = 3"),
            Rejection(NewDialer()));
    }

    [Fact]
    public void Unused_connections_make_room_for_others()
    {
        for (var i = 0; i < 10; i++)
            Exchange(NewDialer());
        Assert.InRange(_connections.InboundCount, 1, 3);
    }

    [Fact]
    public void One_host_can_not_fill_the_queue_of_dialers()
    {
        var dialer = new HelloInfo(1, 1, "", "", "", 4);
        Assert.Equal(256, Enumerable.Range(0, 1_000).Count(_ => _endpoint.TryAdd(dialer, 1, "path")));
        Assert.True(_endpoint.TryAdd(dialer, 2, "path"));
        Poll();
        Assert.True(_endpoint.TryAdd(dialer, 1, "path"));
    }

    [Fact]
    public void Unknown_connections_are_reset_a_few_times_in_each_batch()
    {
        var datagram = new byte[100];
        new PacketHeader(PacketType.Data, 77, 1).Write(datagram);
        Datagram.Seal(datagram, datagram.Length - Datagram.TrailerSize);
        Assert.Equal(
            8, Enumerable.Range(0, 20).Count(_ => Receive(datagram) is { Verdict: Verdict.UnknownConnection, ReplyLength: > 0 }));
        _limits = default;
        Assert.True(Receive(datagram).ReplyLength > 0);
        datagram[50]++;
        Assert.Equal(new HelloResult(Verdict.BadChecksum), Receive(datagram));
    }

    private ulong NewId() => ++_lastId;

    private OutboundConnection NewDialer(bool usesTls = false, string address = "b:1", ulong? id = null) => new(
        ProtocolSettings.Default,
        new LocalIdentity(11, "c", "dialer", ""),
        () => id ?? NewId(),
        1,
        _now,
        usesTls ? new OutboundTls(() => new FakeExchange(isDialer: true), address) : null);

    /// <summary>Returns the Hello with the cookie.</summary>
    private byte[] Prove(OutboundConnection dialer)
    {
        dialer.Open(_now);
        Answer(dialer, Receive(Next(dialer)).ReplyLength);
        return Next(dialer);
    }

    private void Exchange(OutboundConnection dialer)
    {
        _limits = default;
        Receive(Prove(dialer));
        for (var i = 0; i < 20; i++)
        {
            Poll();
            foreach (var link in _connections.Inbound.Where(
                link => link.TakeWelcome() && link.Connection.Peer.ConnectionId == dialer.LocalConnectionId))
            {
                Answer(dialer, link.Connection.WriteWelcome(_buffer));
            }
            int length;
            while ((length = _endpoint.PollTransmit(_buffer, _now, out _)) > 0)
                Answer(dialer, length);
            while (dialer.State == OutboundState.Proving && Next(dialer) is { Length: > 0 } next)
                _endpoint.Handshakes.OnDatagram(next, _now);
        }
    }

    private (RejectReason? Reason, string Text) Rejection(OutboundConnection dialer)
    {
        Exchange(dialer);
        while (dialer.PollEvent(out var happened))
        {
            if (happened.Kind == ConnectionEventKind.Rejected)
                return (happened.Reject, happened.Text);
        }
        return (null, "");
    }

    private byte[] Next(OutboundConnection dialer) => _buffer[..dialer.PollTransmit(_buffer, _now)];

    private void Answer(OutboundConnection dialer, int length) => dialer.OnDatagram(new(_buffer[..length], _now));

    private HelloResult Receive(byte[] datagram)
    {
        PacketHeader.Read(datagram, out var header);
        var result = _endpoint.Answer(datagram, header, "source"u8, _now, ref _limits, _buffer);
        if (result.Dialer is { } dialer)
            _endpoint.TryAdd(dialer, 1, "path");
        return result;
    }

    private void Poll()
    {
        _endpoint.Handshakes.OnTimeout(_now);
        while (_endpoint.PollAccepted(_now, out _) is { } connection)
            _connections.Add(new Link(this, connection));
    }

    private sealed class Link(EndpointSpec spec, InboundConnection connection) : IInboundLink
    {
        private bool _isWelcomeDue = !connection.Peer.IsEncrypted;

        public InboundConnection Connection => connection;

        public ulong Host => 1;

        public int Welcomes { get; private set; }

        public void RequestWelcome(object path)
        {
            _isWelcomeDue = true;
            Welcomes++;
        }

        public bool TakeWelcome()
        {
            var isDue = _isWelcomeDue;
            _isWelcomeDue = false;
            return isDue;
        }

        public void Evict() => spec._connections.Remove(this);
    }
}
