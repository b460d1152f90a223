using System.Collections.Concurrent;

namespace ActorUdp.Sockets;

/// <summary>
/// The sockets of a transport that receive on .NET's thread pool. While that is blocked, the transport's thread reads them.
/// Thread-safe.
/// </summary>
internal sealed class PortableSockets
{
    private readonly ConcurrentDictionary<ManagedUdpSocket, IDatagramHandler> _sockets = new();

    public bool IsEmpty => _sockets.IsEmpty;

    public void Add(ManagedUdpSocket socket, IDatagramHandler handler) => _sockets[socket] = handler;

    public void Remove(ManagedUdpSocket socket) => _sockets.TryRemove(socket, out _);

    /// <summary>Takes the datagrams that wait in all sockets. Never blocks.</summary>
    public void Receive()
    {
        foreach (var (socket, handler) in _sockets)
            socket.ReceiveNow(handler);
    }
}
