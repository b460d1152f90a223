using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Who this node is for its peers, and how connections begin in both directions. Thread-safe.</summary>
internal sealed class Handshakes
{
    private readonly TransportCore _core;
    private readonly LocalIdentity _identity;
    private readonly byte[] _secret = RandomNumberGenerator.GetBytes(Cookie.KeySize);

    /// <param name="core">The transport, whose ports are bound.</param>
    /// <param name="advertise">Whether peers can dial its address.</param>
    public Handshakes(TransportCore core, bool advertise)
    {
        var (settings, tls, local) = (core.Settings, core.Tls, core.LocalAddress.HostAndPort);
        _core = core;
        _identity = new(core.Uid, settings.ClusterId, core.NodeName, advertise ? local : "")
        {
            Address = core.Remoting?.Addresses[0].HostAndPort ?? (advertise ? local : ""),
            System = core.Remoting is null ? "" : core.System.Name,
            ApplicationVersion = (uint)settings.ApplicationVersion,
            Features = Features.Always | (core.Remoting?.FeaturesWith(settings) ?? Features.None),
        };

        // The same after a restart of the process, so that peers detect the restart at once. Without an advertised address,
        // nothing distinguishes this node from others.
        var secret = settings.ResetSecret.Length > 0 ? settings.ResetSecret : tls?.ResetSecret ?? settings.ClusterId;
        var resetKey = advertise ? ListenerHandshake.DeriveResetKey(secret, local) : RandomNumberGenerator.GetBytes(
            Cookie.KeySize);
        var handshake = new ListenerHandshake(core.Protocol, _identity, RandomNumberGenerator.GetBytes(Cookie.KeySize), resetKey)
        {
            Tls = tls is null ? TlsPolicy.Refused : tls.Node.AcceptsPlain ? TlsPolicy.Allowed : TlsPolicy.Required,
        };
        Link = new EndpointLink(core, core.LocalAddress, core.Thread);
        Endpoint = new(core.Protocol, _identity, handshake, core.Connections, core.NewId, path =>
            tls!.Accept(path.ToString()!, Link.Wake))
        {
            AllowsRenewal = tls is { Node.HasMode: true },
            Refuses = dialer => core.Peers.Refuses(InboundLink.NameOf(dialer, dialer.ConnectionId), dialer.Uid)
                || (AliasOf(dialer) is { } alias && core.Peers.Refuses(alias, dialer.Uid)),
            HasAddress = wanted => PeerAddress.TryParseReceived(wanted, out var name)
                && (core.Remoting?.Addresses ?? [core.LocalAddress]).Any(own => own.IsSameAs(name)),
            WasRemoved = dialer => core.Remoting?.WasRemoved(InboundLink.NameOf(dialer, dialer.ConnectionId), dialer.Uid) == true,
            FindOtherAddress = dialed => AdvertisedAddress.IsOwn(core, dialed) ? null : local,
        };
    }

    /// <summary>Decides about dialers.</summary>
    public Endpoint<EndpointLink, InboundLink> Endpoint { get; }

    /// <summary>Wakes the listener actor, and queues the datagrams of TLS handshakes for it.</summary>
    public EndpointLink Link { get; }

    /// <summary>The probes of <see cref="SecondPath"/> that wait for the UID in their answer, by connection ID.</summary>
    public ConcurrentDictionary<ulong, TaskCompletionSource<ulong>> Probes { get; } = new();

    /// <summary>
    /// A name for the process of a dialer, under which a link reaches it over its own flow. Others can learn a UID, but not the
    /// series, so they can't get the same name.
    /// </summary>
    /// <returns>Null if the dialer only has version 1, or advertises no address.</returns>
    public PeerAddress? AliasOf(HelloInfo dialer) =>
        _core.Remoting is not null && dialer is { Series: not 0, AdvertisedAddress.Length: > 0 }
            ? PeerAddress.Unadvertised(SecretNumber($"alias {dialer.Uid} {dialer.Series} {dialer.IsOverFlow} {dialer.AdvertisedAddress}"))
            : null;

    /// <summary>Creates a connection, which dials later.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="sender">The link of its sender; null for a probe.</param>
    public OutboundConnection NewConnection(PeerAddress peer, EndpointLink? sender = null)
    {
        // A unix peer can't reach an IP address of this node with its socket, and the other way round. It answers the socket that
        // dials it. WebSockets have a direction, too: the other end may be unable to open one.
        var path = peer.IsUnadvertised ? _core.Peers.PathTo(peer) : null;
        var isUnix = path is null ? peer.UnixPath is not null : path.Source.Family == AddressFamily.Unix;
        var isWebSocket = path is null ? peer.NeedsConnection : path.Socket is StreamSocket { IsWebSocket: true };
        var isReachable = !isWebSocket && isUnix == (_core.LocalAddress.UnixPath is not null);

        // The rules for names apply to the address that an alias stands for.
        var name = peer.IsUnadvertised && _core.Peers.DialersAt(peer) is [var dialer, ..] ? dialer.Peer : peer;
        var identity = _identity with
        {
            AdvertisedAddress = isReachable ? _identity.AdvertisedAddress : "",
            SeriesWith = uid => SecretNumber($"series {uid} {name}"),
        };
        var dialed = name.IsUnadvertised || isWebSocket ? "" : name.HostAndPort;
        OutboundTls? tls = _core.Tls is { Node.DialsTls: true } context ? new(() =>
            context.Dial(name, () => sender?.Wake()), dialed) : null;
        return new(_core.Protocol, identity, _core.Connections.NewId, _core.NewId(), _core.Clock.Now, tls)
        {
            Refuses = uid => _core.Peers.Refuses(peer, uid) || _core.Peers.Refuses(name, uid),
            Owner = sender?.Owner,
        };
    }

    /// <summary>Always the same for a text, not 0, and unknown to other processes.</summary>
    private ulong SecretNumber(string text) => BitConverter.ToUInt64(HMACSHA256.HashData(_secret, Encoding.UTF8.GetBytes(text))) | 1;
}
