using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Dashboard.Gateway;

/// <summary>Forwards TCP connections to a server on this machine, and can cut them.</summary>
internal sealed class TcpRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentDictionary<TcpClient, bool> _connections = new();
    private readonly int _target;
    private int _accepted;

    public TcpRelay(int target)
    {
        _target = target;
        _listener.Start();
        _ = Accept();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The number of connections so far.</summary>
    public int Accepted => Volatile.Read(ref _accepted);

    /// <summary>Ends all connections. Data in transit is lost.</summary>
    public void Cut()
    {
        foreach (var connection in _connections.Keys)
            connection.Dispose();
    }

    public void Dispose()
    {
        _listener.Dispose();
        Cut();
    }

    private async Task Accept()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync();
                Interlocked.Increment(ref _accepted);
                _ = Forward(client);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Disposed.
        }
    }

    private async Task Forward(TcpClient client)
    {
        var server = new TcpClient();
        _connections[client] = _connections[server] = true;
        try
        {
            await server.ConnectAsync(IPAddress.Loopback, _target);
            client.NoDelay = server.NoDelay = true;

            // Both ends receive a TCP reset.
            client.LingerState = server.LingerState = new LingerOption(true, 0);
            await Task.WhenAny(
                client.GetStream().CopyToAsync(server.GetStream()), server.GetStream().CopyToAsync(client.GetStream()));
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException or InvalidOperationException)
        {
            // Cut.
        }
        client.Dispose();
        server.Dispose();
        _connections.TryRemove(client, out _);
        _connections.TryRemove(server, out _);
    }
}
