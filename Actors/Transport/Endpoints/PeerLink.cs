using System.Net;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The connection to a peer with its send queues, and the tasks that wait for its events. It is in the connection table and
/// outlives its sender actor.
/// </summary>
internal sealed class PeerLink : EndpointLink, IPeerUse
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _connected;
    private TaskCompletionSource<bool>? _drained;
    private List<SpaceWaiter>? _spaceWaiters;
    private PeerUnavailableException? _unavailable;
    private volatile OutboundConnection _connection;
    private volatile NumberedConnection _numbered;
    private volatile bool _isRemoved;
    private volatile bool _isRequested;
    private volatile bool _isKept;
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CloseLink? _closeRequest;
    private int _isRefused;
    private ulong _dialedBy;
    private int _dropRequested;

    public PeerLink(TransportCore core, PeerAddress peer)
        : base(core, peer)
    {
        (_connection, _numbered) = NewConnection();
        Introductions = new Introductions(peer);
        Tcp = new TcpRoute(this);
        Interest = new PeerInterest(MonotonicNanos.ToNanos(core.Settings.IdleTimeout), core.Clock.Now);
    }

    /// <summary>The connection. Any thread may use its thread-safe members; all others belong to the sender actor.</summary>
    public OutboundConnection Connection => _connection;

    /// <summary>The connection and the numbers assigned on its channels. Thread-safe.</summary>
    public NumberedConnection Numbered => _numbered;

    /// <summary>The IDs under which the table routes datagrams to this link: its own, and for Resets the peer's. Owned by the table.</summary>
    public (ulong Own, ulong Remote) RoutedIds { get; set; }

    /// <summary>
    /// Called by the sender actor in each turn before it transmits, so that more messages can be queued. Optional.
    /// </summary>
    public Action? BeforeTransmit { get; set; }

    /// <summary>
    /// Whether the application requested this peer. Other peers are known only from received messages and are removed as soon as
    /// they don't answer. Thread-safe.
    /// </summary>
    public bool IsRequested => _isRequested;

    /// <summary>
    /// The path to use instead of UDP, or null. Changes take effect in the sender's next turn. Thread-safe.
    /// </summary>
    public ArrivalPath? Detour
    {
        get => Volatile.Read(ref field);
        set
        {
            Volatile.Write(ref field, value);
            Wake();
        }
    }

    /// <summary>The peer's last known address. Owned by the sender actor.</summary>
    public IPEndPoint? EndPoint { get; set; }

    /// <summary>Where the peer has answered a probe over UDP; null if it hasn't. Thread-safe.</summary>
    public ProbedAddress? Probed { get; set; }

    /// <summary>Limits what is sent to a peer that is known only from received messages.</summary>
    public Introductions Introductions { get; }

    /// <summary>The way over TCP. Owned by the sender actor.</summary>
    public TcpRoute Tcp { get; }

    /// <summary>Whether the system refused to send even the smallest Hello over UDP, because of its size. Thread-safe.</summary>
    public bool HasSmallMtu { get; set; }

    /// <summary>Whether datagrams to the peer travel over TCP now. Thread-safe.</summary>
    public bool UsesTcp => (Peer.IsUnadvertised ? Core.PathTo(Peer) : Detour)?.IsTcp == true;

    /// <summary>Why the peer is unavailable, or null. Thread-safe.</summary>
    public PeerUnavailableException? Unavailable => Volatile.Read(ref _unavailable);

    /// <summary>The peer's node name; empty before the first connection. Thread-safe.</summary>
    public string NodeName { get; set; } = "";

    /// <summary>
    /// The thumbprint of the certificate that the peer had when it was dialed the last time; null if Akka's TLS settings aren't in
    /// use. Thread-safe.
    /// </summary>
    public string? Certificate { get; set; }

    /// <summary>Decides how long the connection is kept. Owned by the sender actor.</summary>
    public PeerInterest Interest { get; }

    /// <inheritdoc/>
    public bool IsExpected => IsVerifyRequested || (!Introductions.IsForeign && Core.Remoting?.IsHolding(this) == true);

    /// <summary>Whether the link is removed from the table. It then accepts no messages.</summary>
    public bool IsRemoved => _isRemoved;

    /// <summary>Whether a task waits until the peer is connected.</summary>
    public bool IsAwaited => Volatile.Read(ref _connected) is not null;

    /// <summary>
    /// Whether to keep the connection although the peer doesn't answer and no message waits for it, because the application has a
    /// channel to it. Thread-safe.
    /// </summary>
    public bool IsKept => _isKept;

    /// <summary>Whether the link accepts no messages, because it is removed or about to be.</summary>
    private bool IsClosed => _isRemoved || Volatile.Read(ref _dropRequested) != 0;

    /// <summary>The application requests this peer. Thread-safe.</summary>
    /// <param name="keeps">The value of <see cref="IsKept"/> from now on, unless it is already true.</param>
    public void Request(bool keeps = true)
    {
        _isKept |= keeps;
        if (!_isRequested)
        {
            _isRequested = true;
            Introductions.End();
        }
    }

    /// <summary>Queues a message. Thread-safe.</summary>
    /// <returns>
    /// Whether the message was accepted. <see cref="SendResult.StaleEpoch"/> is possible only for messages with an epoch.
    /// </returns>
    public SendResult Send(in OutboundMessage message)
    {
        if (IsClosed)
            return SendResult.Closed;
        var result = _connection.Send(message, out var wake);
        if (wake)
            WakeToSend();
        return result;
    }

    /// <summary>Wakes the sender after messages were queued. It may send them on the calling thread. Thread-safe.</summary>
    public void WakeToSend()
    {
        if (Core.Thread is { } thread)
            thread.WakeInline(this);
        else
            Wake();
    }

    /// <summary>The socket reported that the peer's port is closed. Thread-safe.</summary>
    public void OnRefused()
    {
        Volatile.Write(ref _isRefused, 1);
        Wake();
    }

    /// <summary>
    /// The peer has connected to this node. It may have restarted or returned, so the sender actor checks it. Replies are
    /// accepted from now on. Thread-safe.
    /// </summary>
    /// <param name="uid">The incarnation that has connected.</param>
    public void OnPeerDialed(ulong uid)
    {
        Volatile.Write(ref _dialedBy, uid);
        Connection.OnPeerDialed();
        Wake();
    }

    public bool IsVerifyRequested => Volatile.Read(ref _dialedBy) != 0;

    /// <summary>Returns the incarnation that has connected since the last call; 0 if none has.</summary>
    public ulong TakeVerifyRequest() => Interlocked.Exchange(ref _dialedBy, 0);

    /// <summary>Removes the link without closing the connection. Its unacknowledged messages are reported. Thread-safe.</summary>
    /// <param name="reason">The reported reason.</param>
    public void Drop(UndeliveredReason reason)
    {
        Volatile.Write(ref _dropRequested, (int)reason + 1);
        Wake();
    }

    /// <summary>The reason given to <see cref="Drop"/>, or null. From then on, the link accepts no messages.</summary>
    public UndeliveredReason? DropRequest => Volatile.Read(ref _dropRequested) is > 0 and int request ? (UndeliveredReason)(request - 1) : null;

    public bool TakeRefused() => Interlocked.Exchange(ref _isRefused, 0) == 1;

    /// <summary>Flushes and closes the connection, then removes the link. Thread-safe.</summary>
    /// <returns>A task that completes when the link is removed.</returns>
    public Task Close(CloseReason reason)
    {
        Volatile.Write(ref _closeRequest, new CloseLink(reason));
        Wake();
        return _removed.Task;
    }

    public CloseLink? TakeCloseRequest() => Interlocked.Exchange(ref _closeRequest, null);

    /// <summary>
    /// Completes when the connection is established. Fails with <see cref="PeerUnavailableException"/> if the peer is
    /// unavailable. Thread-safe.
    /// </summary>
    public Task WhenConnected()
    {
        lock (_lock)
        {
            if (_unavailable is not null)
                return Task.FromException(_unavailable);
            if (Connection.State == OutboundState.Established)
                return Task.CompletedTask;
            _connected ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _connected.Task;
        }
    }

    /// <summary>
    /// Completes when no accepted message waits for acknowledgement: true if all are acknowledged, false if some are lost.
    /// Thread-safe.
    /// </summary>
    public Task<bool> WhenDrained()
    {
        Task<bool> task;
        lock (_lock)
        {
            if (_isRemoved)
                return Task.FromResult(Connection.IsDrained);
            _drained ??= new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            task = _drained.Task;
        }
        Wake();
        return task;
    }

    /// <summary>
    /// Completes when another attempt to send may have another result than BackPressured. Thread-safe.
    /// </summary>
    /// <param name="channel">The channel.</param>
    public Task WhenSpace(int channel)
    {
        var waiter = new SpaceWaiter(channel, Connection.Epoch, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_lock)
        {
            if (_isRemoved)
                return Task.CompletedTask;
            (_spaceWaiters ??= []).Add(waiter);
        }
        Wake();
        return waiter.Source.Task;
    }

    // The sender actor calls the following methods.
    public void OnConnected()
    {
        lock (_lock)
        {
            _unavailable = null;
            _connected?.TrySetResult();
            _connected = null;
        }
    }

    /// <param name="reason">Why the peer is unavailable.</param>
    /// <param name="detail">What to add to the text of the reason.</param>
    public void OnUnavailable(UnavailableReason reason, string detail) =>
        OnUnavailable(new PeerUnavailableException(Peer, reason, ReasonText.Of(reason, Peer.ToString()) + detail));

    /// <param name="refusal">Why datagrams are refused; null: nobody listens.</param>
    public void OnRefused(Refusal? refusal)
    {
        if (refusal is null)
            OnUnavailable(UnavailableReason.Refused, "");
        else
            OnUnavailable(new PeerUnavailableException(Peer, refusal.Reason, refusal.Text));
    }

    public void OnUnavailable(PeerUnavailableException why)
    {
        lock (_lock)
        {
            _unavailable = why;
            _connected?.TrySetException(why);
            _connected = null;
        }
    }

    /// <summary>
    /// Completes the tasks that have nothing to wait for in the current state, whatever has led to it. Whoever begins to wait wakes
    /// the sender actor, which calls this method at the end of each turn.
    /// </summary>
    public void CheckWaiters()
    {
        if (Volatile.Read(ref _drained) is not null && Connection.IsDrained)
            OnDrained(true);
        if (Volatile.Read(ref _spaceWaiters) is null)
            return;

        // Below the high watermark, many messages fit, so tasks aren't woken for each message that leaves a full queue. A new
        // connection may have another size limit.
        var connection = Connection;
        var refuses = connection.Refusal is not null;
        EndSpaceWaits(waiter => refuses || connection.Epoch != waiter.Epoch || !connection.IsHigh(waiter.Channel));
    }

    public void OnDrained(bool delivered)
    {
        lock (_lock)
        {
            _drained?.TrySetResult(delivered);
            _drained = null;
        }
    }

    /// <summary>Replaces a connection with inconsistent state. The caller has reported its unacknowledged messages.</summary>
    public void ReplaceConnection()
    {
        var old = Connection;
        if (!old.IsDrained)
            OnDrained(false);
        (_connection, _numbered) = NewConnection();
        Core.SendTotals.Add(Connection);
        Core.SendTotals.Remove(old);
    }

    /// <summary>Reports the connection's unacknowledged messages. Call it only when no actor uses the link.</summary>
    public void GiveUp()
    {
        try
        {
            Connection.Abort(UndeliveredReason.Closed, Core.Clock.Now);
        }
        catch (ProtocolInvariantException)
        {
            // The state is inconsistent. That was reported when it was detected.
            return;
        }
        var events = new PeerEventTranslator(this);
        while (Connection.PollEvent(out var happened))
            events.Publish(happened, refusal: null);
    }

    public void OnRemoved(PeerUnavailableException why)
    {
        _isRemoved = true;
        Introductions.End();
        Tcp.Dispose();
        OnUnavailable(why);
        EndSpaceWaits(_ => true);
        OnDrained(Connection.IsDrained);
        _removed.TrySetResult();
    }

    private (OutboundConnection Connection, NumberedConnection Numbered) NewConnection()
    {
        var connection = Core.NewOutboundConnection(Peer, Wake);
        if (Core.Remoting is { } remoting)
            connection.TakesBack = unread => remoting.SendAgain(this, unread);
        return (connection, new NumberedConnection(connection, Core.Protocol.ChannelCount));
    }

    private void EndSpaceWaits(Predicate<SpaceWaiter> isOver)
    {
        lock (_lock)
        {
            // The tasks continue on the thread pool, not under this lock.
            _spaceWaiters?.RemoveAll(waiter => isOver(waiter) && waiter.Source.TrySetResult());
            if (_spaceWaiters?.Count == 0)
                _spaceWaiters = null;
        }
    }

    private readonly record struct SpaceWaiter(int Channel, ulong Epoch, TaskCompletionSource Source);
}
