using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Sends to one peer: dials it, transmits, detects its restart, and dials again. A pure state machine: datagrams and time are
/// arguments, datagrams to send and events are polled. One thread at a time may use it, the owner. Members marked "any thread"
/// are thread-safe.
/// </summary>
internal sealed partial class OutboundConnection
{
    private readonly ProtocolSettings _settings;
    private readonly LocalIdentity _identity;
    private readonly Func<ulong> _newConnectionId;
    private readonly Dialer _dialer;
    private readonly SendLanes _lanes;
    private readonly ByteLog[] _logs;
    private readonly RefusalProbe _refusals;
    private readonly SendBreaker _breaker = new();
    private readonly OutboundCounters _counters = new();
    private readonly StructRing<ConnectionEvent> _events = new();
    private readonly QueueWatch _watch;
    private volatile SendSession? _session;
    private int _knownDatagramSize;
    private volatile OutboundState _state;
    private volatile int _peerMaximumMessage = int.MaxValue;
    private int _admission;
    private long _expectedUntil = long.MinValue;
    private long _heardAt = long.MinValue / 2;
    private ulong _heardUid;
    private long _flowStuckSince = Deadline.Never;
    private volatile ConnectionParameters _parameters = ConnectionParameters.None;

    /// <summary>Creates a connection. It dials after <see cref="Open"/>.</summary>
    /// <param name="settings">Valid settings.</param>
    /// <param name="identity">The identity of this node.</param>
    /// <param name="newConnectionId">Makes random connection IDs other than 0. Each dial uses a new one.</param>
    /// <param name="jitterSeed">Seeds the jitter of delays.</param>
    /// <param name="now">The current time.</param>
    /// <param name="tls">How to use TLS; null: datagrams are not encrypted.</param>
    public OutboundConnection(
        ProtocolSettings settings,
        LocalIdentity identity,
        Func<ulong> newConnectionId,
        ulong jitterSeed,
        MonotonicNanos now,
        OutboundTls? tls = null)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(identity);
        ArgumentNullException.ThrowIfNull(newConnectionId);
        _settings = settings.Validate();
        _identity = identity;
        _newConnectionId = newConnectionId;
        _tls = tls;
        _dialer = new Dialer(settings, identity, jitterSeed, newConnectionId, usesTls: tls is not null);
        _lanes = new SendLanes(settings);
        _logs = _lanes.Logs;
        _refusals = new RefusalProbe(_dialer);
        _watch = new QueueWatch(settings, _lanes);
        _calledAt = now.Value;
        LocalConnectionId = newConnectionId();
    }

    /// <summary>The connection ID in datagrams from the peer. It changes with each dial, which raises an event.</summary>
    public ulong LocalConnectionId { get; private set; }

    /// <summary>The connection ID in datagrams to the peer, or 0 without a connection.</summary>
    public ulong RemoteConnectionId => _session?.Parameters.ConnectionId ?? 0;

    /// <summary>The current connection, or what is known from the last one. Any thread.</summary>
    public ConnectionParameters Parameters => _parameters;

    /// <summary>The <see cref="ConnectionParameters.Epoch"/>. Any thread.</summary>
    public ulong Epoch => _parameters.Epoch;

    /// <summary>The <see cref="ConnectionParameters.Uid"/>. Any thread.</summary>
    public ulong RemoteUid => _parameters.Uid;

    /// <summary>If set, only its turns may pass inputs to the connection.</summary>
    public Owner? Owner { get; init; }

    /// <summary>The incarnation that has last sent valid Data, and when. Any thread.</summary>
    public (ulong Uid, MonotonicNanos At) Heard
    {
        get
        {
            // In the opposite order of the writes, so that the time is never that of a later incarnation.
            var at = Volatile.Read(ref _heardAt);
            return (Volatile.Read(ref _heardUid), new(at));
        }
    }

    /// <summary>Returns whether an incarnation of the peer is blocked. A later one may not be. The owner calls it.</summary>
    public Func<ulong, bool>? Refuses { get; init; }

    /// <summary>
    /// Takes messages out of a list of those that have never left this node. Called when another process has answered, before
    /// messages for that one are accepted. What remains in the list is reported as undelivered. The owner sets it.
    /// </summary>
    public Action<List<(int Lane, byte[] Message)>>? TakesBack { get; set; }

    /// <summary>Who must answer. The owner sets it.</summary>
    public Addressee Addressee
    {
        get => _dialer.Addressee;
        set => _dialer.Addressee = value;
    }

    /// <summary>Whether another process than that of the <see cref="Addressee"/> has answered. The owner resets it.</summary>
    public bool IsMisdirected { get; set; }

    /// <summary>The process that has last answered a dial, also if no connection has followed; 0: none.</summary>
    public ulong AnsweredUid => _dialer.CookieUid;

    /// <summary>What the last Retry or Welcome of a dial has said about its sender.</summary>
    public Answerer Answerer { get; private set; } = Answerer.Nobody;

    /// <summary>Whether the peer is on this machine. It applies to later connections. The owner sets it.</summary>
    public bool IsSameMachine { get; set; }

    /// <summary>
    /// Whether the owner has no socket for datagrams. Those that are due then need no timeout. The owner sets it.
    /// </summary>
    public bool IsMuted { get; set; }

    /// <summary>
    /// Whether the owner's socket for UDP gives several datagrams to the system as one batch. The owner sets it.
    /// </summary>
    public bool HasBatches { get; set; }

    /// <summary>Whether the datagram that was polled last must not be a part of a batch.</summary>
    public bool IsLastSingle { get; private set; }

    /// <summary>Null without a connection, or without batches. Any thread.</summary>
    public BatchTrial? Batches => HasBatches ? _session?.Batches : null;

    /// <summary>What the connection is doing with its data. Only valid while it is established.</summary>
    public Transfer Transfer => _session?.TransferWith(HasBatches) ?? default;

    /// <summary>The state of the connection. Any thread.</summary>
    public OutboundState State => _state;

    /// <summary>
    /// Whether it exchanges datagrams now. It doesn't before the first dial, during a back-off, and after its end.
    /// </summary>
    public bool NeedsSocket => _state is not (OutboundState.Idle or OutboundState.BackingOff or OutboundState.Closed);

    /// <summary>Why new messages are refused; null if they are accepted. Any thread.</summary>
    public SendResult? Refusal => _breaker.Refusal;

    /// <summary>Statistics. Any thread.</summary>
    public OutboundStats Stats => OutboundStatsReader.Read(_state, _session, _lanes, _counters);

    /// <summary>
    /// Whether Hellos are being sent: to dial, or to verify a silent peer. Its host name should be resolved again meanwhile.
    /// </summary>
    public bool IsSearching => _dialer.IsActive;

    /// <summary>Whether the peer has answered at its current address.</summary>
    public bool IsPathValidated => _session is not null && !_dialer.IsPathUnproven;

    /// <summary>Whether every accepted message has been acknowledged or reported.</summary>
    public bool IsDrained => _lanes.IsDrained && _unreported.Messages == 0;

    /// <summary>The number of tracked packets.</summary>
    internal long PacketsRemembered => _session?.Loss.PacketsRemembered ?? 0;

    /// <summary>The shortest round trip in nanoseconds, or 0 if none is known. Any thread.</summary>
    public long MinimumRtt => _session is { Rtt: { HasSample: true } rtt } ? rtt.Minimum : 0;

    /// <summary>The probe timeout in nanoseconds, or 0 without a connection.</summary>
    internal long ProbeTimeout => _session?.Loss.ProbeTimeout(0) ?? 0;

    /// <summary>When <see cref="OnTimeout"/> must be called, or null.</summary>
    public MonotonicNanos? NextTimeout
    {
        get
        {
            var next = FindNextTimeout();
            return next == Deadline.Never ? null : new MonotonicNanos(next);
        }
    }

    /// <summary>Queues one message. Any thread; no lock is held while copying.</summary>
    /// <param name="message">The message.</param>
    /// <param name="wake">Whether the caller must wake the owner, so that it polls.</param>
    /// <returns>
    /// Whether the message was accepted, and if not, why. A message with an epoch is sent on that connection or reported as
    /// undelivered, never sent on another one.
    /// </returns>
    /// <exception cref="ArgumentException">There is no such lane, or the message has two bodies.</exception>
    public SendResult Send(in OutboundMessage message, out bool wake)
    {
        wake = false;
        var lane = message.Lane;
        var body = message.Body;
        var borrowed = message.OwnedBody;
        if (!borrowed.IsEmpty)
        {
            if (!body.IsEmpty)
                throw new ArgumentException("A message has either a body or an owned body.", nameof(message));
            if (borrowed.Length < ByteLog.MinimumBorrowedSize)
            {
                body = borrowed.Span;
                borrowed = default;
            }
        }
        var isUnreliable = lane == ChannelKinds.UnreliableLane;
        if (!isUnreliable)
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)lane, (uint)_logs.Length, nameof(message));
        if (_breaker.Refusal is { } refusal)
            return refusal;
        if (isUnreliable && _state != OutboundState.Established)
            return SendResult.NotConnected;
        if (isUnreliable && message.Length > MaximumUnreliableMessage())
            return SendResult.TooLarge;
        var result = LogOf(lane).Append(
            message.Head, body, borrowed, message.Epoch, out var crossedHighWatermark, message.Revision, message.IsOverhead,
            message.FurtherMessages);
        if (result != SendResult.Accepted)
        {
            wake = result == SendResult.BackPressured && !isUnreliable && _watch.OnFull(lane);
            return result;
        }
        // Pairs with the barrier in PollTransmit.
        Interlocked.MemoryBarrier();
        wake = ShouldWake(lane) | crossedHighWatermark;
        return result;
    }

    /// <summary>
    /// The largest message in bytes that a reliable lane accepts. The peer may have a lower limit than this node. Any thread.
    /// </summary>
    /// <param name="lane">The lane.</param>
    public int MaximumMessage(int lane) => Math.Min(_settings.MaximumMessageSizeOf(lane), _peerMaximumMessage);

    /// <summary>
    /// Bytes of a reliable lane that are queued or unacknowledged. Any thread; approximate while others send.
    /// </summary>
    /// <param name="lane">The lane.</param>
    public long QueuedBytes(int lane) => _logs[lane].QueuedBytes;

    /// <summary>
    /// Whether a lane's queue is above its high watermark. Any thread; approximate while others send.
    /// </summary>
    /// <param name="lane">The lane.</param>
    public bool IsHigh(int lane) => LogOf(lane).IsHigh;

    /// <summary>
    /// Whether a reliable lane's queue refuses messages because it is full. Any thread; approximate while others send.
    /// </summary>
    /// <param name="lane">The lane.</param>
    public bool IsFull(int lane) => _logs[lane].IsFull;

    /// <summary>The send queue of a reliable lane, for its revisions. Any thread.</summary>
    /// <param name="lane">The lane.</param>
    public ByteLog QueueOf(int lane) => _logs[lane];

    /// <summary>The sum of <see cref="QueuedBytes"/> for all reliable lanes.</summary>
    public long AllQueuedBytes => _logs.Sum(static log => log.QueuedBytes);

    /// <summary>Its part of the node's budget. Whoever discards the connection closes it. Any thread.</summary>
    public QueueMemory Memory => _lanes.Memory;

    /// <summary>Bytes of memory that the send queues keep for reuse.</summary>
    internal long SpareBytes => _logs.Sum(log => log.SpareBytes);

    /// <summary>Starts dialing. Idempotent.</summary>
    /// <param name="now">The current time.</param>
    public void Open(MonotonicNanos now) => Fire(OutboundInput.Open, now.Value);

    /// <summary>Processes a datagram. Any bytes are allowed.</summary>
    /// <param name="datagram">The datagram.</param>
    /// <returns>The verdict, to be counted.</returns>
    public Verdict OnDatagram(in ReceivedDatagram datagram)
    {
        var now = datagram.Now.Value;
        DetectSuspension(now);
        var type = PacketHeader.TypeOf(datagram.Bytes);
        if (type == PacketType.Sealed && _session is null)
            return Verdict.UnexpectedType;
        // Handshake packets and Resets belong to no connection.
        var protection = type is PacketType.Data or PacketType.Sealed && _session is { } session
            ? session.Parameters.Protection
            : PacketProtection.Checksum;
        var verdict = protection.Open(datagram.Bytes, now, out var header, out var body);
        // Handshake packets contain no secret. Another listener sends one if the dialer's Hello is replayed to it.
        if (verdict == Verdict.Ok)
        {
            verdict = datagram.IsFromPeer || header.Type is PacketType.Data or PacketType.Reset
                ? Dispatch(header, body, datagram.IsFromPeer, now)
                : Verdict.UnexpectedType;
        }

        ContinueHandshake(now);
        _watch.Collect(_events);
        return verdict;
    }

    /// <summary>The network reported that no socket is bound at the peer's address (ICMP port unreachable).</summary>
    /// <param name="now">The current time.</param>
    public void OnRefused(MonotonicNanos now) => Fire(OutboundInput.Refused, now.Value, UnreachableReason.Refused);

    /// <summary>The peer has said on another connection that it shuts down, and has no way to close this one.</summary>
    /// <param name="now">The current time.</param>
    internal void OnPeerShutDown(MonotonicNanos now) => OnClosedByPeer(CloseReason.Shutdown, now.Value);

    /// <summary>
    /// The peer may have restarted or returned. Checks whether it is still the same incarnation. If it was unreachable, dials
    /// immediately and accepts messages for as long as a dial may take.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="uid">
    /// The incarnation that has connected to this node from the peer's address, or 0. If it is another one, messages that are
    /// accepted from now on wait until the peer has answered: they may be replies to it.
    /// </param>
    public void Verify(MonotonicNanos now, ulong uid = 0)
    {
        Owner?.Check();
        _expectedUntil = now.Value + MonotonicNanos.ToNanos(_settings.HandshakeTimeout);
        if (_session is { } session)
        {
            if (uid != 0 && uid != session.Parameters.Uid)
            {
                _parameters = _parameters with { Epoch = 0 };
                _lanes.Hold();
                session.AskIncarnation();
            }
            _dialer.Verify(now.Value);
            return;
        }
        if (!Fire(OutboundInput.BackOffElapsed, now.Value) && _breaker.IsSuspended)
            _dialer.Extend(now.Value);
        _breaker.Reopen();
    }

    /// <summary>
    /// Whether the owner must call <see cref="OnPeerDialed"/> and <see cref="Verify"/>, because an incarnation has connected to
    /// this node that advertises the peer's address. It may have replaced the peer, or the address may be false. Thread-safe.
    /// </summary>
    /// <param name="uid">The incarnation.</param>
    public bool IsInDoubt(ulong uid) => RemoteUid != uid || !IsPathValidated || Refusal is not null;

    /// <summary>
    /// The peer has connected to this node, so it will probably answer. Accepts messages from now on. The owner must call
    /// <see cref="Verify"/> soon. Thread-safe.
    /// </summary>
    public void OnPeerDialed() => _breaker.Reopen();

    /// <summary>
    /// Whether the peer will probably answer, because <see cref="Verify"/> was called recently. Messages then wait for the next
    /// dial if this one fails: it may have begun before the peer started.
    /// </summary>
    /// <param name="now">The current time.</param>
    public bool IsExpected(MonotonicNanos now) => now.Value < _expectedUntil;

    /// <summary>
    /// From now on, datagrams are sent to another address, because the peer didn't respond at the last one. Only Hellos are sent
    /// until it answers.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="datagramSize">The size of datagrams on the new path; 0: not known.</param>
    public void OnPathChanged(MonotonicNanos now, int datagramSize = 0)
    {
        Owner?.Check();
        _knownDatagramSize = datagramSize;
        if (_session is not { } session)
            return;
        _flowStuckSince = Deadline.Never;
        session.OnPathChanged(datagramSize, now.Value);
        _dialer.VerifyPath(now.Value);
    }

    /// <inheritdoc cref="SendSession.UseSocket"/>
    public void UseSocket(int tcpDatagramSize, bool isTry, MonotonicNanos now) =>
        _session?.UseSocket(tcpDatagramSize, isTry, now.Value);

    /// <inheritdoc cref="TcpWindow.Received"/>
    public void OnReceivedOverTcp(long bytes) => _session?.OnReceivedOverTcp(bytes);

    /// <summary>A dial continues on a path that works. Its next Hello doesn't wait for the interval of the last path.</summary>
    /// <param name="now">The current time.</param>
    public void OnPathFound(MonotonicNanos now)
    {
        Owner?.Check();
        if (_session is null)
            _dialer.SendHelloNow(now.Value);
    }

    /// <summary>The silent peer of a connection may run. A PING leaves now, and so does the next Hello.</summary>
    /// <param name="now">The current time.</param>
    public void AskAgain(MonotonicNanos now)
    {
        Owner?.Check();
        if (_session is null)
            return;
        _session.RequestPing();
        _dialer.SendHelloNow(now.Value);
    }

    /// <summary>Without a connection, the next Hello leaves now, also during a back-off.</summary>
    /// <param name="now">The current time.</param>
    public void DialNow(MonotonicNanos now)
    {
        Fire(OutboundInput.BackOffElapsed, now.Value);
        OnPathFound(now);
    }

    /// <summary>This host can't send a polled datagram because of its size (EMSGSIZE).</summary>
    /// <param name="size">Its size in bytes.</param>
    /// <param name="now">The current time.</param>
    public void OnTooLarge(int size, MonotonicNanos now) => _session?.OnTooLarge(size, now.Value);

    /// <inheritdoc cref="ThrottleWatch.Current"/>
    public Throttle? Throttle => _session?.Throttle;

    /// <inheritdoc cref="PathMtuDiscovery.OnHint"/>
    public void OnSizeHint() => _session?.Mtu.OnHint();

    /// <summary>Whether the peer's port has refused, or it has been silent for so long that it may have been replaced.</summary>
    /// <param name="now">The current time.</param>
    public bool IsInDoubt(MonotonicNanos now) => _session is not null && (_refusals.HasRefused || now.Value >= DoubtAt);

    /// <summary>Sends a datagram that the peer must answer, unless it is unreachable. Then only probes are sent.</summary>
    public void Ping()
    {
        Owner?.Check();
        if (_state == OutboundState.Established)
            _session!.RequestPing();
    }

    /// <summary>Whether the peer has been heard since a time. If not, it is asked, unless it owes an answer already.</summary>
    /// <param name="since">The time in nanoseconds.</param>
    public bool HasAnsweredOrAsk(long since)
    {
        if (_heardAt >= since)
            return true;
        if (_session is { UnansweredSince: Deadline.Never })
            Ping();
        RequestImmediateAck();
        return false;
    }

    /// <summary>Whether there is no connection, the peer's port has refused, or its response is long overdue.</summary>
    /// <param name="now">The current time.</param>
    public bool IsOverdue(MonotonicNanos now) =>
        _session is not { } session || _refusals.HasRefused || now.Value >= session.OverdueAt;

    /// <summary>
    /// Since when data doesn't arrive, and when it is long overdue; <see cref="Deadline.Never"/>: it does arrive.
    /// </summary>
    /// <remarks>The peer's data counts, too, if it uses the flow of this connection. Only this end can move that flow.</remarks>
    public (long Since, long OverdueAt) Undelivered
    {
        get
        {
            if (_session is not { } session)
                return (Deadline.Never, Deadline.Never);

            // The peer has already waited. If it was wrong, it says so within a round trip.
            if (_flowStuckSince < session.UndeliveredSince)
                return (_flowStuckSince, _flowStuckSince + ProbeTimeout);
            return (session.UndeliveredSince, session.DeliveryOverdueAt);
        }
    }

    /// <summary>Whether the peer says that its own datagrams don't arrive over the flow of this connection. Any thread.</summary>
    public bool IsFlowStuck => Volatile.Read(ref _flowStuckSince) != Deadline.Never;

    /// <summary>Somebody waits until the messages are acknowledged. Call it before each transmission while that lasts.</summary>
    public void RequestImmediateAck() => _session?.RequestImmediateAck();

    /// <summary>Handles expired timers. Has no effect if none has expired.</summary>
    /// <param name="now">The current time.</param>
    public void OnTimeout(MonotonicNanos now)
    {
        DetectSuspension(now.Value);
        HandleTimeouts(now.Value);
        _watch.Collect(_events);
    }

    /// <summary>Writes the next datagram.</summary>
    /// <param name="target">At least <see cref="ProtocolSettings.LargestDatagram"/> bytes.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The length of the datagram; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, MonotonicNanos now) => PollTransmit(target, null, now);

    /// <summary>Writes the next datagram. Long runs of queued bytes are referenced instead of copied.</summary>
    /// <param name="target">
    /// At least <see cref="ProtocolSettings.LargestDatagram"/> bytes, including those that are referenced.
    /// </param>
    /// <param name="parts">Receives the references, which are valid until the next input. Null: everything is copied.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The length of the datagram; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, DatagramParts? parts, MonotonicNanos now)
    {
        DetectSuspension(now.Value);
        var length = Transmit(target, parts, now.Value);
        if (length == 0)
        {
            _watch.Collect(_events);
            // Publish what to wake for, then try again: a producer either sees this, or its message is already visible here.
            _lanes.PublishBlocked();
            Volatile.Write(ref _admission, (int)(_session?.Admission ?? Admission.Anything));
            Interlocked.MemoryBarrier();
            length = Transmit(target, parts, now.Value);
            if (length == 0)
                return 0;
            Volatile.Write(ref _admission, (int)Admission.Nothing);
        }
        _counters.OnSent(length);
        return length;
    }

    /// <summary>Returns the next event.</summary>
    /// <param name="e">The event.</param>
    /// <returns>False if there is none.</returns>
    public bool PollEvent(out ConnectionEvent e)
    {
        Owner?.Check();
        e = _events.Count > 0 ? _events.Dequeue() : default;
        return e.Kind != ConnectionEventKind.None;
    }

    /// <summary>
    /// Closes in order: refuses new messages, flushes the queues, and sends CLOSE until it is acknowledged or the flush times
    /// out. Then raises the event Closed.
    /// </summary>
    /// <param name="reason">The reason sent to the peer.</param>
    /// <param name="now">The current time.</param>
    public void Close(CloseReason reason, MonotonicNanos now)
    {
        Owner?.Check();
        if (_closeReason is not null)
            return;
        _closeReason = reason;
        _undelivered = UndeliveredReason.Closed;
        Fire(OutboundInput.CloseRequested, now.Value);
    }

    /// <summary>Closes at once: reports unacknowledged messages as undelivered, and raises the event Closed.</summary>
    /// <param name="reason">The reason to report.</param>
    /// <param name="now">The current time.</param>
    public void Abort(UndeliveredReason reason, MonotonicNanos now)
    {
        Owner?.Check();
        _undelivered = reason;
        Fire(OutboundInput.Aborted, now.Value);
    }

    /// <summary>
    /// Forgets the peer, and sends nothing until <see cref="Open"/> is called again. Reports unacknowledged messages as
    /// undelivered. A connection that is closing ends.
    /// </summary>
    /// <param name="reason">The reason to report.</param>
    /// <param name="now">The current time.</param>
    public void Rest(UndeliveredReason reason, MonotonicNanos now)
    {
        Owner?.Check();
        _undelivered = reason;
        Fire(_closeReason is null ? OutboundInput.Rest : OutboundInput.Aborted, now.Value);
    }

    private ByteLog LogOf(int lane) => lane == ChannelKinds.UnreliableLane ? _lanes.Unreliable.Log : _logs[lane];

    private int MaximumUnreliableMessage()
    {
        var room = Math.Min(_settings.DatagramSize, _session?.Parameters.BaseDatagramSize ?? int.MaxValue) - PacketHeader.Size
            - (_session?.Parameters.Protection.Overhead ?? Datagram.TrailerSize);
        return room - DatagramWriter.DatagramOverhead(room);
    }

    // Of several producers, only the first wakes the owner.
    private bool ShouldWake(int lane)
    {
        var admission = (Admission)Volatile.Read(ref _admission);
        if (admission == Admission.Nothing || (admission == Admission.Control && lane != LaneIds.Control))
            return false;
        if (lane != ChannelKinds.UnreliableLane && _lanes[lane].WasBlocked)
            return false;
        return Interlocked.Exchange(ref _admission, (int)Admission.Nothing) != (int)Admission.Nothing;
    }
}
