using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// Recognizes a service mesh that may keep the source address of TCP, by the ports of its proxy in this network namespace. Any
/// other proxy closes UDP by itself, because no peer's own address reaches the TCP port. Thread-safe.
/// </summary>
internal static class ServiceMesh
{
    // Source: istio.io, "Application Requirements" and "Ztunnel traffic redirection". A sidecar keeps the source with TPROXY.
    // Some of these ports may belong to any programs, such as other nodes.
    private static readonly (string Name, int[] Listeners)[] _meshes =
        [("Istio's ambient mode", [15001, 15006, 15008]), ("Istio's sidecar", [15001, 15006, 15021, 15090])];

    /// <summary>Describes the mesh; null if there is none.</summary>
    /// <param name="network">The network.</param>
    /// <param name="ownPorts">The TCP ports of this node.</param>
    public static string? Find(IDatagramNetwork network, params ReadOnlySpan<int> ownPorts)
    {
        foreach (var (name, ports) in _meshes)
        {
            if (!ownPorts.ContainsAny(ports) && ports.All(network.HasTcpListener))
                return $"a service mesh (the TCP ports {string.Join(", ", ports)} are open, as with {name})";
        }
        return null;
    }

    /// <summary>Whether a socket of this network namespace listens on a port. Meshes only run on Linux.</summary>
    public static bool HasListener(int port)
    {
        // Listing the sockets takes milliseconds, and longer with each connection. But only the list tells a listener from a
        // connection that the system has given this port.
        return OperatingSystem.IsLinux() && IsTaken(port)
            && IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);
    }

    /// <summary>
    /// Binding takes microseconds, sends nothing, and accepts nothing. .NET binds with SO_REUSEADDR, so a proxy can begin to
    /// listen meanwhile.
    /// </summary>
    private static bool IsTaken(int port)
    {
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            var any = socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
            socket.Bind(new IPEndPoint(any, port));
            return false;
        }
        catch (SocketException e)
        {
            // A policy may forbid the bind, and then only the list knows.
            return e.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied;
        }
    }
}
