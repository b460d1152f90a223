using System.Net;

namespace ActorUdp.Sockets;

/// <summary>Creates sockets and resolves host names. Thread-safe.</summary>
internal interface IDatagramNetwork
{
    /// <summary>Whether the network is simulated in this process. The transport then uses no thread of its own.</summary>
    bool IsSimulated => false;

    /// <summary>Whether any host can have a TCP port.</summary>
    bool CarriesTcp => true;

    IIdleConnections IdleConnections => Sockets.IdleConnections.Instance;

    ITcpNetwork Tcp => SystemTcp.Instance;

    /// <summary>Creates a socket that is bound to an address and receives from all peers.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The address can't be bound.</exception>
    IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram);

    /// <summary>Creates a socket that is connected to one peer.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">
    /// The connection failed, or the system connected the socket to itself.
    /// </exception>
    IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram);

    /// <summary>Returns the current addresses of a host name.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The name does not resolve.</exception>
    Task<IPAddress[]> Resolve(string host);

    /// <summary>Whether a program on this host listens on a TCP port. It connects to nothing.</summary>
    bool HasTcpListener(int port) => !IsSimulated && ServiceMesh.HasListener(port);

    /// <summary>Whether an address belongs to this host.</summary>
    bool IsOfThisMachine(IPAddress address) => SystemNetwork.Instance.IsOfThisMachine(address);
}
