using System.Collections.Concurrent;
using System.Net;
using ActorUdp.Protocol;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// A connection that a peer has dialed. It is in <see cref="InboundLinks"/>, and outlives a restart of its receiver actor.
/// Thread-safe, unless a member belongs to that actor.
/// </summary>
internal sealed class InboundLink : EndpointLink, IInboundLink
{
    private readonly InboundLinks _links;
    private ArrivalPath? _welcomeRequest;
    private InboundEvent? _nextEvent;
    private SocketBudget.Usage _budgetUsage;
    private long _heardAt = long.MinValue / 2;
    private long _succeededAt = long.MinValue;
    private int _stuckSenders;
    private volatile bool _isKeptOut;
    private ConcurrentQueue<Action>? _afterDelivery;

    public InboundLink(
        NodeServices services, EndpointThreads threads, EndpointThread? thread, InboundLinks links, InboundConnection connection)
        : base(services, threads, thread)
    {
        _links = links;
        Connection = connection;
        connection.Owner = Owner;
        connection.Memory.Wake = Wake;
        Peer = NameOf(connection);
        Path = (ArrivalPath)connection.ValidatedPath!;
        HasUsedUdp = !Path.IsTcp;
        AcceptedAt = services.Clock.Now.Value;
        Host = HostCounts.HostOf(Path.Source);
        Introducer = new Introducer(Host, Peer, links.Introductions, services.Settings);
        IsWebSocket = Path.Socket is TcpDatagramSocket { IsWebSocket: true };

        // An encrypted Welcome is a part of the handshake.
        _welcomeRequest = connection.Peer.IsEncrypted ? null : Path;
    }

    /// <summary>Owned by the receiver actor.</summary>
    public InboundConnection Connection { get; }

    /// <summary>The peer's address, or a name made from the connection ID if the peer advertises none.</summary>
    public PeerAddress Peer { get; }

    /// <inheritdoc cref="OwnIdentity.AliasOf"/>
    public PeerAddress? Alias
    {
        get;
        init => field = IsWebSocket || Peer.IsUnadvertised ? null : value;
    }

    /// <summary>
    /// Where channels reply. An Akka node without a host name claims 0.0.0.0, and may only listen on loopback. So unless it runs
    /// on this machine, replies use its own connection.
    /// </summary>
    public PeerAddress ReplyAddress =>
        field ??= Alias is { } alias && AdvertisedAddress.IsAny(Peer) && !IsFromLoopback ? alias : Peer;

    /// <summary>The thumbprint of the peer's certificate; empty if it has sent none; null without TLS.</summary>
    public string? Certificate { get; init; }

    /// <summary>The validated path to the peer, which acknowledgements take.</summary>
    public ArrivalPath Path { get; private set; }

    public bool HasUsedUdp { get; private set; }

    /// <summary>Whether it uses TCP because this node doesn't answer its dialer over UDP.</summary>
    public bool IsKeptOnTcp => _isKeptOut && !HasUsedUdp;

    /// <summary>
    /// Whether it arrives on a flow that the peer has opened. One that began on a flow of this node may have moved.
    /// </summary>
    public bool HasOwnFlow => Alias is not null && (!Connection.Peer.IsOverFlow || Path.Socket is ListenerSocket);

    /// <summary>
    /// Whether a sender uses the flow over UDP, and its datagrams don't arrive. Only the dialer can open TCP instead.
    /// </summary>
    public bool IsFlowStuck => Volatile.Read(ref _stuckSenders) > 0 && !Path.IsTcp;

    /// <summary>Whether datagrams still arrive. A peer that crashes or dials again leaves a silent connection.</summary>
    public bool IsActive =>
        Services.Clock.Now.Value - Connection.HeardAt.Value < 2 * MonotonicNanos.ToNanos(Services.Settings.UnreachableTimeout);

    /// <summary>Those of the handshake whose keys are in use; null without TLS.</summary>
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

    /// <summary>Limits what this node sends to peers that messages of this connection name.</summary>
    public Introducer Introducer { get; }

    /// <summary>Whether a message for the application has arrived within <c>unreachable-timeout</c>.</summary>
    public bool WasHeardRecently =>
        Services.Clock.Now.Value - Volatile.Read(ref _heardAt) < MonotonicNanos.ToNanos(Services.Protocol.UnreachableTimeout);

    /// <summary>How many calls of <see cref="AfterDelivery"/> wait.</summary>
    public int DeliveryWaits => Volatile.Read(ref _afterDelivery)?.Count ?? 0;

    /// <summary>Whether the peer has dialed another connection, and has sent nothing on this one since then.</summary>
    public bool IsReplaced => Volatile.Read(ref _succeededAt) >= Connection.HeardAt.Value;

    private bool IsFromLoopback => Path.Host is { } host && IPAddress.IsLoopback(host);

    /// <summary>
    /// The address that identifies a dialer: the advertised one, or a name made from the connection ID. The UID is unsuitable,
    /// because other hosts can learn it and claim it to get the replies.
    /// </summary>
    public static PeerAddress NameOf(HelloInfo hello, ulong connectionId) =>
        PeerAddress.TryParseReceived(hello.AdvertisedAddress, out var advertised) && advertised.CanBeDialed
            ? advertised
            : PeerAddress.Unadvertised(connectionId);

    /// <summary>The same for an accepted connection. A client of a gateway can't claim the address of a node.</summary>
    public static PeerAddress NameOf(InboundConnection connection) => connection.ValidatedPath switch
    {
        ArrivalPath { Gateway: { } gateway } => gateway,
        ArrivalPath { Socket: TcpDatagramSocket { IsWebSocket: true } } => PeerAddress.Unadvertised(connection.LocalConnectionId),
        _ => NameOf(connection.Peer, connection.LocalConnectionId),
    };

    /// <summary>
    /// Requests another Welcome, because the dialer repeated its Hello: the first Welcome was lost, or the dialer's address
    /// changed.
    /// </summary>
    /// <param name="path">The source of the Hello and destination of the Welcome.</param>
    public void RequestWelcome(object path)
    {
        if (Connection.Peer.IsEncrypted)
            return;
        Volatile.Write(ref _welcomeRequest, (ArrivalPath)path);
        Wake();
    }

    /// <summary>Returns the destination of the requested Welcome and clears the request; null if there is none.</summary>
    public ArrivalPath? TakeWelcomeRequest() => Interlocked.Exchange(ref _welcomeRequest, null);

    /// <summary>
    /// Calls an action when Akka's messages in the datagrams so far are delivered, or when the link is removed.
    /// </summary>
    public void AfterDelivery(Action delivered)
    {
        LazyInitializer.EnsureInitialized(ref _afterDelivery).Enqueue(delivered);
        if (_links.Contains(this))
            Wake();
        else
            OnDelivered(int.MaxValue);
    }

    /// <summary>Ends the oldest <see cref="DeliveryWaits"/>.</summary>
    public void OnDelivered(int waits)
    {
        if (Volatile.Read(ref _afterDelivery) is not { } waiting)
            return;
        for (var i = 0; i < waits && waiting.TryDequeue(out var delivered); i++)
            delivered();
    }

    /// <summary>A sender begins (1) or stops (-1) being stuck on the flow. Several senders may use it.</summary>
    public void CountStuckSender(int change)
    {
        Interlocked.Add(ref _stuckSenders, change);
        Wake();
    }

    /// <summary>Its dialer has sent a Hello over UDP, from an address that hasn't reached the TCP port.</summary>
    public void OnKeptOut() => _isKeptOut = true;

    /// <summary>Another connection from the peer's address was accepted.</summary>
    public void OnSuccessor(InboundLink next)
    {
        Volatile.Write(ref _succeededAt, next.AcceptedAt);
        Wake();
    }

    /// <summary>A message for the application has arrived. Called by the receiver actor.</summary>
    public void OnHeard() => Volatile.Write(ref _heardAt, Services.Clock.Now.Value);

    /// <summary>
    /// Lets other threads see what the connection has learned from its datagrams. Called by the receiver actor.
    /// </summary>
    /// <returns>Whether the path has changed.</returns>
    public bool Publish()
    {
        Introducer.OnReceived(Connection.BytesReceived);
        if (ReferenceEquals(Path, Connection.ValidatedPath))
            return false;
        Path = (ArrivalPath)Connection.ValidatedPath!;
        HasUsedUdp |= !Path.IsTcp;
        return true;
    }

    /// <summary>Finds what the next acknowledgement says about the socket. Called by the receiver actor.</summary>
    public void UpdateBudget(MonotonicNanos now)
    {
        var budget = (Path.Socket as ListenerSocket)?.ShareOf(ref _budgetUsage, Connection.IsTransferring, now);

        // The connection may have moved to a socket of its own, or to TCP. Its last share then ends.
        if (budget is null && Connection.Budget is { } last)
            budget = last with { Bytes = Budget.NoLimit };
        Connection.Budget = budget;
    }

    /// <summary>
    /// The next event of the connection, which stays until <see cref="TakeEvent"/>. Called by the receiver actor.
    /// </summary>
    public InboundEvent? PeekEvent()
    {
        if (_nextEvent is null && Connection.PollEvent(out var next))
            _nextEvent = next;
        return _nextEvent;
    }

    public void TakeEvent() => _nextEvent = null;

    /// <inheritdoc/>
    public void Evict()
    {
        _links.Remove(this);
        Actor?.Tell(EndLink.Instance, ActorRefs.NoSender);
    }
}
