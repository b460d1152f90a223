using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using static ActorUdp.Sockets.Linux.LibC;

namespace ActorUdp.Sockets.Linux;

/// <summary>
/// Reads and sets the local address of a datagram with the control messages IP_PKTINFO, see ip(7), and IPV6_PKTINFO, see RFC
/// 3542. Dual-mode sockets use the latter for both families, with IPv4-mapped addresses.
/// </summary>
internal static class PacketInformation
{
    /// <summary>The space that the control message needs.</summary>
    public static int Space { get; } = ControlSpace(20);

    /// <summary>Whether a socket is bound to all addresses, so that the system would choose the address to send from.</summary>
    public static bool IsNeeded(IPEndPoint bound) =>
        bound.Address.Equals(IPAddress.Any) || bound.Address.Equals(IPAddress.IPv6Any);

    /// <summary>Makes the socket report the local address of each received datagram, if the system supports it.</summary>
    public static void Enable(Socket socket, SocketOptions options)
    {
        var isV6 = socket.AddressFamily == AddressFamily.InterNetworkV6;
        options.TrySet(socket, isV6 ? SocketOption.LinuxPacketInfoV6 : SocketOption.LinuxPacketInfo, 1);
    }

    /// <summary>Reads the local address if the control message contains it.</summary>
    public static bool TryRead(int level, int type, ReadOnlySpan<byte> payload, ref LocalAddress local)
    {
        if (level == SolIp && type == IpPacketInfo && MemoryMarshal.TryRead(payload, out PacketInfo four))
        {
            // For broadcasts, this is the address to reply from.
            local = new LocalAddress(four.Local, 0, 0);
            return true;
        }
        if (level == SolIpV6 && type == IpV6PacketInfo && MemoryMarshal.TryRead(payload, out PacketInfoV6 six))
        {
            // Multicast addresses can't be used to send.
            var isMulticast = payload[0] == 0xff;
            var isLinkLocal = payload[0] == 0xfe && (payload[1] & 0xc0) == 0x80;
            local = isMulticast ? default : new LocalAddress(six.LocalFirst, six.LocalLast, isLinkLocal ? six.Interface : 0);
            return true;
        }
        return false;
    }

    /// <summary>Sets the local address to send from. Writes nothing if it is unknown.</summary>
    /// <param name="control">The writer for the control message.</param>
    /// <param name="to">The destination.</param>
    public static void Write(ref ControlWriter control, SocketAddress? to)
    {
        var local = PathAddress.LocalOf(to);
        if (local == default)
            return;
        if (to!.Family == AddressFamily.InterNetwork)
        {
            control.Add(SolIp, IpPacketInfo, new PacketInfo { Local = (uint)local.First });
        }
        else
        {
            control.Add(
                SolIpV6,
                IpV6PacketInfo,
                new PacketInfoV6 { LocalFirst = local.First, LocalLast = local.Last, Interface = local.Interface });
        }
    }
}
