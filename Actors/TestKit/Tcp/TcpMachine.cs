using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;
using ActorUdp.TestKit.Network;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// The TCP of one machine. Like an operating system, it works while its process is paused, and outlives it. Its segments travel
/// as datagrams with ports of their own, so all faults of links, NATs and firewalls apply. Hold <see cref="Lock"/> for all calls.
/// </summary>
internal sealed class TcpMachine(Fabric fabric, SimulatedHost host)
{
    private readonly HostNetwork _network = new(fabric, host) { IsTcp = true };
    private readonly Dictionary<int, Port> _listening = [];
    private readonly List<TcpConnection> _connections = [];

    public Lock Lock { get; } = new();

    public NewFlows NewFlows => host.NewFlows;

    public TimeProvider Clock => fabric.Timers;

    /// <summary>Returns a timer that isn't set. It takes the lock when it fires.</summary>
    public ITimer CreateTimer(Action fire) => Clock.CreateTimer(
        _ =>
        {
            lock (Lock)
                fire();
        },
        null,
        Timeout.InfiniteTimeSpan,
        Timeout.InfiniteTimeSpan);

    /// <param name="port">The port.</param>
    /// <param name="accept">Returns the user of a new connection. Null: the port refuses new connections.</param>
    public void Listen(int port, Func<TcpConnection, ITcpUser>? accept)
    {
        // The socket stays, because the connections of an earlier process may still use it.
        if (!_listening.TryGetValue(port, out var listening))
            _listening[port] = listening = Open(_network.Bind(new(host.Address, port), new(0, 0, null), 0));
        listening.Accept = accept;
    }

    public TcpConnection Dial(IPEndPoint remote, Func<TcpConnection, ITcpUser> createUser)
    {
        var socket = (SimulatedSocket)_network.Connect(remote, new(0, 0, null), 0);
        var connection = Open(socket).Add(socket.Remote!, ended: socket.Dispose);
        connection.User = createUser(connection);
        connection.Dial();
        return connection;
    }

    /// <summary>
    /// The machine's process has ended. If the machine is cut off, it counts as failed, and forgets its connections.
    /// </summary>
    public void OnProcessEnded()
    {
        foreach (var port in _listening.Values)
            port.Accept = null;
        foreach (var connection in _connections.ToArray())
        {
            // The timers of a crashed node don't fire, so its termination would wait for an open stream forever.
            (connection.User as SimulatedStream)?.Dispose();
            connection.Abandon();
            if (host.IsIsolated)
                connection.End(SocketError.OperationAborted);
        }
    }

    /// <summary>Both ends of each connection get a reset.</summary>
    public void ResetAll()
    {
        foreach (var connection in _connections.ToArray())
            connection.Reset();
    }

    private Port Open(IDatagramSocket socket)
    {
        var port = new Port(this, socket);
        socket.Start(port);
        return port;
    }

    private sealed class Port(TcpMachine machine, IDatagramSocket socket) : IDatagramHandler
    {
        private readonly Dictionary<IPEndPoint, TcpConnection> _byRemote = [];

        public Func<TcpConnection, ITcpUser>? Accept { get; set; }

        public TcpConnection Add(IPEndPoint remote, Action? ended = null)
        {
            var address = remote.Serialize();
            var connection = new TcpConnection(machine, remote, segment => socket.SendTo(segment.ToPacket(), address), Forget);
            _byRemote[remote] = connection;
            machine._connections.Add(connection);
            return connection;

            void Forget()
            {
                _byRemote.Remove(remote, out var known);
                machine._connections.Remove(known!);
                ended?.Invoke();
            }
        }

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
        {
            if (Segment.Read(datagram) is not { } segment)
                return;
            var remote = (IPEndPoint)socket.LocalEndPoint.Create(source);
            lock (machine.Lock)
            {
                if (_byRemote.TryGetValue(remote, out var connection))
                {
                    connection.OnSegment(segment);
                }
                else if (segment.Kind == SegmentKind.Open && Accept is not null && machine.NewFlows == NewFlows.Pass)
                {
                    connection = Add(remote);
                    connection.User = Accept(connection);
                    connection.Accept();
                }
                else if (segment.Kind != SegmentKind.Reset && machine.NewFlows != NewFlows.Drop)
                {
                    socket.SendTo(new Segment(SegmentKind.Reset, 0, 0).ToPacket(), source);
                }
            }
        }

        // Only a dialer's socket gets errors, and it has one connection.
        public void OnNetworkError(SocketError error)
        {
            lock (machine.Lock)
                _byRemote.Values.FirstOrDefault()?.OnSegment(new(SegmentKind.Reset, 0, 0));
        }

        public void OnBatchEnd()
        {
            // Each segment is handled at once.
        }

        public void OnStopped(Exception cause) => throw new InvalidOperationException("A simulated socket has stopped.", cause);
    }
}
