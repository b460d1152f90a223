using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.TestKit.Network;

/// <summary>
/// The network of one incarnation of a node. After a crash, its sockets are closed, it can't open others, and datagrams that it
/// still sends are dropped. Thread-safe.
/// </summary>
internal sealed class HostNetwork(Fabric fabric, SimulatedHost host) : IDatagramNetwork
{
    private readonly Lock _lock = new();
    private readonly HashSet<SimulatedSocket> _sockets = [];
    private bool _severed;

    /// <summary>The node's process has ended.</summary>
    public event Action? Severed;

    public SimulatedHost Host => host;

    /// <summary>Whether its sockets carry the segments of TCP, which has its own ports.</summary>
    public bool IsTcp { get; init; }

    public bool IsSimulated => true;

    public IIdleConnections IdleConnections => fabric.IdleConnections.Of(this);

    public IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram)
    {
        if (local.AddressFamily != AddressFamily.InterNetwork)
            throw new SocketException((int)SocketError.AddressFamilyNotSupported, "a simulated network has IPv4 addresses only");

        // The default configuration contains loopback, which means the simulated host here.
        if (!local.Address.Equals(host.Address) && !local.Address.Equals(IPAddress.Any) && !IPAddress.IsLoopback(local.Address))
            throw new SocketException((int)SocketError.AddressNotAvailable, $"{local.Address} is not an address of the simulated host {host.Name}, which has {host.Address}");
        return Add(local.Port, remote: null, buffers);
    }

    public IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram)
    {
        if (remote.AddressFamily != AddressFamily.InterNetwork)
            throw new SocketException((int)SocketError.NetworkUnreachable);
        return Add(port: 0, IPAddress.IsLoopback(remote.Address) ? new IPEndPoint(host.Address, remote.Port) : remote, buffers);
    }

    public Task<IPAddress[]> Resolve(string name) => Find(name) is { } address
        ? Task.FromResult<IPAddress[]>([address])
        : Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound));

    /// <summary>Returns null if the name is unknown.</summary>
    public IPAddress? Find(string name) =>
        name.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? host.Address : fabric.Resolve(name)?.Address;

    /// <summary>Returns the TCP of the node's machine. Only one node at a time starts, so this needs no lock.</summary>
    public Tcp.TcpMachine TcpMachine(TimeProvider clock) => host.Tcp ??= new(fabric, host, clock);

    public bool IsOfThisMachine(IPAddress address) => IPAddress.IsLoopback(address) || address.Equals(host.Address);

    /// <summary>Closes all sockets. From now on, this incarnation neither sends nor receives.</summary>
    public void Sever()
    {
        SimulatedSocket[] sockets;
        lock (_lock)
        {
            _severed = true;
            sockets = [.. _sockets];
        }
        foreach (var socket in sockets)
            socket.Sever();
        fabric.IdleConnections.OnKilled(this);
        Severed?.Invoke();
    }

    public void Remove(SimulatedSocket socket)
    {
        lock (_lock)
            _sockets.Remove(socket);
    }

    private SimulatedSocket Add(int port, IPEndPoint? remote, SocketBuffers buffers)
    {
        lock (_lock)
        {
            if (_severed)
                throw new SocketException((int)SocketError.NetworkDown);
            var socket = new SimulatedSocket(fabric, this, remote, buffers.Receive);
            socket.Open(port);
            _sockets.Add(socket);
            return socket;
        }
    }
}
