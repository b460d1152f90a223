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

    private readonly Dictionary<int, SimulatedSocket> _ports = [];
    private int _nextEphemeral = FirstEphemeral;

    /// <summary>The position in the order of creation, from 0.</summary>
    public int Index { get; } = index;

    public string Name { get; } = name;

    public IPAddress Address { get; } = address;

    /// <summary>Whether the host is disconnected from all others, including hosts that are created later.</summary>
    public bool IsIsolated { get; set; }

    /// <summary>The NAT or firewall in front of the host; null if there is none.</summary>
    public FlowTable? Flows { get; set; }

    /// <summary>Gives its connected sockets the address of another host. It can still be dialed at its own.</summary>
    public FlowTable? Masquerade { get; set; }

    /// <summary>Reserves a port for a socket. 0: any free port.</summary>
    /// <exception cref="SocketException">The port is taken, or there is no free one.</exception>
    public IPEndPoint Take(int port, SimulatedSocket socket)
    {
        var taken = port == 0 ? FreePort() : port;
        if (!_ports.TryAdd(taken, socket))
            throw new SocketException((int)SocketError.AddressAlreadyInUse);
        return new IPEndPoint(Address, taken);
    }

    public void Release(SimulatedSocket socket)
    {
        if (_ports.TryGetValue(socket.LocalEndPoint.Port, out var holder) && ReferenceEquals(holder, socket))
            _ports.Remove(socket.LocalEndPoint.Port);
    }

    /// <summary>Returns the socket that receives a datagram. Connected sockets only receive those of their peer.</summary>
    public SimulatedSocket? Find(int port, IPEndPoint from) =>
        _ports.TryGetValue(port, out var socket) && (socket.Remote is null || socket.Remote.Equals(from)) ? socket : null;

    private int FreePort()
    {
        for (var tries = FirstEphemeral; tries <= IPEndPoint.MaxPort; tries++)
        {
            var port = _nextEphemeral;
            _nextEphemeral = port == IPEndPoint.MaxPort ? FirstEphemeral : port + 1;
            if (!_ports.ContainsKey(port))
                return port;
        }
        throw new SocketException((int)SocketError.NoBufferSpaceAvailable);
    }
}
