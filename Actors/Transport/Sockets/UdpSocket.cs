using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets.Linux;

namespace ActorUdp.Sockets;

/// <summary>
/// Base of the sockets that use the operating system: UDP sockets, and unix datagram sockets for a <see cref="UnixEndPoint"/>.
/// </summary>
internal abstract class UdpSocket : IDatagramSocket
{
    // Akka nodes need the UDP port with the number of their TCP port. If a node may choose its port, Linux gives it an odd one,
    // so connected sockets leave the odd ports free.
    private const int EvenPortAttempts = 5;

    // So many failed receives in a row show that the socket is broken, whatever the error is.
    private const int MaximumFailures = 1_000;

    private volatile bool _disposed;
    private int _failures;

    protected UdpSocket(Socket socket, bool connected)
    {
        Socket = socket;
        IsConnected = connected;
        LocalEndPoint = (IPEndPoint)socket.LocalEndPoint!;
    }

    public IPEndPoint LocalEndPoint { get; }

    /// <inheritdoc cref="IDatagramSocket.DatagramSize"/>
    public int DatagramSize => LocalEndPoint is UnixEndPoint ? Datagram.MaximumSize : 0;

    /// <inheritdoc cref="IDatagramSocket.Problem"/>
    public string? Problem => LocalEndPoint is UnixEndPoint unix ? UnixSocketFile.ProblemOf(Socket, unix) : null;

    /// <summary>The .NET socket. For specs.</summary>
    internal Socket Socket { get; }

    protected bool IsConnected { get; }

    protected bool IsDisposed => _disposed;

    /// <summary>Larger datagrams get <see cref="SocketError.MessageSize"/>, because the system would fragment them.</summary>
    protected int LargestSent { get; private set; } = int.MaxValue;

    /// <summary>Creates a socket that is bound to an address and receives from all peers.</summary>
    /// <exception cref="SocketException">The address can't be bound.</exception>
    public static UdpSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram)
    {
        if (local is UnixEndPoint unix)
            return Create(UnixSocketFile.Listen(unix, buffers), connected: false, maximumDatagram, buffers);
        var socket = new Socket(local.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            if (local.Address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            if (OperatingSystem.IsWindows())
            {
                buffers.Options.TrySet(socket, SocketOption.WindowsPortErrors, 0);
                buffers.Options.TrySet(socket, SocketOption.WindowsTimeErrors, 0);
            }
            buffers.ApplyTo(socket);
            socket.Bind(local);
            return Create(socket, connected: false, maximumDatagram, buffers);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Creates a socket that is connected to one peer. Sending is cheaper, and a closed port is reported. It receives only from
    /// that peer. A unix socket isn't connected, because the system would then refuse datagrams from the sockets with which the
    /// peer sends.
    /// </summary>
    /// <exception cref="SocketException">The connection failed, or the system connected the socket to itself.</exception>
    public static UdpSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram)
    {
        if (remote is UnixEndPoint unix)
            return Create(UnixSocketFile.Connect(unix, buffers), connected: false, maximumDatagram, buffers);
        var socket = Connect(remote, buffers);
        for (var attempt = 1; attempt < EvenPortAttempts && ((IPEndPoint)socket.LocalEndPoint!).Port % 2 != 0; attempt++)
        {
            socket.Dispose();
            socket = Connect(remote, buffers);
        }
        return Create(socket, connected: true, maximumDatagram, buffers);
    }

    public abstract void Start(IDatagramHandler handler);

    public abstract SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to);

    public virtual void Dispose()
    {
        _disposed = true;
        Socket.Dispose();
        if (LocalEndPoint is UnixEndPoint unix)
            UnixSocketFile.Remove(unix);
    }

    /// <summary>
    /// Creates the source address of received datagrams. The system only fills it in if the socket isn't connected.
    /// </summary>
    protected SocketAddress NewSource() => IsConnected ? Socket.RemoteEndPoint!.Serialize() : new(Socket.AddressFamily);

    /// <summary>
    /// Receiving failed. Usually, the error is an ICMP message about a sent datagram, and the next call works. Systems differ in
    /// their errors, so receiving only ends if errors repeat, or if the socket was closed.
    /// </summary>
    /// <exception cref="SocketException">The socket is broken.</exception>
    protected void OnReceiveFailed(IDatagramHandler handler, SocketError error)
    {
        // After `ss --kill`, Linux reports ConnectionAborted once, and the socket gets nothing more.
        if (error is SocketError.OperationAborted or SocketError.ConnectionAborted || ++_failures > MaximumFailures)
            throw new SocketException((int)error);
        handler.OnNetworkError(error);
    }

    /// <summary>Receiving works.</summary>
    protected void OnReceiveWorked() => _failures = 0;

    private static Socket Connect(IPEndPoint remote, SocketBuffers buffers)
    {
        var socket = new Socket(remote.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            buffers.ApplyTo(socket);
            socket.Connect(remote);
            if (remote.Equals(socket.LocalEndPoint))
            {
                // The system may choose the dialed port as the local port. The socket would then receive its own datagrams.
                throw new SocketException((int)SocketError.ConnectionRefused);
            }
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static UdpSocket Create(Socket socket, bool connected, int maximumDatagram, SocketBuffers buffers)
    {
        UdpSocket created = buffers.Poller is not null
            ? new LinuxUdpSocket(socket, connected, buffers)
            : new ManagedUdpSocket(socket, connected, maximumDatagram, buffers.Pool) { Group = buffers.Portable };
        created.LargestSent = Fragmentation.Prevent(socket, connected, buffers);
        return created;
    }
}
