using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Security.Cryptography;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Who this node is for its peers, and how connections begin in both directions. Thread-safe.</summary>
internal sealed class Handshakes
{
    private readonly TransportCore _core;
    private readonly LocalIdentity _identity;

    /// <param name="core">The transport, whose ports are bound.</param>
    /// <param name="advertise">Whether peers can dial its address.</param>
    public Handshakes(TransportCore core, bool advertise)
    {
        var (settings, tls, local) = (core.Settings, core.Tls, core.LocalAddress.HostAndPort);
        _core = core;
        _identity = new(core.Uid, settings.ClusterId, core.NodeName, advertise ? local : "")
        {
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
            Tls = tls is null ? TlsPolicy.Refused : tls.AcceptsPlain ? TlsPolicy.Allowed : TlsPolicy.Required,
        };
        Link = new EndpointLink(core, core.LocalAddress, core.Thread);
        Endpoint = new(core.Protocol, _identity, handshake, core.Connections, core.NewId, path =>
            tls!.Accept(path.ToString()!, Link.Wake))
        {
            AllowsRenewal = tls?.Keys is not null,
            Refuses = dialer => core.Peers.Refuses(InboundLink.NameOf(dialer, dialer.ConnectionId), dialer.Uid),
            WasRemoved = dialer => core.Remoting?.WasRemoved(InboundLink.NameOf(dialer, dialer.ConnectionId), dialer.Uid) == true,
            FindOtherAddress = dialed => AdvertisedAddress.IsOwn(core, dialed) ? null : local,
        };
    }

    /// <summary>Decides about dialers.</summary>
    public Endpoint<EndpointLink, InboundLink> Endpoint { get; }

    /// <summary>Wakes the listener actor, and queues the datagrams of TLS handshakes for it.</summary>
    public EndpointLink Link { get; }

    /// <summary>The probes of <see cref="SecondPath"/> that wait for their answer, by connection ID.</summary>
    public ConcurrentDictionary<ulong, TaskCompletionSource> Probes { get; } = new();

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
        var identity = isReachable ? _identity : _identity with { AdvertisedAddress = "" };
        var dialed = peer.IsUnadvertised || isWebSocket ? "" : peer.HostAndPort;
        OutboundTls? tls = _core.Tls is { DialsTls: true } context ? new(() =>
            context.Dial(peer, () => sender?.Wake()), dialed) : null;
        return new(_core.Protocol, identity, _core.Connections.NewId, _core.NewId(), _core.Clock.Now, tls)
        {
            Refuses = uid => _core.Peers.Refuses(peer, uid),
            Owner = sender?.Owner,
        };
    }
}
