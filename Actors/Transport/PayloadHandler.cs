using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Sockets;

namespace ActorUdp;

/// <summary>
/// Receives the messages for a name without copying or allocating. It runs on the transport's thread, so all peers wait for it:
/// it must be fast and never block. Several such threads call handlers one at a time.
/// See <see cref="UdpTransport.Register(string, PayloadHandler)"/>.
/// </summary>
/// <param name="message">The message. It is valid until the handler returns.</param>
public delegate void PayloadHandler(in ReceivedPayload message);

/// <summary>A received message that refers to the receive buffer, for a <see cref="PayloadHandler"/>.</summary>
public readonly ref struct ReceivedPayload
{
    private readonly InboundHeading _heading;

    internal ReceivedPayload(PeerAddress peer, InboundHeading heading, ChannelKind channel, ReadOnlySpan<byte> payload)
    {
        _heading = heading;
        Peer = peer;
        Channel = channel;
        Payload = payload;
    }

    /// <summary>The connection that the message came on.</summary>
    internal InboundLink Link => _heading.Link;

    /// <summary>The decoder of that connection.</summary>
    internal MessageDecoder Decoder => _heading.Decoder;

    /// <summary>The host that the connection comes from, as in <see cref="HostCounts"/>.</summary>
    internal ulong Host => _heading.Link.Host;

    /// <summary>The sent bytes.</summary>
    public ReadOnlySpan<byte> Payload { get; }

    /// <summary>The kind of channel that carried the message.</summary>
    public ChannelKind Channel { get; }

    /// <summary>The node that sent the message.</summary>
    public PeerAddress Peer { get; }

    /// <summary>
    /// The channel for replies, or null if the sender wants none. It stays valid after the handler has returned. It is created
    /// when it is first read, and then reused.
    /// </summary>
    public PeerChannel? ReplyTo => _heading.ReplyTo;
}
