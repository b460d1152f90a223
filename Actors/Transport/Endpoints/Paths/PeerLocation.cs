using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ActorUdp.Configuration;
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
        var host = HostsOf(link.Core.Inbound.Where(dialer => dialer.Peer == link.Peer || link.DialLimits.Contains(dialer.Introducer)))
            .OrderByDescending(IPAddress.IsLoopback)
            .FirstOrDefault();
        return host is null ? null : new IPEndPoint(host, endPoint.Port);
    }

    /// <summary>
    /// Where the process is that has connected last and advertises a peer's address; null if there is none. Name servers return the old address of a
    /// restarted node for a while, and with Akka's own remoting it gets its answers nevertheless. Whoever can connect to a node of Akka is trusted
    /// anyway. The users of channels aren't.
    /// </summary>
    public static Hint? HintFor(PeerLink link) => link.Core.Remoting is not { } remoting ? null : link.Core.Peers.DialersAt(link.Peer)
        .Where(dialer => dialer.Path.Source is not NamedAddress)

        // With an alias, Akka's messages can use the flow of the process instead. For a member, a dial is better.
        .Where(dialer => dialer.Connection.Peer.Series == 0 || link.Node?.IsUsed != true || remoting.IsMember(link.Peer, dialer.Connection.Peer.Uid))
        .Select(dialer => new Hint(HostOf(dialer), dialer.Connection.Peer.Uid))
        .FirstOrDefault();

    private static IEnumerable<IPAddress> HostsOf(IEnumerable<InboundLink> dialers) => dialers
        .Where(dialer => dialer.Path.Source is not NamedAddress)
        .OrderByDescending(dialer => dialer.AcceptedAt)
        .Select(HostOf);

    private static IPAddress HostOf(InboundLink dialer) =>
        ArrivalPath.EndPointOf(dialer.Path.Source).Address is var address && address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <summary>Whether a peer is on this machine. The system sends to an address of this machine from the same address.</summary>
    public static bool IsSameMachine(IPEndPoint remote, IPEndPoint local) =>
        IPAddress.IsLoopback(remote.Address) || remote.Address.Equals(local.Address);

    /// <summary>Whether dialing a peer may send datagrams to another machine.</summary>
    public static bool MayBeOtherMachine(PeerAddress peer)
    {
        if (peer.IsUnadvertised || peer.NeedsConnection || peer.UnixPath is not null)
            return false;
        return IPAddress.TryParse(peer.Host, out var address)
            ? !IPAddress.IsLoopback(address) && !AdvertisedAddress.IsAny(address)
            : !peer.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether it is the address of a single host.</summary>
    public static bool IsUnicast(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6
        ? !address.IsIPv6Multicast && !address.Equals(IPAddress.IPv6Any) && (!address.IsIPv4MappedToIPv6 || IsUnicast(address.MapToIPv4()))
        : address.GetAddressBytes()[0] is > 0 and < 224;
}

/// <summary>The address that this node advertises to its peers.</summary>
internal static class AdvertisedAddress
{
    // How long the addresses of this machine are remembered, in milliseconds. A dialer that is refused meanwhile tries again.
    private const long ListInterval = 5_000;

    private static Interfaces? _interfaces;

    /// <param name="settings">The transport's settings.</param>
    /// <param name="bound">The local address of the listener's socket.</param>
    /// <param name="advertise">
    /// False if no usable address is known. Peers then reply on the path that this node's datagrams take.
    /// </param>
    public static PeerAddress Of(UdpSettings settings, IPEndPoint bound, out bool advertise)
    {
        var named = settings.PublicHostname.Length > 0;
        advertise = settings.Advertise && (named || !IsAny(bound.Address));
        if (bound is UnixEndPoint)
            return new PeerAddress(bound.ToString(), 0);
        var host = named ? settings.PublicHostname : bound.Address.ToString();
        return new PeerAddress(host, settings.PublicPort != 0 ? settings.PublicPort : bound.Port);
    }

    /// <summary>
    /// Whether a peer means this node by an address that it dialed. A host name can't be compared with an IP address, and a
    /// short host name equals a full one.
    /// </summary>
    /// <param name="core">The transport.</param>
    /// <param name="dialed">"host:port", or empty if the peer doesn't know it.</param>
    public static bool IsOwn(TransportCore core, string dialed)
    {
        if (dialed.Length == 0)
            return true;
        var bound = core.Listener.LocalEndPoint;
        var isAddress = PeerAddress.TryParseReceived(dialed, out var address);
        if (bound is UnixEndPoint || address?.UnixPath is not null)
            return address == core.LocalAddress || dialed == bound.ToString();
        if (!isAddress || (address!.Port != core.LocalAddress.Port && address.Port != bound.Port))
            return false;
        var host = core.LocalAddress.Host;
        if (IPAddress.TryParse(address.Host, out var ip))
        {
            return !IPAddress.TryParse(host, out var own) || IsSame(ip, own) || IsSame(ip, bound.Address)
                || (IsAny(bound.Address) && (IPAddress.IsLoopback(ip) || IsLocal(ip)));
        }
        return IPAddress.TryParse(host, out _) || IsSameName(address.Host, host) || IsSameName(host, address.Host);
    }

    /// <summary>Whether an address means all addresses of a machine, so that each machine understands itself.</summary>
    public static bool IsAny(PeerAddress address) => IPAddress.TryParse(address.Host, out var ip) && IsAny(ip);

    public static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static bool IsLocal(IPAddress address)
    {
        // Anyone can dial, and listing the interfaces takes milliseconds.
        if (_interfaces is not { } known || Environment.TickCount64 - known.ListedAt >= ListInterval)
        {
            var all = NetworkInterface.GetAllNetworkInterfaces().SelectMany(device => device.GetIPProperties().UnicastAddresses);
            _interfaces = known = new([.. all.Select(own => own.Address)], Environment.TickCount64);
        }
        return known.Addresses.Any(own => IsSame(own, address));
    }

    // The zone of a link-local address, as in fe80::1%2, is a number that each host chooses.
    private static bool IsSame(IPAddress a, IPAddress b) => a.GetAddressBytes().AsSpan().SequenceEqual(b.GetAddressBytes());

    private static bool IsSameName(string name, string full) =>
        full.StartsWith(name, StringComparison.OrdinalIgnoreCase) && (full.Length == name.Length || full[name.Length] == '.');

    private sealed record Interfaces(IPAddress[] Addresses, long ListedAt);
}
