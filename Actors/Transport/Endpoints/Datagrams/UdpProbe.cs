using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Finds out who has a UDP port, with Hellos that create nothing there. Not thread-safe.</summary>
internal sealed class UdpProbe : IDatagramHandler, IDisposable
{
    private readonly Func<IDatagramSocket> _connect;
    private readonly SocketAddress _to;
    private readonly byte[] _hello;
    private readonly ulong _id;
    private readonly Action<AkkaUid?> _report;
    private IDatagramSocket _socket;

    // Set by the receiving thread.
    private volatile bool _hasStopped;

    /// <param name="connections">Creates the Hello.</param>
    /// <param name="sockets">Creates the socket.</param>
    /// <param name="peer">The node.</param>
    /// <param name="to">Its address.</param>
    /// <param name="report">Gets Akka's UID of the process that answers; null if the port is closed.</param>
    /// <exception cref="SocketException">There is no route, or no socket.</exception>
    public UdpProbe(
        ConnectionFactory connections, RoutedSockets sockets, PeerAddress peer, IPEndPoint to, Action<AkkaUid?> report)
    {
        (_id, _hello) = connections.CreateProbe(peer);
        _to = to.Serialize();
        _report = report;
        _connect = () => sockets.Connect(to);
        _socket = _connect();
        _socket.Start(this);
    }

    /// <summary>Sends a Hello. First replaces a socket that has stopped receiving.</summary>
    /// <exception cref="SocketException">There is no route, or no socket. The next call tries again.</exception>
    public void Send()
    {
        if (_hasStopped)
        {
            _socket.Dispose();
            _socket = _connect();
            _hasStopped = false;
            _socket.Start(this);
        }
        OnNetworkError(_socket.SendTo(_hello, _to));
    }

    public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
    {
        if (Datagram.Open(datagram, out var header, out var body) == Verdict.Ok
            && header.Type == PacketType.Retry
            && header.ConnectionId == _id
            && RetryMessage.Read(body, out var retry) == Verdict.Ok)
        {
            _report(AkkaUid.In(retry.Uid));
        }
    }

    public void OnNetworkError(SocketError error)
    {
        if (error is SocketError.ConnectionRefused or SocketError.ConnectionReset)
            _report(null);
    }

    public void OnBatchEnd()
    {
    }

    public void OnStopped(Exception cause) => _hasStopped = true;

    public void Dispose() => _socket.Dispose();
}
