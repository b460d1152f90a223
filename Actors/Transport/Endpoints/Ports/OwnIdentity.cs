using System.Security.Cryptography;
using System.Text;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Endpoints;

/// <summary>Who this node is for its peers. Thread-safe after <see cref="OnBound"/>.</summary>
internal sealed class OwnIdentity(NodeServices services, ListenerSocket listener)
{
    private readonly byte[] _secret = RandomNumberGenerator.GetBytes(Cookie.KeySize);

    /// <summary>The address of this node. Null until the ports are bound.</summary>
    public PeerAddress Address { get; private set; } = null!;

    /// <summary>Whether peers can dial that address.</summary>
    public bool IsAdvertised => Announced.AdvertisedAddress.Length > 0;

    /// <summary>What handshakes say about this node.</summary>
    public LocalIdentity Announced { get; private set; } = new(services.Uid, services.Settings.ClusterId, services.NodeName, "");

    /// <summary>The ports are bound, so the address is known.</summary>
    public void OnBound()
    {
        var remoting = services.Remoting;
        Address = AdvertisedAddress.Of(services.Settings, listener.LocalEndPoint, out var isAdvertised);
        var advertised = isAdvertised ? Address.HostAndPort : "";
        var ofRemoting = remoting?.FeaturesWith(services.Settings) ?? Features.None;
        var lacksBatches = listener.IsOpen && !listener.SendsBatches;
        Announced = Announced with
        {
            AdvertisedAddress = advertised,
            Address = remoting?.Addresses[0].HostAndPort ?? advertised,
            System = remoting is null ? "" : services.System.Name,
            ApplicationVersion = (uint)services.Settings.ApplicationVersion,
            Features = Features.Always | ofRemoting | (lacksBatches ? Features.NoBatches : Features.None),
        };
    }

    /// <summary>Whether a peer may mean this node by an address that it has dialed.</summary>
    public bool IsDialedAs(string dialed) => AdvertisedAddress.IsOwn(dialed, Address, listener.LocalEndPoint);

    /// <summary>Whether messages that name an address are for this node. Other ways to reach it don't count.</summary>
    public bool HasAddress(string wanted) => PeerAddress.TryParseReceived(wanted, out var name)
        && (services.Remoting?.Addresses ?? [Address]).Any(own => own.IsSameAs(name));

    /// <summary>
    /// A name for the process of a dialer, under which a link reaches it over its own flow. Others can learn a UID, but not the
    /// series, so they can't get the same name.
    /// </summary>
    /// <returns>Null if the dialer names no series, advertises no address, or needs no such name.</returns>
    public PeerAddress? AliasOf(HelloInfo dialer)
    {
        if (dialer is not { Series: not 0, AdvertisedAddress.Length: > 0 })
            return null;

        // Channels only need it for a dialer that has no usable address.
        var claimsAny = PeerAddress.TryParseReceived(dialer.AdvertisedAddress, out var claimed)
            && AdvertisedAddress.IsAny(claimed);
        if (services.Remoting is null && !claimsAny)
            return null;
        return PeerAddress.Unadvertised(
            SecretNumber($"alias {dialer.Uid} {dialer.Series} {dialer.IsOverFlow} {dialer.AdvertisedAddress}"));
    }

    /// <summary>The number by which a process recognizes the connections from this node that replace each other.</summary>
    public ulong SeriesWith(ulong uid, PeerAddress name) => SecretNumber($"series {uid} {name}");

    /// <summary>Always the same for a text, not 0, and unknown to other processes.</summary>
    private ulong SecretNumber(string text) =>
        BitConverter.ToUInt64(HMACSHA256.HashData(_secret, Encoding.UTF8.GetBytes(text))) | 1;
}
