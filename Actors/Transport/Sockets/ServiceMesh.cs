using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// Recognizes the proxy of a service mesh by the ports on which it listens in this network namespace. Thread-safe.
/// </summary>
internal static class ServiceMesh
{
    // The ports to which a mesh redirects a pod's outbound and inbound TCP. Istio's sidecar and ambient mode share them.
    // Sources: istio.io, "Application Requirements" and "Ztunnel traffic redirection"; linkerd.io, and the defaults of its proxy.
    // A single one of them may belong to any program, such as another node.
    private static readonly (string Name, int Outbound, int Inbound)[] _meshes =
        [("Istio", 15001, 15006), ("Linkerd", 4140, 4143)];

    /// <summary>Describes the mesh; null if there is none.</summary>
    /// <param name="network">The network.</param>
    /// <param name="ownPorts">The TCP ports of this node.</param>
    public static string? Find(IDatagramNetwork network, params ReadOnlySpan<int> ownPorts)
    {
        foreach (var (name, outbound, inbound) in _meshes)
        {
            if (ownPorts.ContainsAny(outbound, inbound))
                continue;
            if (network.HasTcpListener(outbound) && network.HasTcpListener(inbound))
                return $"a service mesh (the TCP ports {outbound} and {inbound} are open, as with the proxy of {name})";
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
