using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>Recognizes the proxy of a service mesh by the ports on which it listens in this network namespace. Thread-safe.</summary>
internal static class ServiceMesh
{
    // The ports to which a mesh redirects a pod's outbound and inbound TCP. Istio's sidecar and its ambient mode have the same ones.
    // Sources: istio.io, "Application Requirements" and "Ztunnel traffic redirection"; linkerd.io, and the defaults of its proxy.
    private static readonly (int Port, string Mesh)[] _proxies = [(15001, "Istio"), (15006, "Istio"), (4140, "Linkerd"), (4143, "Linkerd")];

    /// <summary>Describes the mesh; null if there is none.</summary>
    /// <param name="network">The network.</param>
    /// <param name="ownPorts">The TCP ports of this node.</param>
    public static string? Find(IDatagramNetwork network, params ReadOnlySpan<int> ownPorts)
    {
        foreach (var (port, mesh) in _proxies)
        {
            if (!ownPorts.Contains(port) && network.HasTcpListener(port))
                return $"a service mesh (a program listens on TCP port {port}, as the proxy of {mesh} does)";
        }
        return null;
    }

    /// <summary>
    /// Whether a socket of this network namespace listens on a port. Listing all sockets takes milliseconds, and longer with each
    /// connection. Binding takes microseconds, sends nothing, and accepts nothing. On Linux, .NET binds with SO_REUSEADDR, so only
    /// a listener is in the way, and a proxy can begin to listen meanwhile.
    /// </summary>
    public static bool HasListener(int port)
    {
        if (!OperatingSystem.IsLinux())
            return false;
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, port));
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.AddressAlreadyInUse;
        }
    }
}
