using System.Net;
using System.Net.NetworkInformation;
using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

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
    /// <param name="dialed">"host:port", or empty if the peer doesn't know it.</param>
    /// <param name="advertised">The address that this node advertises.</param>
    /// <param name="bound">The local address of the listener's socket.</param>
    public static bool IsOwn(string dialed, PeerAddress advertised, IPEndPoint bound)
    {
        if (dialed.Length == 0)
            return true;
        var isAddress = PeerAddress.TryParseReceived(dialed, out var address);
        if (bound is UnixEndPoint || address?.UnixPath is not null)
            return address == advertised || dialed == bound.ToString();
        if (!isAddress || (address!.Port != advertised.Port && address.Port != bound.Port))
            return false;
        var host = advertised.Host;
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
