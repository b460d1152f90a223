using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Receives from one peer. A pure state machine: datagrams and time are arguments, datagrams to send, messages and events are
/// polled. One thread at a time may use it, the owner. Members marked "any thread" are thread-safe.
/// </summary>
internal sealed class InboundConnection
{
    /// <summary>After a CLOSE, datagrams are still answered for this time.</summary>
    private const long ClosingTime = 2 * MonotonicNanos.PerSecond;

    /// <summary>An idle timeout that is handled later than this means that the process was suspended.</summary>
    private const long SuspensionThreshold = MonotonicNanos.PerSecond;

    private readonly ProtocolSettings _settings;
    private readonly byte[] _nodeName;
    private readonly (byte[] Address, byte[] System) _names;
    private readonly ulong _uid;
    private readonly Features _features;
    private readonly ResetToken _resetToken;
    private readonly long _idleTimeout;
    private readonly StalledMessages _stalled;
    private readonly ReceivedPackets _received = new();
    private readonly ReceiveLanes _lanes;
    private readonly AckSchedule _acks;
    private readonly PathValidation _path;
    private readonly StructRing<InboundEvent> _events = new();
    private CloseReason? _closeReason;
    private bool _isCloseDue;
    private bool _isClosedByPeer;
    private bool _sendsAllWindows;
    private bool _isFlowStuck;
    private bool _isEnded;
    private long _endsAt = Deadline.Never;
    private long _lastReceivedAt;
    private long _now;
    private long _largestReceivedAt;
    private ulong _nextNumber = 1;
    private int _lastLength;
    private long _packetsReceived;
    private long _bytesReceived;
    private long _packetsDuplicate;
    private long _packetsRejected;

    /// <summary>Accepts a connection after a Hello with a valid cookie.</summary>
    /// <param name="settings">Valid settings.</param>
    /// <param name="identity">The identity of this node.</param>
    /// <param name="peer">The dialer.</param>
    /// <param name="localConnectionId">A random connection ID other than 0, for datagrams from the dialer.</param>
    /// <param name="resetToken">The result of <see cref="ListenerHandshake.TokenOf"/> for that ID.</param>
    /// <param name="now">The current time.</param>
    /// <param name="path">The path of the Hello; see <see cref="ReceivedDatagram.Path"/>.</param>
    /// <param name="newToken">Makes random tokens. Required with a path.</param>
    public InboundConnection(
        ProtocolSettings settings,
        LocalIdentity identity,
        HelloInfo peer,
        ulong localConnectionId,
        ResetToken resetToken,
        MonotonicNanos now,
        object? path = null,
        Func<ulong>? newToken = null)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(identity);
        ArgumentNullException.ThrowIfNull(peer);
        ArgumentOutOfRangeException.ThrowIfZero(localConnectionId);
        if (peer.WantsTls)
        {
            throw new ArgumentException(
                "The dialer wants to use TLS, so InboundHandshakes must authenticate it first.", nameof(peer));
        }

        _settings = settings.Validate();
        _nodeName = Encoding.UTF8.GetBytes(identity.NodeName);
        _names = identity.EncodeNames();
        _uid = identity.Uid;
        _features = identity.Features;
        _resetToken = resetToken;
        _idleTimeout = MonotonicNanos.ToNanos(settings.IdleTimeout);
        _lanes = new ReceiveLanes(settings, peer.OrdinaryLanes);
        _stalled = new StalledMessages(_lanes, MonotonicNanos.ToNanos(settings.UnreachableTimeout));
        _acks = new AckSchedule(settings.AckEveryPackets, MonotonicNanos.ToNanos(settings.MaximumAckDelay));
        _path = new PathValidation(path, newToken ?? (() => 0));
        _lastReceivedAt = _now = now.Value;
        Destination = path;
        Peer = peer;
        LocalConnectionId = localConnectionId;
    }

    /// <summary>The dialer.</summary>
    public HelloInfo Peer { get; }

    /// <summary>The connection ID in datagrams from the dialer.</summary>
    public ulong LocalConnectionId { get; }

    /// <summary>How the dialer may compress payloads.</summary>
    public Compression Compression => _settings.CompressionOf(Peer.IsEncrypted);

    /// <summary>If set, only its turns may pass inputs to the connection.</summary>
    public Owner? Owner { get; set; }

    /// <summary>Where to send the datagram that <see cref="PollTransmit"/> wrote last.</summary>
    public object? Destination { get; private set; }

    /// <summary>The path on which the peer has proved that it receives.</summary>
    public object? ValidatedPath => _path.Validated;

    /// <summary>Whether the peer has sent on another path, and the next datagram asks whether it receives there.</summary>
    public bool IsChallengeDue => _path.IsChallengeDue;

    /// <summary>Whether the peer has closed the connection. Any thread.</summary>
    public bool IsClosedByPeer => _isClosedByPeer;

    /// <summary>Statistics. Any thread.</summary>
    public InboundStats Stats => new()
    {
        PacketsReceived = Volatile.Read(ref _packetsReceived),
        BytesReceived = Volatile.Read(ref _bytesReceived),
        PacketsDuplicate = Volatile.Read(ref _packetsDuplicate),
        PacketsRejected = Volatile.Read(ref _packetsRejected),
        PacketsSent = (long)Volatile.Read(ref _nextNumber) - 1,
        MessagesDelivered = _lanes.Delivered,
        UnreliableDelivered = _lanes.Unreliable.Delivered,
        UnreliableDropped = _lanes.Unreliable.Dropped,
        BytesBuffered = _lanes.Buffered,
    };

    /// <summary>
    /// Returns whether the messages of a lane must wait, because the application is slower than the peer. Null: they never
    /// do. Flow control then stops the peer.
    /// </summary>
    public Func<int, bool>? IsPaused
    {
        get => _lanes.IsPaused;
        set => _lanes.IsPaused = value;
    }

    /// <summary>
    /// The lane of the last polled message returns no more while a condition holds. Flow control stops the peer.
    /// </summary>
    public void HoldLast(Func<bool> isHeld) => _lanes.HoldLast(isHeld);

    /// <summary>Its part of the node's budget. Whoever discards the connection closes it. Any thread.</summary>
    public ConnectionMemory Memory => _lanes.Memory;

    /// <summary>Gets the first bytes of a large message, and says whether the application keeps a part of it.</summary>
    public Separator? Separate
    {
        get => _lanes.Separate;
        set => _lanes.Separate = value;
    }

    /// <summary>Whether the last datagram was full, so that more are about to follow.</summary>
    public bool IsTransferring { get; private set; }

    /// <summary>What acknowledgements say about the socket; null: nothing. See <see cref="SocketBudget"/>.</summary>
    public Budget? Budget { get; set; }

    /// <summary>Whether any byte of a message has arrived. Any thread.</summary>
    public bool HasReceivedMessages { get; private set; }

    /// <summary>Bytes of Data datagrams accepted. Any thread.</summary>
    public long BytesReceived => Volatile.Read(ref _bytesReceived);

    /// <summary>When the last new datagram was accepted, or the connection. Any thread.</summary>
    public MonotonicNanos HeardAt => new(Volatile.Read(ref _lastReceivedAt));

    /// <summary>Bytes of memory used by messages of the reliable lanes.</summary>
    internal long BytesHeld => _lanes.Held;

    /// <summary>The number of gaps in the received data of all lanes.</summary>
    internal int HolesRemembered => _lanes.Holes;

    /// <summary>Bytes of memory used by unreliable messages.</summary>
    internal long UnreliableBuffered => _lanes.Unreliable.Buffered;

    /// <summary>When <see cref="OnTimeout"/> must be called, or null.</summary>
    public MonotonicNanos? NextTimeout => _isEnded
        ? null
        : new MonotonicNanos(Deadline.Earliest(_acks.Deadline, _endsAt, _lastReceivedAt + _idleTimeout, _stalled.NextTimeout));

    /// <summary>Writes the Welcome, also in response to a repeated Hello.</summary>
    /// <param name="target">At least <see cref="Datagram.HelloMinimumSize"/> bytes.</param>
    /// <returns>Its length.</returns>
    public int WriteWelcome(Span<byte> target) => new WelcomeMessage
    {
        Version = HandshakeFields.FirstVersion,
        OrdinaryLanes = (byte)Peer.OrdinaryLanes,
        MaximumAckDelayMicroseconds =
            (ushort)(MonotonicNanos.ToNanos(_settings.MaximumAckDelay) / MonotonicNanos.PerMicrosecond),
        DatagramSize = (ushort)_settings.LargestDatagram,
        Compression = Compression,
        Features = _features,
        MaximumMessageSize = (uint)_lanes.MaximumMessage,
        InitialWindow = (uint)_lanes.InitialWindow,
        ConnectionId = LocalConnectionId,
        Uid = _uid,
        ResetToken = _resetToken,
        NodeName = _nodeName,
        Fields = new()
        {
            Version = HandshakeFields.FirstVersion,
            Address = _names.Address,
            System = _names.System,
            Features = _features,
        },
    }.Write(target, Peer.ConnectionId);

    /// <summary>Processes a Data datagram. Any bytes are allowed.</summary>
    /// <param name="datagram">The datagram.</param>
    /// <returns>The verdict, to be counted.</returns>
    public Verdict OnDatagram(in ReceivedDatagram datagram)
    {
        Owner?.Check();
        _now = datagram.Now.Value;
        var verdict = Peer.Protection.Open(datagram.Bytes, _now, out var header, out var body);
        if (verdict == Verdict.Ok)
            verdict = Check(header, body);
        if (verdict == Verdict.Duplicate)
        {
            _packetsDuplicate++;
            // The acknowledgement may have been lost.
            _acks.RequestNow();
        }
        else if (verdict != Verdict.Ok)
        {
            _packetsRejected++;
        }
        else
        {
            _packetsReceived++;
            _bytesReceived += datagram.Bytes.Length;
            IsTransferring = datagram.Bytes.Length + Datagram.FullTolerance >= Math.Max(_lastLength, Datagram.HelloMinimumSize);
            _lastLength = datagram.Bytes.Length;
            Apply(header, body, datagram.Path);
        }
        return verdict;
    }

    /// <summary>Handles expired timers. Has no effect if none has expired.</summary>
    /// <param name="now">The current time.</param>
    public void OnTimeout(MonotonicNanos now)
    {
        Owner?.Check();
        _now = now.Value;
        if (_isEnded)
            return;
        if (now.Value >= _endsAt)
        {
            End();
        }
        else if (now.Value - _lastReceivedAt >= _idleTimeout + SuspensionThreshold)
        {
            // The process was suspended or its clock jumped. Datagrams that arrived meanwhile may not be processed yet.
            _lastReceivedAt = now.Value - _idleTimeout + (_idleTimeout / 4);
        }
        else if (now.Value - _lastReceivedAt >= _idleTimeout)
        {
            _events.Enqueue(new InboundEvent { Kind = InboundEventKind.IdleTimeout });
            End();
        }
        else if (_stalled.OnTimeout(now.Value))
        {
            _events.Enqueue(new InboundEvent { Kind = InboundEventKind.Stalled });
            End();
        }
    }

    /// <summary>A batch of datagrams has been processed. Acknowledges them if the dialer's threshold is reached.</summary>
    /// <param name="now">The current time.</param>
    public void FlushAcknowledgements(MonotonicNanos now) => _acks.Flush();

    /// <summary>
    /// Says whether this node's own datagrams fail to arrive over the flow of this connection.
    /// The dialer hears of a change at once. Each acknowledgement repeats the state, because any of them may be lost.
    /// </summary>
    public void ReportFlow(bool isStuck)
    {
        Owner?.Check();
        if (isStuck == _isFlowStuck)
            return;
        _isFlowStuck = isStuck;
        _acks.RequestNow();
    }

    /// <summary>Writes the next datagram. Also call it after polling messages, which raises flow control limits.</summary>
    /// <param name="target">At least <see cref="Datagram.HelloMinimumSize"/> bytes.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The length of the datagram; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, MonotonicNanos now)
    {
        Owner?.Check();
        if (_path.IsChallengeDue)
            return WriteChallenge(target);
        Destination = _path.Validated;
        var isAckDue = _acks.IsDue(now.Value) || HasUrgentWindow();
        if (!isAckDue && !_isCloseDue)
            return 0;
        var writer = new DatagramWriter(
            target[..Math.Min(target.Length, Datagram.HelloMinimumSize)], null, Peer.ConnectionId, _nextNumber, Peer.Protection);

        // The dialer must know of an overflow before the ACK shows it the losses.
        if (Budget is { } budget)
            writer.TryBudget(budget);
        if (!_received.IsEmpty)
        {
            var delay = Math.Max(0, now.Value - _largestReceivedAt) / MonotonicNanos.PerMicrosecond;
            writer.TryAck((ulong)delay, _received.ToRanges());
        }
        if (_isFlowStuck)
            writer.TryFlowStuck();
        WriteWindows(ref writer);
        if (_isCloseDue)
            writer.TryClose(_closeReason.GetValueOrDefault());
        _isCloseDue = false;
        _acks.OnSent();
        _nextNumber++;
        return writer.Finish();
    }

    /// <inheritdoc cref="ReceiveLanes.HasNews"/>
    internal bool HasNews => _lanes.HasNews;

    /// <summary>Whether bytes have arrived on a lane that belong to a message which hasn't been polled.</summary>
    public bool HasBegunMessage(int lane) => _lanes[lane].IsAssembling || _lanes[lane].Unread > 0;

    /// <summary>Returns the next message, by priority of the lanes.</summary>
    /// <param name="message">The message. Its payload is valid until the next call.</param>
    /// <returns>False if there is none.</returns>
    public bool PollMessage(out InboundMessage message)
    {
        if (_lanes.TryPoll(out message, out var violation))
            return true;
        if (violation != Verdict.Ok)
            CloseOnViolation(violation);
        return false;
    }

    /// <summary>
    /// The messages that follow the last one on its lane and are next to it in memory. <see cref="Take"/> those that were read,
    /// or poll them. Valid until the next poll.
    /// </summary>
    public MessageRun Following => _lanes.Following;

    /// <summary>Takes messages that were read from <see cref="Following"/>.</summary>
    /// <param name="messages">Their number.</param>
    /// <param name="length">Their size, as in <see cref="MessageRun.Position"/>.</param>
    public void Take(int messages, int length) => _lanes.Take(messages, length);

    /// <summary>Returns the next event.</summary>
    /// <param name="e">The event.</param>
    /// <returns>False if there is none.</returns>
    public bool PollEvent(out InboundEvent e)
    {
        e = _events.Count > 0 ? _events.Dequeue() : default;
        return e.Kind != InboundEventKind.None;
    }

    /// <summary>
    /// Sends CLOSE. The dialer stops sending and reports unacknowledged messages. Received messages can still be polled.
    /// </summary>
    /// <param name="reason">The reason sent to the dialer.</param>
    /// <param name="now">The current time.</param>
    public void Close(CloseReason reason, MonotonicNanos now)
    {
        Owner?.Check();
        if (_closeReason is not null || _isEnded)
            return;
        _closeReason = reason;
        _isCloseDue = !_isClosedByPeer;
        _endsAt = Math.Min(_endsAt, now.Value + ClosingTime);
    }

    private Verdict Check(in PacketHeader header, ReadOnlySpan<byte> body)
    {
        if (header.Type != PacketType.Data)
            return Verdict.UnexpectedType;
        if (header.ConnectionId != LocalConnectionId)
            return Verdict.UnknownConnection;
        if (header.PacketNumber == 0)
            return Verdict.BadPacketNumber;
        var verdict = FrameReader.Check(body, ConnectionSide.Dialer, out _);
        if (verdict != Verdict.Ok)
            return verdict;
        if (_closeReason is not null)
        {
            // The CLOSE was lost.
            _isCloseDue = true;
            return Verdict.UnexpectedType;
        }
        if (_received.Contains((long)header.PacketNumber))
            return Verdict.Duplicate;
        return CheckFrames(body);
    }

    private Verdict CheckFrames(ReadOnlySpan<byte> body)
    {
        var ranges = 0;
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type is not (FrameType.Stream or FrameType.Blocked))
                continue;
            if (frame.Lane >= _lanes.Count)
                return Verdict.BadChannel;
            if (frame.Type == FrameType.Blocked)
                continue;
            var verdict = _lanes[frame.Lane].Check((long)frame.Offset, frame.Data.Length, ranges++);
            if (verdict == Verdict.FlowControlViolation)
                CloseOnViolation(verdict);
            if (verdict != Verdict.Ok)
                return verdict;
        }
        return Verdict.Ok;
    }

    private void Apply(in PacketHeader header, ReadOnlySpan<byte> body, object? path)
    {
        var number = (long)header.PacketNumber;
        _lastReceivedAt = _now;
        var isInOrder = number == _received.Largest + 1;
        if (number > _received.Largest)
        {
            _largestReceivedAt = _now;
            _path.OnNewestPacket(path, _now);
        }
        var isAckEliciting = false;
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            isAckEliciting |= frame.IsAckEliciting;
            Apply(frame);
        }

        // Only what is stored is acknowledged. After an exception, the packet counts as lost, and its data is sent again.
        _received.Add(number);
        if (isAckEliciting)
            _acks.OnPacket(isInOrder, header.AckThreshold, header.RequestedAckDelay, _now);
    }

    private void Apply(in Frame frame)
    {
        switch (frame.Type)
        {
            case FrameType.Stream:
                HasReceivedMessages = true;
                _stalled.OnSending(_now);
                _lanes[frame.Lane].Write((long)frame.Offset, frame.Data);
                _lanes.OnArrival(frame.Lane);
                break;
            case FrameType.Datagram:
                HasReceivedMessages = true;
                _lanes.Unreliable.Add(frame.Data);
                break;
            case FrameType.Blocked:
                _stalled.OnSending(_now);
                var lane = _lanes[frame.Lane];
                lane.Window.OnSenderBlocked((long)frame.Offset, lane.Consumed, lane.Unread);
                SendAllWindows();
                break;
            case FrameType.Ping:
                SendAllWindows();
                break;
            case FrameType.PathResponse:
                _path.OnResponse(frame.Token);
                break;
            case FrameType.Close:
                OnClose(frame.CloseReason);
                break;
            default:
                break;
        }
    }

    private void SendAllWindows()
    {
        _sendsAllWindows = true;
        _acks.RequestNow();
    }

    private void OnClose(CloseReason reason)
    {
        _acks.RequestNow();
        if (_isClosedByPeer)
            return;
        _isClosedByPeer = true;
        _endsAt = _now + ClosingTime;
        _events.Enqueue(new InboundEvent { Kind = InboundEventKind.ClosedByPeer, Close = reason });
    }

    private bool HasUrgentWindow()
    {
        if (_closeReason is not null)
            return false;
        for (var i = 0; i < _lanes.Count; i++)
        {
            if (_lanes[i].Window.IsUrgent(_lanes[i].Consumed))
                return true;
        }
        return false;
    }

    private int WriteChallenge(Span<byte> target)
    {
        var (token, path) = _path.TakeChallenge(_now);
        Destination = path;
        target = target[..Math.Min(target.Length, Datagram.HelloMinimumSize)];
        var writer = new DatagramWriter(target, null, Peer.ConnectionId, _nextNumber++, Peer.Protection);
        writer.TryPathChallenge(token);
        return writer.Finish();
    }

    private void WriteWindows(ref DatagramWriter writer)
    {
        for (var i = 0; i < _lanes.Count; i++)
        {
            var lane = _lanes[i];
            if (_sendsAllWindows || lane.Window.ShouldAnnounce(lane.Consumed))
                writer.TryWindow((byte)i, (ulong)lane.Window.Announce(lane.Consumed));
        }
        _sendsAllWindows = false;
    }

    private void CloseOnViolation(Verdict verdict)
    {
        if (_closeReason is not null)
            return;
        _events.Enqueue(new InboundEvent { Kind = InboundEventKind.Violation, Verdict = verdict });
        Close(
            verdict == Verdict.MessageTooLarge ? CloseReason.MessageTooLarge : CloseReason.ProtocolViolation,
            new MonotonicNanos(_now));
    }

    private void End()
    {
        _events.Enqueue(new InboundEvent { Kind = InboundEventKind.Ended });
        _isEnded = true;
    }
}
