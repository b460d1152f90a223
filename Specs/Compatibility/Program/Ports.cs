using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Compatibility;

/// <summary>
/// Ports for the members of a cluster. With port 0, Akka takes a free TCP port. Another socket may have the UDP port with that number,
/// and the node then only uses TCP.
/// </summary>
internal static class Ports
{
    // Systems give only higher ports to sockets that ask for any.
    private const int First = 20_000, Count = 5_000;

    // The UDP port after a reserved one tells other processes that it is taken.
    private static readonly ConcurrentBag<Socket> _claims = [];

    /// <summary>Returns a port that is free for UDP and TCP, and that no other spec gets while this process runs.</summary>
    public static int Reserve()
    {
        while (true)
        {
            var port = First + (2 * Random.Shared.Next(Count));
            try
            {
                _claims.Add(Bind(SocketType.Dgram, port + 1));
                Bind(SocketType.Dgram, port).Dispose();
                Bind(SocketType.Stream, port).Dispose();
                return port;
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
            {
                // Another spec or program has it.
            }
        }
    }

    public static Socket Bind(SocketType type, int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, type, ProtocolType.Unspecified);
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
}
