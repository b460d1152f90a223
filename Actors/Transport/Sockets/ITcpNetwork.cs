using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>Opens the TCP connections and ports of an Akka node. Thread-safe.</summary>
internal interface ITcpNetwork
{
    /// <inheritdoc cref="IDatagramNetwork.Resolve"/>
    Task<IPAddress[]> Resolve(string host);

    /// <summary>Tries the addresses in turn. Without a source, the system chooses one.</summary>
    /// <exception cref="SocketException">None of them accepts the connection.</exception>
    Task<ITcpConnection> ConnectAsync(IPAddress[] addresses, int port, IPAddress? source, CancellationToken cancellationToken);

    /// <param name="local">The address.</param>
    /// <param name="backlog">How many connections may wait until they are accepted.</param>
    /// <param name="configure">Sets the options of a real socket, before it is bound.</param>
    /// <exception cref="SocketException">The port can't be opened.</exception>
    ITcpListener Listen(IPEndPoint local, int backlog, Action<Socket> configure);
}

/// <summary>A TCP port.</summary>
internal interface ITcpListener : IDisposable
{
    int Port { get; }

    /// <exception cref="SocketException">A connection has failed, or the port is closed.</exception>
    /// <exception cref="ObjectDisposedException">The port is closed.</exception>
    Task<ITcpConnection> AcceptAsync();
}

/// <summary>A TCP connection. Disposing it, or its stream, closes it.</summary>
internal interface ITcpConnection : IDisposable
{
    Stream Stream { get; }

    IPEndPoint Remote { get; }

    /// <summary>Whether a read would wait: neither bytes nor the end have arrived.</summary>
    bool IsSilent { get; }

    /// <summary>Sets the options of a real socket.</summary>
    void Configure(Action<Socket> configure);

    /// <summary>Tells the other end that no more bytes follow.</summary>
    void EndSending();
}
