using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>Resolves host names.</summary>
internal static class HostNames
{
    private const int DiscardPort = 9;

    /// <summary>Resolves a peer's host name again. Its address may have changed. An IP address is its own result.</summary>
    /// <param name="network">The network that resolves names.</param>
    /// <param name="family">The preferred kind of addresses.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="current">The current address. It is kept if it is still among the results.</param>
    /// <param name="avoidsCurrent">Whether to choose another address than the current one, if possible.</param>
    /// <param name="claimed">
    /// The address that the peer has connected from, or null. It is tried first, because name servers return old addresses for a while.
    /// </param>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public static async Task<IPEndPoint> Resolve(
        IDatagramNetwork network, AddressFamily family, PeerAddress peer, IPAddress? current, bool avoidsCurrent, IPAddress? claimed = null)
    {
        if (IPAddress.TryParse(peer.Host, out var literal))
            return new(literal, peer.Port);
        if (claimed is not null && (current is null || !avoidsCurrent) && !IsOfThisMachine(claimed))
            return new(claimed, peer.Port);
        IPAddress[] addresses = [];
        try
        {
            addresses = WithoutLinkLocal(await network.Resolve(peer.Host).ConfigureAwait(false));
        }
        catch (SocketException) when (claimed is not null)
        {
            // The name server doesn't know the name any more, or not yet.
        }
        if (claimed is not null)
            addresses = [.. addresses.Union([claimed])];
        var index = Array.IndexOf(addresses, current);
        if (index < 0)
            return new(Prefer(addresses, family), peer.Port);
        return new(addresses[avoidsCurrent ? (index + 1) % addresses.Length : index], peer.Port);
    }

    /// <summary>Chooses an address of a host name.</summary>
    /// <param name="addresses">The addresses of the name.</param>
    /// <param name="family">The preferred kind. Names like localhost have both.</param>
    /// <exception cref="SocketException">The list is empty.</exception>
    public static IPAddress Prefer(IPAddress[] addresses, AddressFamily family)
    {
        addresses = WithoutLinkLocal(addresses);
        return addresses.FirstOrDefault(a => a.AddressFamily == family)
            ?? addresses.FirstOrDefault()
            ?? throw new SocketException((int)SocketError.HostNotFound);
    }

    // Nodes on the same machine seem to connect from the address of this node, whatever their own is.
    private static bool IsOfThisMachine(IPAddress address)
    {
        try
        {
            // This sends nothing. Binding would also succeed for other addresses, with Linux's ip_nonlocal_bind and under Wine.
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, DiscardPort);
            return IPAddress.IsLoopback(address) || address.Equals(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException)
        {
            return false;
        }
    }

    // A network adapter without a DHCP server has a link-local address. Other hosts can't reach it, although their name servers may know it.
    private static IPAddress[] WithoutLinkLocal(IPAddress[] addresses)
    {
        IPAddress[] others = [.. addresses.Where(a => !a.IsIPv6LinkLocal && a.GetAddressBytes() is not [169, 254, _, _])];
        return others.Length > 0 ? others : addresses;
    }
}
