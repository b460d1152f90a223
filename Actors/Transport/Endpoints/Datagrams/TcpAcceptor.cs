using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Accepts connections over TCP and WebSocket. Their datagrams are routed like those of the listener's socket. Thread-safe.
/// </summary>
internal sealed class TcpAcceptor(NodeServices services, RoutedSockets sockets) : IDisposable
{
    // The system may be out of file descriptors for a while.
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(100);

    private readonly HostCounts _counts = new();
    private readonly CancellationTokenSource _end = new();

    /// <summary>Accepts TCP connections from now on.</summary>
    /// <param name="port">The socket of the TCP port; null if there is none.</param>
    public void Start(Socket? port)
    {
        if (port is not null)
            _ = Task.Run(() => AcceptAsync(port));
    }

    /// <summary>Counts a connection. If true, <see cref="ReceiveAsync"/> or <see cref="Release"/> must follow.</summary>
    /// <param name="host">The other end, as in <see cref="HostCounts"/>.</param>
    /// <returns>False if this host, or all together, have too many connections.</returns>
    public bool TryReserve(ulong host) =>
        _counts.TryAdd(host, services.Settings.MaximumInboundConnectionsPerHost, services.Settings.MaximumInboundConnections);

    /// <summary>The connection has ended before it could be used.</summary>
    public void Release(ulong host) => _counts.Remove(host);

    /// <summary>Receives the datagrams of a connection until it is closed.</summary>
    public async Task ReceiveAsync(TcpDatagramSocket connection, ulong host)
    {
        using var disposal = _end.Token.Register(connection.Dispose);
        connection.Start(sockets.NewRouter(connection));
        await connection.Closed.ConfigureAwait(false);
        Release(host);
    }

    /// <summary>Closes all connections.</summary>
    public void Dispose() => _end.Cancel();

    private async Task AcceptAsync(Socket listener)
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                Accept(await Accepting.NextAsync(listener).ConfigureAwait(false));
            }
            catch (Exception e) when (e is SocketException or InvalidOperationException)
            {
                if (!_end.IsCancellationRequested)
                {
                    services.Counters.NetworkError();
                    await Task.Delay(_pause).ConfigureAwait(false);
                }
            }
        }
    }

    private void Accept(Socket socket)
    {
        try
        {
            var settings = services.Settings;
            var connection = sockets.Wrap(socket, settings.HandshakeTimeout);
            var host = HostCounts.HostOf(connection.Remote);
            if (TryReserve(host))
                _ = ReceiveAsync(connection, host);
            else
                connection.Dispose();
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            // The connection has ended already.
            socket.Dispose();
        }
    }
}
