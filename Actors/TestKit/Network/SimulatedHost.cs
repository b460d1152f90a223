using System.Net;
using System.Net.Sockets;

namespace ActorUdp.TestKit.Network;

/// <summary>
/// A machine of the network, with its name, address and ports. It stays the same when its node restarts. Guarded by the fabric's
/// lock.
/// </summary>
internal sealed class SimulatedHost(int index, string name, IPAddress address)
{
    private const int FirstEphemeral = 49152;

    private readonly Dictionary<(bool IsTcp, int Port), SimulatedSocket> _ports = [];
    private int _nextEphemeral = FirstEphemeral;

    /// <summary>The position in the order of creation, from 0.</summary>
    public int Index { get; } = index;

    public string Name { get; } = name;

    public IPAddress Address { get; } = address;

    /// <summary>Whether the host is disconnected from all others, including hosts that are created later.</summary>
    public bool IsIsolated { get; set; }

    public NewFlows NewFlows { get; set; }

    /// <summary>Whether a firewall drops all UDP from and to other hosts.</summary>
    public bool BlocksUdp { get; set; }

    /// <summary>Whether each call that sends UDP fails, because the system has no buffer.</summary>
    public bool FailsUdpSends { get; set; }

    /// <summary>Whether its system lacks the calls for batches, as Windows and macOS do.</summary>
    public bool LacksBatches { get; set; }

    /// <summary>Whether its interface is down. Unlike in an isolation, its system knows that it has no route.</summary>
    public bool IsUnplugged { get; set; }

    /// <summary>The NAT or firewall in front of the host; null if there is none.</summary>
    public FlowTable? Flows { get; set; }

    /// <summary>Gives its connected sockets the address of another host. It can still be dialed at its own.</summary>
    public (FlowTable Flows, bool IsOnlyTcp)? Masquerade { get; set; }

    /// <summary>Null until a node uses TCP.</summary>
    public Tcp.TcpMachine? Tcp { get; set; }

    public void Heal()
    {
        IsIsolated = false;
        IsUnplugged = false;
    }

    /// <summary>Reserves a port for a socket. 0: any free port.</summary>
    /// <exception cref="SocketException">The port is taken, or there is no free one.</exception>
    public IPEndPoint Take(int port, SimulatedSocket socket)
    {
        var taken = port == 0 ? FreePort(socket.IsTcp) : port;
        if (!_ports.TryAdd((socket.IsTcp, taken), socket))
            throw new SocketException((int)SocketError.AddressAlreadyInUse);
        return new IPEndPoint(Address, taken);
    }

    public void Release(SimulatedSocket socket)
    {
        var key = (socket.IsTcp, socket.LocalEndPoint.Port);
        if (_ports.TryGetValue(key, out var holder) && ReferenceEquals(holder, socket))
            _ports.Remove(key);
    }

    /// <summary>Returns the socket that receives a datagram. Connected sockets only receive those of their peer.</summary>
    public SimulatedSocket? Find(bool isTcp, int port, IPEndPoint from) =>
        _ports.TryGetValue((isTcp, port), out var socket) && (socket.Remote is null || socket.Remote.Equals(from))
            ? socket
            : null;

    private int FreePort(bool isTcp)
    {
        for (var tries = FirstEphemeral; tries <= IPEndPoint.MaxPort; tries++)
        {
            var port = _nextEphemeral;
            _nextEphemeral = port == IPEndPoint.MaxPort ? FirstEphemeral : port + 1;
            if (!_ports.ContainsKey((isTcp, port)))
                return port;
        }
        throw new SocketException((int)SocketError.NoBufferSpaceAvailable);
    }
}
