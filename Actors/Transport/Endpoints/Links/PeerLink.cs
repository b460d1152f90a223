using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Endpoints;

/// <summary>
/// The connection to a peer with its send queues and its route. It is in the <see cref="PeerTable"/> and outlives its sender actor.
/// Thread-safe, unless a member belongs to that actor.
/// </summary>
internal sealed class PeerLink : EndpointLink
{
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SecondPath _secondPath;
    private readonly SendGathering? _gathering;
    private volatile NumberedConnection _numbered;
    private ulong _barriers;
    private volatile bool _isRemoved;
    private volatile bool _isRequested;
    private volatile bool _isKept;
    private long _portClosedAt = long.MinValue;

    public PeerLink(TransportCore core, PeerAddress peer)
        : base(core, peer, core.Threads?.Take(EndpointKind.Sender))
    {
        Name = peer.IsUnadvertised && core.Peers.DialersAt(peer) is [var dialer, ..] ? dialer.Peer : peer;
        _numbered = NewConnection();
        DialLimits = new DialLimits(peer);
        Waits = new PeerWaits(this);
        _gathering = core is { Remoting: not null, Thread: not null } ? new SendGathering(this) : null;
        var remoting = peer.NeedsConnection ? null : core.Remoting;
        Node = remoting?.NewNode(this);
        _secondPath = remoting?.NewSecondPath(this) ?? new TcpSecondPath(this);
        var routing = new PeerRouting(new PeerRoute(remoting?.Patience, core.Clock.Now), _secondPath);
        Turn = new PeerTurn(Owner, routing, core.Protocol, core.Clock.Now);
    }

    /// <summary>The address that users see. For an alias, it is the one that the process claims.</summary>
    public PeerAddress Name { get; }

    /// <summary>The connection. Any thread may use its thread-safe members; all others belong to the sender actor.</summary>
    public OutboundConnection Connection => _numbered.Connection;

    /// <summary>The connection and the numbers assigned on its channels.</summary>
    public NumberedConnection Numbered => _numbered;

    /// <summary>Decides how the peer is reached. It belongs to the sender actor; other threads use <see cref="Post"/>.</summary>
    public PeerRoute Route => Turn.Routing.Route;

    public PeerTurn Turn { get; }

    public SecondPath SecondPath => Owner.Checked(_secondPath);

    public PeerWaits Waits { get; }

    /// <summary>Limits what is sent to a peer that is known only from received messages.</summary>
    public DialLimits DialLimits { get; }

    /// <summary>The part of Akka's remoting; null without it.</summary>
    public IAkkaLink? Node { get; }

    /// <summary>Called in each turn before datagrams are sent, so that consensus engines can queue their batches. Optional.</summary>
    public Action? BeforeTransmit { get; set; }

    /// <summary>The IDs under which the table routes datagrams to this link: its own, and for Resets the peer's. Owned by the table.</summary>
    public (ulong Own, ulong Remote) RoutedIds { get; set; }

    /// <summary>
    /// Whether the application requested this peer. Other peers are known only from received messages and are removed as soon as
    /// they don't answer.
    /// </summary>
    public bool IsRequested => _isRequested;

    /// <summary>
    /// Whether to keep the connection although the peer doesn't answer and no message waits for it, because the application has a
    /// channel to it.
    /// </summary>
    public bool IsKept => _isKept;

    /// <summary>Whether the link is removed from the table. It then accepts no messages.</summary>
    public bool IsRemoved => _isRemoved;

    /// <summary>Whether datagrams to the peer travel over TCP now.</summary>
    public bool UsesTcp => (Peer.IsUnadvertised ? Core.Peers.PathTo(Peer) : _secondPath.Detour)?.IsTcp == true;

    /// <summary>
    /// Whether it sends from the listener's socket. Other hosts can name any number of peers, which must not use up the file
    /// descriptors.
    /// </summary>
    public bool SharesSocket => Core.Settings.SendSocket == SendSocketKind.Shared || DialLimits.IsForeign;

    public bool UsesUnixSocket =>
        Peer.IsUnadvertised ? Core.Peers.PathTo(Peer)?.Source.Family == AddressFamily.Unix : Peer.UnixPath is not null;

    /// <summary>Whether the link only remembers that Akka's own remoting carries the messages.</summary>
    public bool IsResting => Connection.State == OutboundState.Idle && LastTurn != 0;

    /// <summary>The peer's last known address. Owned by the sender actor.</summary>
    public IPEndPoint? EndPoint
    {
        get => Owner.Checked(field);
        set => field = Owner.Checked(value);
    }

    /// <summary>Whether the first lookup of the peer's host name hasn't ended. Owned by the sender actor.</summary>
    public bool AwaitsName { get; set; }

    /// <summary>Whether the peer has last answered over TCP. Its closed UDP port then doesn't show that it has ended.</summary>
    public bool NeedsTcp { get; set; }

    /// <inheritdoc cref="FlowRule.MayRun"/>
    public bool MayRun { get; set; }

    /// <inheritdoc cref="IPeerUse.CarriesAnswers"/>
    public bool CarriesAnswers { get; set; }

    /// <summary>Whether the peer's closed UDP port shows that its process has ended.</summary>
    public bool HasEnded => IsRefused && !NeedsTcp;

    /// <summary>Whether the port that the peer needs is closed, also if that is its TCP port.</summary>
    public bool IsPortClosed => IsRefused && (!NeedsTcp || SecondPath.IsPortClosed);

    // Datagrams are refused, and the peer isn't heard in another way.
    private bool IsRefused => Waits.Unavailable?.Reason == UnavailableReason.Refused && !MayRun && !IsOnlyClaimed;

    // No process has ever answered at the address, but one that claims it is connected.
    private bool IsOnlyClaimed => Connection.RemoteUid == 0 && Array.Exists(Core.Peers.DialersAt(Peer), dialer => dialer.IsActive);

    /// <summary>The last turn in which the connection has accepted a datagram of any type. Owned by the sender actor.</summary>
    public MonotonicNanos? AnsweredAt { get; set; }

    /// <summary>When the peer's host last reported that its UDP port is closed.</summary>
    public MonotonicNanos PortClosedAt
    {
        get => new(Volatile.Read(ref _portClosedAt));
        set => Volatile.Write(ref _portClosedAt, value.Value);
    }

    /// <summary>Whether the peer has said that it shuts down, and isn't back.</summary>
    public bool HasShutDown { get; set; }

    /// <summary>The peer's node name; empty before the first connection.</summary>
    public string NodeName { get; set; } = "";

    /// <summary>
    /// The thumbprint of the certificate that the peer had when it was dialed the last time; null if Akka's TLS settings aren't in
    /// use.
    /// </summary>
    public string? Certificate { get; set; }

    /// <summary>The application requests this peer.</summary>
    /// <param name="keeps">The value of <see cref="IsKept"/> from now on, unless it is already true.</param>
    public void Request(bool keeps)
    {
        _isKept |= keeps;
        if (!_isRequested)
        {
            _isRequested = true;
            DialLimits.End();
        }
    }

    /// <summary>Queues a message.</summary>
    /// <returns>
    /// Whether the message was accepted. <see cref="SendResult.StaleEpoch"/> is possible only for messages with an epoch.
    /// </returns>
    public SendResult Send(in OutboundMessage message)
    {
        if (_isRemoved || Turn.IsDropped)
            return SendResult.Closed;
        var result = Connection.Send(message, out var wake);

        // Only the first message wakes the sender. If that one waits for others, a control message must end the wait.
        if (wake ? !TryGather(message.Lane, result) : message.Lane == LaneIds.Control && _gathering is { IsWaiting: true })
            WakeToSend();
        return result;
    }

    /// <summary>Wakes the sender after messages were queued. It may send them on the calling thread.</summary>
    public void WakeToSend()
    {
        if (Thread is { } thread)
            thread.WakeInline(this);
        else
            Wake();
    }

    /// <inheritdoc cref="PeerTurn.Post"/>
    public bool Post(Action<MonotonicNanos> input)
    {
        var isPosted = Turn.Post(input);
        Wake();
        return isPosted;
    }

    /// <inheritdoc cref="PeerTurn.OnRefused"/>
    public void OnRefused()
    {
        Turn.OnRefused();
        Wake();
    }

    /// <inheritdoc cref="PeerTurn.Drop"/>
    public void Drop(UndeliveredReason reason)
    {
        Turn.Drop(reason);
        Wake();
    }

    /// <summary>Flushes and closes the connection. The task completes when the link is removed, and its events are published.</summary>
    public Task Close(CloseReason reason)
    {
        Turn.Close(reason);
        Wake();
        return _removed.Task;
    }

    /// <inheritdoc cref="PeerRouting.OnFound"/>
    public bool OnSecondPathFound(MonotonicNanos now)
    {
        // The Hellos over UDP may have used up what is allowed before the first answer.
        DialLimits.OnAnswered();
        if (Core.Settings.Path == PathKind.Udp && Peer.WebSocketUri is null)
        {
            // An Akka node has only asked whether the peer has ActorUdp.
            Route.OnTransportAnswered(now);
            Turn.Routing.OnMissing(Connection, isRefused: false, now);
            return false;
        }
        var isUsed = Turn.Routing.OnFound(Connection, now);
        NeedsTcp |= isUsed;
        return isUsed;
    }

    /// <summary>Ends the connection and reports its unacknowledged messages. Only the sender actor may call it, if there is one.</summary>
    /// <exception cref="ProtocolInvariantException">The state of the connection is inconsistent.</exception>
    public void Abort(UndeliveredReason reason)
    {
        Connection.Abort(reason, Core.Clock.Now);
        var events = new PeerEventTranslator(this);
        while (Connection.PollEvent(out var happened))
            events.Publish(happened, refusal: null);
    }

    /// <summary>Replaces a connection with inconsistent state. The sender actor has reported its unacknowledged messages.</summary>
    public void ReplaceConnection()
    {
        var old = Connection;
        if (!old.IsDrained)
            Waits.OnDrained(false);
        _numbered = NewConnection();
        Core.SendTotals.Add(Connection);
        Core.SendTotals.Remove(old);
    }

    /// <summary>Sets <see cref="IsRemoved"/>. Returns true for the first caller, who must call <see cref="OnRemoved"/>.</summary>
    public bool TryMarkRemoved() => !Interlocked.Exchange(ref _isRemoved, true);

    /// <summary>The table has removed the link, and no actor uses it.</summary>
    /// <param name="why">The reason for those who wait for it.</param>
    /// <param name="isRefused">Whether it was never dialed, because of a limit or its address.</param>
    public void OnRemoved(PeerUnavailableException why, bool isRefused)
    {
        using var owned = Owner.Enter();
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
        Core.SendTotals.Remove(Connection);
        Turn.End(Core.Clock.Now);

        // The application may have requested the peer meanwhile, and then no limit applies.
        Node?.OnRemoved(isRefused && (!IsRequested || Peer.IsUnadvertised) ? why.Message : null, Core.Clock.Now);

        // Behind the reports of undelivered messages.
        Core.Events.RunAlways(_removed.SetResult);
    }

    private bool TryGather(int channel, SendResult result) =>
        _gathering is not null && result == SendResult.Accepted && channel >= LaneIds.FirstOrdinary && !Connection.IsHigh(channel)
        && _gathering.TryWait();

    /// <summary>The next number for a barrier between two lanes of Akka's messages. Any thread.</summary>
    public ulong NextBarrier() => Interlocked.Increment(ref _barriers);

    private NumberedConnection NewConnection()
    {
        var connection = Core.Handshakes.NewConnection(Peer, this);
        if (Core.Remoting is not null)
            connection.TakesBack = unread => Node?.SendAgain(unread);
        return new NumberedConnection(connection, Core.Protocol.LaneCount, Core.Numbers);
    }
}
