using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Where peers are.</summary>
internal static class PeerLocation
{
    /// <summary>
    /// Returns where datagrams to a peer must be sent. This differs from its address if that is 0.0.0.0 or ::, as for Akka nodes without a hostname.
    /// The application means this machine with it, and a received message means the machine of its sender.
    /// </summary>
    /// <param name="link">The link to the peer.</param>
    /// <param name="endPoint">Its address, or that of its host name.</param>
    /// <returns>Null if only received messages name the peer, and their connections have ended or use Akka's own remoting.</returns>
    public static IPEndPoint? Find(PeerLink link, IPEndPoint endPoint)
    {
        if (endPoint is UnixEndPoint || !AdvertisedAddress.IsAny(endPoint.Address))
            return endPoint;
        if (link.IsRequested)
        {
            var loopback = endPoint.Address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : IPAddress.Loopback;
            return new IPEndPoint(loopback, endPoint.Port);
        }

        // Any host can claim to be this peer. It must not get the replies to one on this machine.
        var host = HostsOf(link.Core.Inbound.Where(dialer => dialer.Peer == link.Peer || link.Introductions.Contains(dialer.Introducer)))
            .OrderByDescending(IPAddress.IsLoopback)
            .FirstOrDefault();
        return host is null ? null : new IPEndPoint(host, endPoint.Port);
    }

    /// <summary>
    /// Where the node is that has connected last and advertises a peer's address; null if there is none. Name servers return the old address of a
    /// restarted node for a while, and with Akka's own remoting it gets its answers nevertheless. Whoever can connect to a node of Akka is trusted
    /// anyway. The users of channels aren't.
    /// </summary>
    public static IPAddress? ClaimedBy(PeerLink link) =>
        link.Core.Remoting is null ? null : HostsOf(link.Core.Peers.DialersAt(link.Peer)).FirstOrDefault();

    private static IEnumerable<IPAddress> HostsOf(IEnumerable<InboundLink> dialers) => dialers
        .Where(dialer => dialer.Path.Source is not NamedAddress)
        .OrderByDescending(dialer => dialer.AcceptedAt)
        .Select(dialer => ArrivalPath.EndPointOf(dialer.Path.Source).Address)
        .Select(address => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    /// <summary>Whether a peer is on this machine. The system sends to an address of this machine from the same address.</summary>
    public static bool IsSameMachine(IPEndPoint remote, IPEndPoint local) =>
        IPAddress.IsLoopback(remote.Address) || remote.Address.Equals(local.Address);

    /// <summary>Whether it is the address of a single host.</summary>
    public static bool IsUnicast(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6
        ? !address.IsIPv6Multicast && !address.Equals(IPAddress.IPv6Any) && (!address.IsIPv4MappedToIPv6 || IsUnicast(address.MapToIPv4()))
        : address.GetAddressBytes()[0] is > 0 and < 224;
}
