using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>What an address says about where a peer is.</summary>
internal static class PeerLocation
{
    /// <summary>
    /// Whether a peer is on this machine. The system sends to an address of this machine from the same address.
    /// </summary>
    public static bool IsSameMachine(IPEndPoint remote, IPEndPoint local) =>
        IPAddress.IsLoopback(remote.Address) || remote.Address.Equals(local.Address);

    /// <summary>Whether it is the address of a single host.</summary>
    public static bool IsUnicast(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6
        ? !address.IsIPv6Multicast && !address.Equals(IPAddress.IPv6Any)
            && (!address.IsIPv4MappedToIPv6 || IsUnicast(address.MapToIPv4()))
        : address.GetAddressBytes()[0] is > 0 and < 224;
}
