using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Simulation.Network;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.TestKit;

/// <summary>
/// A UDP relay in front of a node on this machine. It can lose, delay and damage datagrams between processes that use real
/// sockets. Thread-safe.
/// </summary>
/// <remarks>
/// Peers connect to <see cref="Address"/>. For the node, each peer has a different port of the relay, as behind a NAT. If peers
/// learn the node's address from the node itself, as in a cluster, set <c>public-port</c> to the relay's port.
/// </remarks>
public sealed class UdpRelay : IDisposable, IDeadlineTarget
{
    private const int SocketBuffer = 4 << 20;

    private const int MaximumClients = 1_000;

    private static readonly TimeSpan _clientLifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly TransportClock _clock = new(TimeProvider.System);
    private readonly EndpointThread _thread;
    private readonly DeadlineTimer.Deadline _deadline;
    private readonly SocketBuffers _buffers;
    private readonly IDatagramSocket _front;
    private readonly Link<Client> _toNode;
    private readonly Link<Client> _fromNode;
    private readonly Dictionary<SocketAddress, Client> _clients = [];
    private readonly List<byte[]> _batch = [];
    private readonly byte[] _buffer = new byte[IDatagramSocket.MaximumBatch];
    private IPEndPoint? _node;
    private SocketAddress? _nodeAddress;

    // Datagrams that are received together count as sent at the same time, so that they arrive together.
    private MonotonicNanos? _now;
    private long _receivedBytes;
    private long _receivedDatagrams;

    /// <summary>Starts a relay that loses nothing.</summary>
    /// <param name="node">The address that the node listens on. Null: it is set later.</param>
    /// <param name="port">The port that peers connect to. 0: any free port.</param>
    /// <param name="seed">Determines the random events in both directions.</param>
    /// <exception cref="SocketException">The port is taken.</exception>
    public UdpRelay(IPEndPoint? node = null, int port = 0, int seed = 1)
    {
        Node = node;
        _toNode = new Link<Client>(new Random(seed));
        _fromNode = new Link<Client>(new Random(seed + 1));
        ToNode = new LinkControl(change => Change(_toNode, change));
        FromNode = new LinkControl(change => Change(_fromNode, change));
        BothWays = new LinkControl(change =>
        {
            Change(_toNode, change);
            Change(_fromNode, change);
        });
        var traffic = new TrafficLevel(() => (_receivedBytes, _receivedDatagrams), sent: () => 0);
        _thread = new EndpointThread(_clock, IdleStrategyKind.Blocking, "udp-relay", traffic);
        _deadline = new DeadlineTimer.Deadline(_thread.Timer, this);
        _buffers = new SocketBuffers(SocketBuffer, SocketBuffer, Clamped: null, _thread.Poller);
        try
        {
            _front = NewSocket(port);
        }
        catch
        {
            _thread.Dispose();
            throw;
        }
        _front.Start(new Receiver(this, client: null));
    }

    /// <summary>The address that peers connect to.</summary>
    public PeerAddress Address => new(_front.LocalEndPoint.Address.ToString(), _front.LocalEndPoint.Port);

    /// <summary>The address that the node listens on. While it is null, datagrams are lost.</summary>
    public IPEndPoint? Node
    {
        get => _node;
        set
        {
            lock (_lock)
            {
                _node = value;
                _nodeAddress = value?.Serialize();
            }
        }
    }

    /// <summary>The link from the peers to the node.</summary>
    public LinkControl ToNode { get; }

    /// <summary>The link from the node to the peers.</summary>
    public LinkControl FromNode { get; }

    /// <summary>Both links.</summary>
    public LinkControl BothWays { get; }

    /// <summary>Returns whether to disconnect the peer with an address. Null: no peer. Called on the relay's thread.</summary>
    public Func<IPEndPoint, bool>? IsCutOff { get; set; }

    /// <summary>Returns counters of the datagrams to the node.</summary>
    public LinkCounters TrafficToNode => CountersOf(_toNode);

    /// <summary>Returns counters of the datagrams from the node.</summary>
    public LinkCounters TrafficFromNode => CountersOf(_fromNode);

    /// <summary>How often several datagrams were sent with one system call.</summary>
    internal long Batches { get; private set; }

    /// <summary>Closes the relay's ports.</summary>
    public void Dispose()
    {
        _front.Dispose();
        _thread.Dispose();
        lock (_lock)
        {
            foreach (var client in _clients.Values)
                client.Socket.Dispose();
        }
    }

    void IDeadlineTarget.OnDeadline()
    {
        lock (_lock)
        {
            var now = _clock.Now;
            Deliver(_toNode, now);
            Deliver(_fromNode, now);
            SetDeadline();
        }
    }

    private void Change(Link<Client> link, Func<LinkConditions, LinkConditions> change)
    {
        lock (_lock)
            link.Conditions = change(link.Conditions);
    }

    private LinkCounters CountersOf(Link<Client> link)
    {
        lock (_lock)
            return link.Counters;
    }

    private UdpSocket NewSocket(int port) =>
        UdpSocket.Bind(new IPEndPoint(IPAddress.Loopback, port), _buffers, IDatagramSocket.MaximumBatch);

    private void SetDeadline()
    {
        _deadline.Set(_toNode.NextArrival);
        _deadline.Set(_fromNode.NextArrival);
    }

    /// <param name="client">The peer whose socket has received the datagram. Null: the socket that peers dial.</param>
    /// <param name="datagram">The datagram.</param>
    /// <param name="source">The address of the sender.</param>
    private void Receive(Client? client, ReadOnlySpan<byte> datagram, SocketAddress source)
    {
        lock (_lock)
        {
            _receivedBytes += datagram.Length;
            _receivedDatagrams++;
            var now = _now ??= _clock.Now;
            var link = client is null ? _toNode : _fromNode;
            if (client is null)
            {
                client = ClientAt(source, now);
                if (client is null)
                    return;
            }
            else if (!source.Equals(_nodeAddress))
            {
                return;
            }
            if (IsCutOff?.Invoke(client.EndPoint) != true)
                link.Send(datagram, client, now);
        }
    }

    /// <summary>
    /// Returns the peer with an address. Null if no socket can be opened for a new peer. Its datagram is then lost.
    /// </summary>
    private Client? ClientAt(SocketAddress source, MonotonicNanos now)
    {
        if (!_clients.TryGetValue(source, out var client))
        {
            Forget(_clients.Values.Where(c => now - c.LastReceived > _clientLifetime));
            if (_clients.Count >= MaximumClients)
                Forget([_clients.Values.MinBy(c => c.LastReceived.Value)!]);
            IDatagramSocket socket;
            try
            {
                socket = NewSocket(port: 0);
            }
            catch (SocketException)
            {
                return null;
            }
            client = new Client((IPEndPoint)_front.LocalEndPoint.Create(source), socket);
            _clients.Add(client.Address, client);
            client.Socket.Start(new Receiver(this, client));
        }
        client.LastReceived = now;
        return client;
    }

    private void Forget(IEnumerable<Client> clients)
    {
        foreach (var client in clients.ToArray())
        {
            client.Socket.Dispose();
            _clients.Remove(client.Address);
        }
    }

    private void Deliver(Link<Client> link, MonotonicNanos now)
    {
        Client? receiver = null;
        while (link.TryReceive(now, out var datagram, out var client))
        {
            if (_batch.Count > 0 && !(client == receiver && FitsBatch(datagram)))
                Send(link, receiver!);
            receiver = client;
            _batch.Add(datagram);
        }
        if (_batch.Count > 0)
            Send(link, receiver!);
    }

    /// <summary>The datagrams of a batch have the same size. Only the last one may be shorter.</summary>
    private bool FitsBatch(byte[] datagram)
    {
        var segment = _batch[0].Length;
        return datagram.Length > 0 && datagram.Length <= segment && _batch[^1].Length == segment
            && _batch.Count < IDatagramSocket.MaximumBatchSegments
            && (_batch.Count + 1) * segment <= IDatagramSocket.MaximumBatch;
    }

    /// <summary>Sends the batch. Datagrams that the system refuses are lost, as on any link.</summary>
    private void Send(Link<Client> link, Client client)
    {
        (var socket, var to) = link == _toNode ? (client.Socket, _nodeAddress) : (_front, client.Address);
        ReadOnlySpan<byte> bytes = _batch[0];
        if (_batch.Count > 1)
        {
            var length = 0;
            foreach (var datagram in _batch)
            {
                datagram.CopyTo(_buffer, length);
                length += datagram.Length;
            }
            bytes = _buffer.AsSpan(0, length);
            Batches++;
        }
        if (to is not null)
            socket.SendBatch(bytes, Math.Max(1, _batch[0].Length), to, out _);
        _batch.Clear();
    }

    /// <summary>A peer, and the socket that represents it at the node.</summary>
    private sealed class Client(IPEndPoint endPoint, IDatagramSocket socket)
    {
        public IPEndPoint EndPoint => endPoint;

        public SocketAddress Address { get; } = endPoint.Serialize();

        public IDatagramSocket Socket => socket;

        public MonotonicNanos LastReceived { get; set; }
    }

    private sealed class Receiver(UdpRelay relay, Client? client) : IDatagramHandler
    {
        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory) =>
            relay.Receive(client, datagram, source);

        public void OnBatchEnd()
        {
            lock (relay._lock)
            {
                relay._now = null;
                relay.SetDeadline();
            }
        }

        public void OnNetworkError(SocketError error)
        {
            // The port is closed. The datagram is lost, as on any link.
        }

        public void OnStopped(Exception cause)
        {
        }
    }
}
