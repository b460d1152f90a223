using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// A peer's address together with the local address that received its datagrams. A socket that is bound to all addresses sends
/// replies from that local address if the system supports it. A peer with a connected socket doesn't receive them from any other
/// address.
/// </summary>
internal sealed class PathAddress(AddressFamily family, int size) : SocketAddress(family, size)
{
    /// <summary>The local address.</summary>
    public LocalAddress Local { get; set; }

    /// <summary>The local address of a <see cref="PathAddress"/>. The default for other addresses.</summary>
    public static LocalAddress LocalOf(SocketAddress? address) => address is PathAddress path ? path.Local : default;
}

/// <summary>An address of this machine. With the default, the system chooses one.</summary>
/// <param name="First">The first 4 or 8 bytes of the address in network order. The other bytes are 0.</param>
/// <param name="Last">The last 8 bytes of an IPv6 address. Otherwise 0.</param>
/// <param name="Interface">The interface index of a link-local address. Otherwise 0.</param>
internal readonly record struct LocalAddress(ulong First, ulong Last, int Interface);
