using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Creates the connections that this node dials. Thread-safe.</summary>
internal sealed class ConnectionFactory(
    NodeServices services, OwnIdentity identity, InboundLinks inbound, RefusedPeers refused,
    ConnectionTable<EndpointLink, InboundLink> connections)
{
    /// <summary>Creates a connection, which dials later.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="sender">The link of its sender; null for a probe.</param>
    public OutboundConnection Create(PeerAddress peer, EndpointLink? sender = null)
    {
        var flow = peer.IsUnadvertised ? inbound.PathTo(peer) : null;
        var isUnix = flow is null ? peer.UnixPath is not null : flow.Source.Family == AddressFamily.Unix;
        var isWebSocket = flow is null ? peer.NeedsConnection : flow.Socket is TcpDatagramSocket { IsWebSocket: true };

        // A unix peer can't reach an IP address of this node with its socket, and the other way round. It answers the socket that
        // dials it. WebSockets have a direction, too: the other end may be unable to open one.
        var isOwnAddressUnix = identity.Address?.UnixPath is not null;
        var canDialBack = !isWebSocket && isUnix == isOwnAddressUnix;

        // The rules for names apply to the address that an alias stands for.
        var name = inbound.NameOf(peer);
        var announced = identity.Announced with
        {
            AdvertisedAddress = canDialBack ? identity.Announced.AdvertisedAddress : "",
            SeriesWith = uid => identity.SeriesWith(uid, name),
        };
        var dialed = name.IsUnadvertised || isWebSocket ? "" : name.HostAndPort;
        var tls = services.Tls is { Node.DialsTls: true } context
            ? new OutboundTls(() => context.Dial(name, () => sender?.Wake()), dialed)
            : null;
        return new(services.Protocol, announced, connections.NewId, services.NewId(), services.Clock.Now, tls)
        {
            Refuses = uid => refused.IsBlocked(peer, uid) || refused.IsBlocked(name, uid),
            Owner = sender?.Owner,
        };
    }

    /// <summary>A single Hello, which creates nothing at the peer. Its answer has the ID, and shows who runs there.</summary>
    public (ulong Id, byte[] Hello) CreateProbe(PeerAddress peer)
    {
        var dial = Create(peer);
        dial.Open(services.Clock.Now);
        var buffer = new byte[services.Protocol.LargestDatagram];
        var length = dial.PollTransmit(buffer, services.Clock.Now);
        return (dial.LocalConnectionId, buffer[..length]);
    }
}
