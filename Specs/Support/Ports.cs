using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs;

/// <summary>Gives out the ports of all specs that can't use port 0. Thread-safe, and safe between processes.</summary>
/// <remarks>
/// Port 0 isn't enough for an Akka node. Akka takes a free TCP port, and another socket may have the UDP port with that number.
/// Nor is it enough for a port that must stay closed, or that a node returns to: the system may give it to another socket.
/// </remarks>
public static class Ports
{
    // Systems give only higher ports to sockets that ask for any. A node would take a listener on a lower one for a service mesh.
    private const int First = 16_000, Count = 8_000;

    // The UDP port after a reserved one tells other processes that it is taken.
    private static readonly ConcurrentBag<Socket> _claims = [];

    /// <summary>
    /// Returns a port of 127.0.0.1 that is free for UDP and TCP. No other spec gets it while this process runs.
    /// </summary>
    public static int Reserve()
    {
        var start = Random.Shared.Next(Count);
        for (var attempt = 0; attempt < Count; attempt++)
        {
            var port = First + (2 * ((start + attempt) % Count));
            if (TryClaim(port))
                return port;
        }
        throw new InvalidOperationException($"All ports from {First} to {First + (2 * Count)} are taken.");
    }

    /// <summary>Reserves a port, and occupies its UDP side. So a node can start there, but without UDP.</summary>
    public static Socket OccupyUdp(out int port) => Bind(SocketType.Dgram, port = Reserve());

    public static Socket Bind(SocketType type, int port)
    {
        // Only a socket that names TCP may return to a port whose connections have just ended.
        var socket = new Socket(
            AddressFamily.InterNetwork, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static bool TryClaim(int port)
    {
        try
        {
            _claims.Add(Bind(SocketType.Dgram, port + 1));
            Bind(SocketType.Dgram, port).Dispose();
            Bind(SocketType.Stream, port).Dispose();
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            // Another spec or program has it.
            return false;
        }
    }
}
