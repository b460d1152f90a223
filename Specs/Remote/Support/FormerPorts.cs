using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Remote;

/// <summary>
/// Keeps the system from giving the port of an ended node to a node of another spec, which would answer in its place. The port
/// still refuses connections, and a node that names it can still start there. Only Linux allows that. Thread-safe.
/// </summary>
internal static class FormerPorts
{
    private const int Maximum = 200;

    private static readonly ConcurrentQueue<Socket> _kept = [];

    public static void Keep(int port)
    {
        if (!OperatingSystem.IsLinux())
            return;
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _kept.Enqueue(socket);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        }
        catch (SocketException)
        {
            // The spec has started another node there.
        }
        if (_kept.Count > Maximum && _kept.TryDequeue(out var oldest))
            oldest.Dispose();
    }
}
