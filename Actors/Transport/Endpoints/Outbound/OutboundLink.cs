using System.Net.Sockets;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Endpoints;

/// <summary>
/// The connection to a peer, with its send queues. It is in <see cref="OutboundLinks"/>, and outlives a restart of its sender
/// actor. Thread-safe, unless a member belongs to that actor.
/// </summary>
/// <remarks>
/// Each piece of what the node knows about the peer has one owner, and only that one changes it:
/// <list type="bullet">
/// <item><see cref="Connection"/>: the messages, and what is acknowledged.</item>
/// <item><see cref="Dialing"/>: which path is used, and when the peer has answered.</item>
/// <item><see cref="Socket"/>: the sockets, and the address that is in use.</item>
/// <item><see cref="Locator"/>: what lookups and probes have found.</item>
/// <item><see cref="SecondPath"/>: the path over TCP.</item>
/// <item><see cref="Events"/>: what the peer has said about itself.</item>
/// <item><see cref="Waits"/>: the tasks that wait for the peer, and why it is unavailable.</item>
/// </list>
/// </remarks>
internal sealed class OutboundLink : EndpointLink
{
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly InboundLinks _inbound;
    private readonly LinkConnections _connections;
    private readonly PeerDialing _dialing;
    private readonly PeerSocket _socket;
    private readonly SecondPath _secondPath;
    private readonly SendGathering? _gathering;
    private volatile NumberedConnection _numbered;

    // The IDs under which routers find this link: its own, and for Resets the peer's.
    private (ulong Own, ulong Remote) _ids;
    private ulong _barriers;
    private volatile bool _isRemoved;
    private volatile bool _isRequested;
    private volatile bool _isKept;
    private int _holds;
    private volatile bool _carriesAnswers;
    private long _portClosedAt = long.MinValue;

    public OutboundLink(
        NodeServices services, EndpointThreads threads, InboundLinks inbound,
        LinkConnections connections, ListenerSocket listener,
        RoutedSockets sockets, RefusedPeers refused, ILinkParts parts, PeerAddress peer)
        : base(services, threads, threads.Take(EndpointKind.Sender))
    {
        _inbound = inbound;
        _connections = connections;
        Peer = peer;
        Name = inbound.NameOf(peer);
        _numbered = NewConnection();
        DialLimits = new DialLimits(peer);
        Waits = new PeerWaits(this);
        Events = new PeerEvents(this, inbound, refused);
        Locator = new PeerLocator(this, inbound, listener, sockets);
        _socket = new PeerSocket(this, inbound, listener, sockets);
        _gathering = services.Remoting is not null && Thread is not null ? new SendGathering(this) : null;
        AkkaLink = parts.NewAkkaLink(this);
        _secondPath = parts.NewSecondPath(this);
        _dialing = new PeerDialing(new PeerRoute(parts.Timeouts, services.Clock.Now), _secondPath, Locator.HasHostName);
        Turn = new PeerTurn(Owner, _dialing, services.Protocol, services.Clock.Now);
        Knock = new PortKnock(services, peer, Turn, Post);
    }

    /// <summary>Raised in each turn before datagrams are sent, so that consensus engines can queue their batches.</summary>
    public event Action? Transmitting;

    /// <summary>The peer's address, or the name of a peer that is reached over its flow.</summary>
    public PeerAddress Peer { get; }

    /// <inheritdoc cref="InboundLinks.NameOf"/>
    public PeerAddress Name { get; }

    /// <summary>Any thread may use its thread-safe members; all others belong to the sender actor.</summary>
    public OutboundConnection Connection => _numbered.Connection;

    /// <summary>The connection and the numbers assigned on its lanes.</summary>
    public NumberedConnection Numbered => _numbered;

    public PeerTurn Turn { get; }

    /// <summary>It belongs to the sender actor, like the next three. Other threads use <see cref="Post"/>.</summary>
    public PeerDialing Dialing => Turn.Dialing;

    public PeerRoute Route => Dialing.Route;

    public PeerSocket Socket => Owner.Checked(_socket);

    public SecondPath SecondPath => Owner.Checked(_secondPath);

    public PeerLocator Locator { get; }

    public PortKnock Knock { get; }

    /// <summary>How a reason names the peer. It only says <c>udp://</c> if this node uses UDP.</summary>
    public string Label => Locator.HasUdp ? Name.ToString() : Name.HostAndPort;

    public PeerEvents Events { get; }

    public PeerWaits Waits { get; }

    /// <summary>Limits what is sent to a peer that is known only from received messages.</summary>
    public DialLimits DialLimits { get; }

    /// <summary>Null without Akka's remoting.</summary>
    public IAkkaLink? AkkaLink { get; }

    /// <summary>
    /// Whether the application requested this peer. Other peers are known only from received messages and are removed as soon as
    /// they don't answer.
    /// </summary>
    public bool IsRequested => _isRequested;

    /// <summary>
    /// Whether to keep the connection although the peer doesn't answer and no message waits for it, because the application has a
    /// channel to it.
    /// </summary>
    public bool IsKept => _isKept || Volatile.Read(ref _holds) > 0;

    /// <inheritdoc cref="IPeerUse.CarriesAnswers"/>
    public bool CarriesAnswers => _carriesAnswers;

    /// <summary>Whether the last sender actor has failed while it changed the connection.</summary>
    public bool IsInterrupted { get; private set; }

    /// <summary>Whether the link is removed from the table. It then accepts no messages.</summary>
    public bool IsRemoved => _isRemoved;

    /// <summary>Completes when the link is removed, and its events are published.</summary>
    public Task Removed => _removed.Task;

    /// <summary>Whether the link only remembers that Akka's own remoting carries the messages.</summary>
    public bool IsResting => Connection.State == OutboundState.Idle && LastTurn != 0;

    /// <summary>Whether datagrams to the peer travel over TCP now, because UDP doesn't work.</summary>
    public bool UsesTcp => (Peer.IsUnadvertised ? _inbound.PathTo(Peer) : _secondPath.Path)?.IsTcp == true;

    /// <summary>Whether data travels over TCP although UDP works, because TCP may be faster.</summary>
    public bool HasChosenTcp => _dialing.Choice.UsesTcp;

    /// <inheritdoc cref="PathChoice.Rates"/>
    public PathRates? Rates => _dialing.Choice.Rates;

    /// <inheritdoc cref="SecondPath.OnlyProbesPass"/>
    public bool OnlyProbesPass => _secondPath.OnlyProbesPass;

    /// <inheritdoc cref="SecondPath.WasPreferred"/>
    public bool HasPreferredTcp => _secondPath.WasPreferred;

    public bool UsesUnixSocket =>
        Peer.IsUnadvertised ? _inbound.PathTo(Peer)?.Source.Family == AddressFamily.Unix : Peer.UnixPath is not null;

    /// <summary>When the peer's host last reported that its UDP port is closed.</summary>
    public MonotonicNanos PortClosedAt => new(Volatile.Read(ref _portClosedAt));

    /// <summary>Whether the peer's closed UDP port shows that its process has ended.</summary>
    public bool HasEnded =>
        AreDatagramsRefused && !IsOnlyDialer && !_dialing.NeedsTcp && AkkaLink?.MayRunWithoutUdpPort != true;

    /// <summary>
    /// When the port that the peer needs was last found closed, also if that is its TCP port. Null: it wasn't, or the peer has
    /// answered since then. It belongs to the sender actor.
    /// </summary>
    public MonotonicNanos? RefusedAt
    {
        get
        {
            if (!AreDatagramsRefused || Route.Responds)
                return null;
            if (IsOnlyDialer && AkkaLink?.MayBeClient != false)
                return null;

            // A node without ActorUdp has no UDP port, and one that has just accepted a connection over TCP may still answer.
            if (Route.State == RouteState.AkkaRemote || !SecondPath.Facts.IsRefused)
                return null;
            var overTcp = SecondPath.RefusedAt;
            var last = _dialing.NeedsTcp || overTcp > PortClosedAt ? overTcp : PortClosedAt;
            return _dialing.AnsweredAt > last ? null : last;
        }
    }

    // Datagrams are refused, and the peer isn't heard in another way.
    private bool AreDatagramsRefused => Waits.Unavailable?.Reason == UnavailableReason.Refused && AkkaLink?.IsHeardOnFlow != true;

    // No process has answered this link, but one is connected that advertises it.
    private bool IsOnlyDialer => Connection.RemoteUid == 0 && Array.Exists(_inbound.DialersAt(Peer), dialer => dialer.IsActive);

    /// <summary>The application requests this peer.</summary>
    /// <param name="keeps">The value of <see cref="IsKept"/> from now on, unless it is already true.</param>
    public void Request(bool keeps)
    {
        _isKept |= keeps;
        if (_isRequested)
            return;
        _isRequested = true;
        DialLimits.End();
    }

    /// <summary>A user begins (1) or stops (-1) keeping the link for a while. See <see cref="IsKept"/>.</summary>
    public void CountHold(int change)
    {
        Interlocked.Add(ref _holds, change);
        Wake();
    }

    /// <summary>Queues a message.</summary>
    /// <returns>
    /// Whether the message was accepted. <see cref="SendResult.StaleEpoch"/> is possible only for messages with an epoch.
    /// </returns>
    public SendResult Send(in OutboundMessage message)
    {
        if (_isRemoved || Turn.IsDropped)
            return SendResult.Closed;
        var result = Connection.Send(message, out var isFirst);

        // Only the first message wakes the sender. If that one waits for others, a control message must end the wait.
        var wakes = isFirst
            ? !TryGather(message, result)
            : message.Lane == LaneIds.Control && _gathering is { IsWaiting: true };
        if (wakes)
            WakeToSend();
        return result;
    }

    /// <summary>The next number for a barrier between two lanes of Akka's messages.</summary>
    public ulong NextBarrier() => Interlocked.Increment(ref _barriers);

    /// <inheritdoc cref="PeerTurn.Post"/>
    public bool Post(Action<MonotonicNanos> input)
    {
        var isPosted = Turn.Post(input);
        Wake();
        return isPosted;
    }

    /// <inheritdoc cref="PeerTurn.Drop"/>
    public void Drop(UndeliveredReason reason)
    {
        Turn.Drop(reason);
        Wake();
    }

    /// <summary>
    /// Flushes and closes the connection. The task completes when the link is removed, and its events are published.
    /// </summary>
    public Task Close(CloseReason reason)
    {
        Turn.Close(reason);
        Wake();
        return _removed.Task;
    }

    /// <inheritdoc cref="PeerTurn.OnRefused"/>
    public void OnRefused()
    {
        Turn.OnRefused();
        Wake();
    }

    /// <summary>The peer's host has reported that its UDP port is closed.</summary>
    public void OnPortClosed() => Volatile.Write(ref _portClosedAt, Services.Clock.Now.Value);

    /// <summary>
    /// A connection from the peer's address was accepted. If it has another UID, the peer may have restarted, or the address may
    /// be false. So this connection stays, and the peer is only asked sooner whether it is still the same. If it was unreachable,
    /// it is dialed at once, and replies are accepted.
    /// </summary>
    public void OnPeerDialed(InboundLink dialer)
    {
        var hello = dialer.Connection.Peer;
        if (hello.IsOverFlow)
            _carriesAnswers = true;
        if (!Connection.IsInDoubt(hello.Uid))
            return;
        DialLimits.TryAdd(dialer.Introducer);
        Turn.OnPeerDialed(Connection, hello.Uid);
        Wake();
    }

    /// <summary>
    /// The peer has sent a message, so it is alive. If it was unreachable, it is dialed at once, and answers are accepted.
    /// </summary>
    /// <returns>Whether messages were refused until now, and no longer are.</returns>
    public bool OnPeerHeard(InboundLink dialer)
    {
        if (Connection.Refusal != SendResult.NotConnected)
            return false;

        // Its messages don't change what the peer has said itself.
        if (Events.HasShutDown || Waits.Unavailable?.Reason is UnavailableReason.Rejected or UnavailableReason.TlsFailed)
            return false;
        OnPeerDialed(dialer);
        return true;
    }

    /// <summary>
    /// Like <see cref="OnPeerHeard"/>, for an answer that was refused. The silence in this direction may have been noticed after
    /// the request had arrived.
    /// </summary>
    public bool TryReopenForAnswer() =>
        Array.Find(_inbound.DialersAt(Peer), dialer => dialer.WasHeardRecently) is { } dialer && OnPeerHeard(dialer);

    /// <summary>An instance of the sender actor stops or restarts. Its sockets close.</summary>
    /// <param name="isInterrupted">The value of <see cref="IsInterrupted"/> from now on.</param>
    public void OnSenderStopped(bool isInterrupted)
    {
        using var owned = Owner.Enter();
        IsInterrupted = isInterrupted;
        _socket.Close();
    }

    /// <summary>Called by the sender actor.</summary>
    public void RaiseTransmitting() => Transmitting?.Invoke();

    /// <summary>
    /// Lets routers find this link by the IDs of its connection. The sender actor calls it whenever they may have changed.
    /// </summary>
    public void RegisterIds() => _ids = _connections.Register(this, Connection, _ids);

    /// <summary>
    /// Ends the connection and reports its unacknowledged messages. Only the sender actor may call it, if there is one.
    /// </summary>
    /// <exception cref="ProtocolInvariantException">The state of the connection is inconsistent.</exception>
    public void Abort(UndeliveredReason reason)
    {
        Connection.Abort(reason, Services.Clock.Now);
        while (Connection.PollEvent(out var happened))
            Events.Publish(happened, refusal: null);
    }

    /// <summary>
    /// Replaces a connection whose state may be inconsistent. The sender actor has reported its unacknowledged messages.
    /// </summary>
    public void ReplaceConnection()
    {
        var old = Connection;
        if (!old.IsDrained)
            Waits.OnDrained(false);
        _numbered = NewConnection();
        Services.Counters.Sends.Add(Connection);
        Services.Counters.Sends.Remove(old);
        old.Memory.Close();
        RegisterIds();
    }

    /// <summary>Sets <see cref="IsRemoved"/>. Returns true for the first caller, who must call <see cref="OnRemoved"/>.</summary>
    public bool TryMarkRemoved() => !Interlocked.Exchange(ref _isRemoved, true);

    /// <summary>The table has removed the link, and no actor uses it.</summary>
    /// <param name="why">The reason for those who wait for it.</param>
    /// <param name="isRefused">Whether it was never dialed, because of a limit or its address.</param>
    public void OnRemoved(PeerUnavailableException why, bool isRefused)
    {
        using var owned = Owner.Enter();
        _ids = _connections.Register(this, connection: null, _ids);
        Inbox.Close();
        DialLimits.End();
        SecondPath.OnRemoved();
        Waits.OnRemoved(why);
        try
        {
            // Another thread may have queued a message meanwhile.
            Abort(UndeliveredReason.Closed);
        }
        catch (ProtocolInvariantException)
        {
            // That was reported when it was detected.
        }
        Services.Counters.Sends.Remove(Connection);
        Connection.Memory.Close();
        Turn.End(Services.Clock.Now);

        // The application may have requested the peer meanwhile, and then no limit applies.
        var staysRefused = isRefused && (!IsRequested || Peer.IsUnadvertised);
        AkkaLink?.OnRemoved(staysRefused ? why.Message : null, Services.Clock.Now);

        // Behind the reports of undelivered messages.
        Services.Events.RunAlways(_removed.SetResult);
    }

    private bool TryGather(in OutboundMessage message, SendResult result)
    {
        if (_gathering is null || result != SendResult.Accepted)
            return false;
        if (message.Lane < LaneIds.FirstOrdinary || Connection.IsHigh(message.Lane))
            return false;
        return _gathering.TryWait(message.Length);
    }

    private NumberedConnection NewConnection()
    {
        var numbered = _connections.Create(Peer, this);
        if (Services.Remoting is not null)
            numbered.Connection.TakesBack = unsent => AkkaLink?.SendAgain(unsent);
        return numbered;
    }
}

/// <summary>Creates the parts in which a link for Akka's messages differs from one that only has channels. Thread-safe.</summary>
internal interface ILinkParts
{
    /// <summary>How long messages wait for a peer that doesn't answer; null: the connection alone decides that.</summary>
    PeerTimeouts? Timeouts { get; }

    IAkkaLink? NewAkkaLink(OutboundLink link);

    SecondPath NewSecondPath(OutboundLink link);
}
