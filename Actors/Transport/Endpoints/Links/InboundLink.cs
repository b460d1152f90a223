using System.Net;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>A connection from a peer to this node. It is in the connection table and outlives its receiver actor.</summary>
internal sealed class InboundLink : EndpointLink, IInboundLink
{
    private ArrivalPath? _welcomeRequest;
    private InboundEvent? _happened;

    public InboundLink(TransportCore core, InboundConnection connection)
        : base(core, NameOf(connection), ThreadFor(core, NameOf(connection)))
    {
        var path = (ArrivalPath)connection.ValidatedPath!;
        Connection = connection;
        connection.Owner = Owner;
        AcceptedAt = core.Clock.Now.Value;
        Host = HostCounts.HostOf(path.Source);
        Machine = path.Source is ActorAddress node && IPAddress.TryParse(node.Actor.Path.Address.Host, out var ip)
            ? HostCounts.HostOf(new IPEndPoint(ip, 0).Serialize())
            : Host;
        Introducer = new Introducer(Host, Peer, core);
        Path = path;
        IsWebSocket = path.Socket is StreamSocket { IsWebSocket: true };
        Alias = IsWebSocket || Peer.IsUnadvertised ? null : core.Handshakes.AliasOf(connection.Peer);

        // An encrypted Welcome is a part of the handshake.
        _welcomeRequest = connection.Peer.IsEncrypted ? null : path;
        Decoder = NewDecoder();
    }

    /// <summary>Owned by the receiver actor.</summary>
    public InboundConnection Connection { get; }

    /// <summary>Owned by the receiver actor.</summary>
    public MessageDecoder Decoder { get; }

    /// <inheritdoc cref="Handshakes.AliasOf"/>
    public PeerAddress? Alias { get; }

    /// <summary>Whether it arrives on a flow that the peer has opened. One that began on a flow of this node may have moved.</summary>
    public bool HasOwnFlow => Alias is not null && (!Connection.Peer.IsOverFlow || ReferenceEquals(Path.Socket, Core.Listener));

    /// <summary>The thumbprint of the peer's certificate; empty if it has sent none; null without TLS.</summary>
    public string? Certificate { get; init; }

    /// <summary>Whether datagrams still arrive. A peer that crashes or dials again leaves a silent connection.</summary>
    public bool IsActive =>
        Core.Clock.Now.Value - Math.Max(LastTurn, AcceptedAt) < 2 * MonotonicNanos.ToNanos(Core.Settings.UnreachableTimeout);

    /// <summary>Those of the handshake whose keys are in use; null without TLS. Thread-safe.</summary>
    public PeerCredentials? Credentials => (Connection.Peer.Protection as PacketSeal)?.Credentials as PeerCredentials;

    /// <summary>
    /// Whether the connection began on a WebSocket. Such a peer is no node of Akka's remoting, and only reaches the recipients
    /// that the application has registered.
    /// </summary>
    public bool IsWebSocket { get; }

    /// <summary>When the connection was accepted, in nanoseconds on the transport's clock.</summary>
    public long AcceptedAt { get; }

    /// <summary>The dialer's host, as in <see cref="HostCounts"/>.</summary>
    public ulong Host { get; }

    /// <summary>
    /// Like <see cref="Host"/>, but the same over UDP and over Akka's TCP if the dialer's address is an IP address. Answers over
    /// TCP go to that address.
    /// </summary>
    public ulong Machine { get; }

    /// <summary>Limits what this node sends to peers that messages of this connection name. Thread-safe.</summary>
    public Introducer Introducer { get; }

    /// <summary>
    /// The next event of the connection, until <see cref="OnHandled"/> is called; null if there is none. Owned by the receiver
    /// actor.
    /// </summary>
    public InboundEvent? Happened => _happened ??= Connection.PollEvent(out var next) ? next : null;

    /// <summary>State of Akka's remoting for this connection. Owned by the receiver actor.</summary>
    public object? RemotingState { get; set; }

    /// <summary>Called once after the current turn has processed all received datagrams. Owned by the receiver actor.</summary>
    public Action? AfterReceiving { get; set; }

    /// <summary>The validated path to the peer, used for acknowledgements. Thread-safe.</summary>
    public ArrivalPath Path { get; set; }

    /// <summary>
    /// Requests another Welcome, because the dialer repeated its Hello: the first Welcome was lost, or the dialer's address
    /// changed. Thread-safe.
    /// </summary>
    /// <param name="path">The source of the Hello and destination of the Welcome.</param>
    public void RequestWelcome(object path)
    {
        if (!Connection.Peer.IsEncrypted)
        {
            Volatile.Write(ref _welcomeRequest, (ArrivalPath)path);
            Wake();
        }
    }

    public MessageDecoder NewDecoder() =>
        new(this, Core.Recipients, Core.Counters, Core.Reports, Core.Protocol.MaximumMessageSize, Core.HandlerLock);

    /// <summary>
    /// A channel back to the dialer. It is limited like all peers that only received messages name. Thread-safe.
    /// </summary>
    public PeerChannel OpenReply(ChannelKind kind, string recipient) =>
        new(Core, Peer, kind, recipient, replyTo: null, Introducer) { IsTraced = true };

    public void Evict()
    {
        Core.Peers.Unlist(this);
        Actor?.Tell(EndLink.Instance, ActorRefs.NoSender);
    }

    /// <summary>Returns the destination of the requested Welcome and clears the request; null if there is none.</summary>
    public ArrivalPath? TakeWelcomeRequest() => Interlocked.Exchange(ref _welcomeRequest, null);

    public void OnHandled() => _happened = null;

    /// <summary>The turn has processed all received datagrams.</summary>
    public void OnReceiveCompleted()
    {
        if (AfterReceiving is { } after)
        {
            AfterReceiving = null;
            after();
        }
    }

    /// <summary>
    /// The address that identifies a dialer: the advertised one, or a name made from the connection ID. The UID is unsuitable,
    /// because other hosts can learn it and claim it to get the replies.
    /// </summary>
    public static PeerAddress NameOf(HelloInfo hello, ulong connectionId) =>
        PeerAddress.TryParseReceived(hello.AdvertisedAddress, out var advertised) && advertised.CanBeDialed
            ? advertised
            : PeerAddress.Unadvertised(connectionId);

    // A dialer's next connection continues where the last one has ended, so their turns must not overlap.
    private static EndpointThread? ThreadFor(TransportCore core, PeerAddress peer) =>
        core.Threads?.Take(EndpointKind.Receiver, core.Peers.DialersAt(peer) is [var last, ..] ? last.Thread : null);

    // A client of a gateway can't claim the address of a node.
    private static PeerAddress NameOf(InboundConnection connection) => connection.ValidatedPath switch
    {
        ArrivalPath { Gateway: { } gateway } => gateway,
        ArrivalPath { Socket: StreamSocket { IsWebSocket: true } } => PeerAddress.Unadvertised(connection.LocalConnectionId),
        _ => NameOf(connection.Peer, connection.LocalConnectionId),
    };
}
