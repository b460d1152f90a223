using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// Prevents IP fragments. Datagrams above the path MTU are then lost or refused (EMSGSIZE), which path MTU discovery needs.
/// The socket also ignores the sizes that ICMP reports, because they can be forged.
/// </summary>
internal static class Fragmentation
{
    // IP_PMTUDISC_PROBE in linux/in.h. It sets the flag, and ignores the kernel's path MTU.
    private const int LinuxProbe = 3;

    /// <summary>Forbids fragments. Returns false if that doesn't work.</summary>
    public static bool TryDisable(Socket socket, SocketOptions options)
    {
        var isV6 = socket.AddressFamily == AddressFamily.InterNetworkV6;

        // A dual-mode socket needs the options of both versions.
        if (isV6 && !TryDisableV6(socket, options))
            return false;
        if (OperatingSystem.IsLinux())
            return options.TrySet(socket, SocketOption.LinuxMtuDiscover, LinuxProbe);
        var sendsV4 = !isV6 || socket.DualMode;
        return !sendsV4 || options.TrySet(socket, SocketOption.DontFragment, 1);
    }

    /// <summary>
    /// Forbids fragments, and returns the largest datagram that a socket may then send. If the system would fragment, a probe of
    /// any size would arrive. So the socket itself must refuse more than the safe size (RFC 8899, section 4.5).
    /// </summary>
    public static int Prevent(Socket socket, bool isConnected, SocketBuffers buffers)
    {
        if (socket.AddressFamily == AddressFamily.Unix)
            return int.MaxValue;
        var local = ((IPEndPoint)socket.LocalEndPoint!).Address;
        var remote = isConnected ? ((IPEndPoint)socket.RemoteEndPoint!).Address : null;
        var staysOnMachine = IPAddress.IsLoopback(local) || local.Equals(remote);
        return TryDisable(socket, buffers.Options) || staysOnMachine ? int.MaxValue : buffers.SafeDatagram;
    }

    private static bool TryDisableV6(Socket socket, SocketOptions options) => OperatingSystem.IsLinux()
        ? options.TrySet(socket, SocketOption.LinuxMtuDiscoverV6, LinuxProbe)
        : options.TrySet(socket, SocketOption.DontFragmentV6, 1);
}
