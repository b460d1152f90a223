using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>The address that the datagrams of a process come from. It only counts for that process.</summary>
internal sealed record AddressHint(IPAddress Address, ulong Uid);

/// <summary>Where to dial a peer.</summary>
/// <param name="EndPoint">The address.</param>
/// <param name="Hint">The hint that it comes from; null if the name or the configuration has it.</param>
internal sealed record Resolved(IPEndPoint EndPoint, AddressHint? Hint = null);

/// <summary>Resolves host names.</summary>
internal static class HostNames
{
    /// <summary>Resolves a peer's host name again. Its address may have changed. An IP address is its own result.</summary>
    /// <param name="network">The network that resolves names.</param>
    /// <param name="family">The preferred kind of addresses.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="current">The current address. It is kept if it is still among the results.</param>
    /// <param name="avoidsCurrent">Whether to choose another address than the current one, if possible.</param>
    /// <param name="hint">It is tried first, because name servers return old addresses for a while. May be null.</param>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public static async Task<Resolved> Resolve(
        IDatagramNetwork network, AddressFamily family, PeerAddress peer,
        IPAddress? current, bool avoidsCurrent, AddressHint? hint = null)
    {
        if (IPAddress.TryParse(peer.Host, out var literal))
            return new(new(literal, peer.Port));

        // Nodes on the same machine seem to connect from the address of this node, whatever their own is.
        if (hint is not null && (current is null || !avoidsCurrent) && !network.IsOfThisMachine(hint.Address))
            return new(new(hint.Address, peer.Port), hint);
        IPAddress[] named = [];
        try
        {
            named = WithoutLinkLocal(await network.Resolve(peer.Host).ConfigureAwait(false));
        }
        catch (SocketException) when (hint is not null)
        {
            // The name server doesn't know the name any more, or not yet.
        }
        var addresses = hint is null ? named : [.. named.Union([hint.Address])];
        var index = Array.IndexOf(addresses, current);
        var chosen = index < 0 ? Prefer(addresses, family) : addresses[avoidsCurrent ? (index + 1) % addresses.Length : index];
        return new(new(chosen, peer.Port), named.Contains(chosen) ? null : hint);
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

    // A network adapter without a DHCP server has a link-local address. Other hosts can't reach it, although their name servers
    // may know it.
    private static IPAddress[] WithoutLinkLocal(IPAddress[] addresses)
    {
        IPAddress[] others = [.. addresses.Where(a => !a.IsIPv6LinkLocal && a.GetAddressBytes() is not [169, 254, _, _])];
        return others.Length > 0 ? others : addresses;
    }
}
