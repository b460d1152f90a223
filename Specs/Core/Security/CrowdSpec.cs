using System.Text;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Specs.Core.Security;

/// <summary>All clients of a node with TLS connect at once, as after its restart. The time is virtual.</summary>
[Trait("Category", "Slow")]
public class CrowdSpec
{
    // The node computes one handshake in this time: two flights and the answer.
    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(10);
    private static readonly LocalIdentity _node = new(1, "c", "node", "");

    private readonly Queue<Action> _toCompute = new();
    private readonly byte[] _buffer = new byte[Datagram.MaximumSize];
    private readonly List<(OutboundConnection Connection, ulong Host)> _clients = [];

    // When each client has to run again. Like its actor, a client runs only after a datagram or a timeout.
    private readonly List<MonotonicNanos?> _due = [];
    private readonly ListenerHandshake _listener;
    private readonly InboundHandshakes _handshakes;
    private MonotonicNanos _now = new(MonotonicNanos.PerSecond);
    private ulong _lastId;

    public CrowdSpec()
    {
        var key = new byte[Cookie.KeySize];
        _listener = new(ProtocolSettings.Default, _node, key, key) { Tls = TlsPolicy.Required };
        _handshakes = new(ProtocolSettings.Default, _listener, _ => new SlowExchange(_toCompute), NewId);
    }

    [Theory]
    [InlineData(400, 1)]
    [InlineData(1_000, 1)]
    [InlineData(1_000, 4)]
    [InlineData(1_000, 250)]
    [InlineData(1_000, 1_000)]
    public void Clients_connect_in_a_time_that_grows_with_their_number(int clients, int hosts)
    {
        for (var i = 0; i < clients; i++)
            AddClient(host: (ulong)(i * hosts / clients));

        var took = Connect();

        Assert.InRange(took, clients * _step, 1.5 * clients * _step);
    }

    private ulong NewId() => ++_lastId;

    private void AddClient(ulong host)
    {
        var tls = new OutboundTls(() => new FakeExchange(isDialer: true), "node:1");
        var uid = (ulong)_clients.Count + 2;
        var connection = new OutboundConnection(ProtocolSettings.Default, new(uid, "c", "client", ""), NewId, uid, _now, tls);
        connection.Open(_now);
        _clients.Add((connection, host));
        _due.Add(_now);
    }

    private TimeSpan Connect()
    {
        var waiting = Enumerable.Range(0, _clients.Count).ToList();
        var took = TimeSpan.Zero;
        for (; waiting.Count > 0; took += _step)
        {
            Assert.True(took < TimeSpan.FromSeconds(30), $"{waiting.Count} clients aren't connected");
            for (var i = 0; i < 3 && _toCompute.TryDequeue(out var flight); i++)
                flight();
            waiting.ForEach(Send);
            Answer();
            Assert.InRange(_handshakes.Running, 0, InboundHandshakes.Maximum);
            waiting.RemoveAll(client => _clients[client].Connection.State == OutboundState.Established);
            _now += _step;
        }
        return took;
    }

    private void Send(int client)
    {
        if (_due[client] is not { } due || due > _now)
            return;
        var (dialer, host) = _clients[client];
        dialer.OnTimeout(_now);
        int length;
        while ((length = dialer.PollTransmit(_buffer, _now)) > 0)
        {
            var datagram = _buffer.AsSpan(0, length).ToArray();
            if (PacketHeader.TypeOf(datagram) == PacketType.Handshake)
                _handshakes.OnDatagram(datagram, _now);
            if (PacketHeader.TypeOf(datagram) != PacketType.Hello)
                continue;
            var result = _listener.OnHello(datagram, Encoding.ASCII.GetBytes($"{client}"), _now, _buffer);
            if (result.ReplyLength > 0)
                dialer.OnDatagram(new(_buffer.AsSpan(0, result.ReplyLength).ToArray(), _now));
            if (result.Dialer is { } info)
                _handshakes.OnHello(info, host, client, _now);
        }
        _due[client] = dialer.NextTimeout;
    }

    private void Answer()
    {
        _handshakes.OnTimeout(_now);
        while (_handshakes.PollAuthenticated(out var handshake))
        {
            var id = NewId();
            handshake.Accept(
                new(ProtocolSettings.Default, _node, handshake.Dialer, id, _listener.TokenOf(id), _now, handshake.Path, NewId));
        }
        int length;
        while ((length = _handshakes.PollTransmit(_buffer, _now, out var path)) > 0)
        {
            var client = (int)path!;
            _clients[client].Connection.OnDatagram(new(_buffer.AsSpan(0, length).ToArray(), _now));
            _due[client] = _now;
        }
    }
}
