using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>The parameters of a connection, from the Welcome.</summary>
internal readonly record struct SessionParameters(
    ulong ConnectionId,
    ulong Uid,
    ResetToken Token,
    int BaseDatagramSize,
    int LargestDatagram,
    long InitialWindow,
    long MaximumAckDelay,
    long RttSample,
    Features Features,
    bool IsSameMachine,
    PacketProtection Protection);

/// <summary>
/// The sending side of one established connection: builds datagrams within the limits of congestion control, pacing and flow
/// control, and processes acknowledgements. Times are in nanoseconds.
/// </summary>
internal sealed class SendSession
{
    /// <summary>
    /// Control data may exceed the congestion window by this many datagrams, so that a full window doesn't delay it.
    /// </summary>
    private const int ControlReserveDatagrams = 8;

    /// <summary>The UDP payload of an Ethernet frame. Datagrams up to this size are filled at any rate.</summary>
    private const int EthernetPayload = 1_472;

    /// <summary>Up to this round trip, Akka's TCP buffers carry 100 MB/s, about as much as a core without batches does.</summary>
    private const long LongestCostlyPath = 5 * MonotonicNanos.PerMillisecond;

    /// <summary>The window must hold this many datagrams, or losses are detected late.</summary>
    private const int MinimumInWindow = 8;

    /// <summary>A pacing burst must hold this many datagrams.</summary>
    private const int MinimumInBurst = 4;

    /// <summary>Path MTU probes may be this many times larger than other datagrams, because each is sent only once.</summary>
    private const int ProbeSizeFactor = 8;

    /// <summary>Acknowledgements per congestion window. HyStart++ needs eight RTT samples per round (RFC 9406).</summary>
    private const int AcksPerWindow = 8;

    /// <summary>The same on a local path, where the window is a few large datagrams and no queue has to be detected.</summary>
    private const int AcksPerLocalWindow = 4;

    /// <summary>A peer whose threads wait for a core is often silent for less than this.</summary>
    private const long ShortestSilence = 50 * MonotonicNanos.PerMillisecond;

    /// <summary>Memory that wasn't used for so long is released, although the connection isn't idle.</summary>
    private const long ReleaseInterval = 10 * MonotonicNanos.PerSecond;

    private readonly SendLanes _lanes;
    private readonly RttEstimator _rtt;
    private readonly ICongestionController _overUdp;
    private readonly long _maximumWindow;
    private readonly LossDetector _loss;
    private readonly Pacer _pacer;
    private readonly BlockedLanes _blocked;
    private readonly PathMtuDiscovery _mtu;
    private readonly LossEscalation _escalation;
    private readonly SlowHost _host = new();
    private readonly ThrottleWatch _throttle = new();
    private readonly AckDelayRule _ackDelay;
    private Heartbeat _heartbeat;
    private int _datagramSize;

    // The largest datagram over TCP; 0: datagrams use UDP.
    private int _tcpDatagramSize;
    private int _ackThreshold = AckThreshold.Minimum;
    private long _pathProbe;
    private long _lastSent;
    private long _burstAt = Deadline.Never;
    private long _burstWindow;
    private (long At, BurstKind Kind) _burst = (Deadline.Never, BurstKind.Single);
    private int _inBurst;
    private long _pacedUntil = Deadline.Never;
    private bool _isPingRequested;
    private long _askedSince = Deadline.Never;
    private ulong? _pathToken;
    private CloseReason? _closeReason;
    private long _closeAt = Deadline.Never;
    private long _releaseAt;

    public SendSession(ProtocolSettings settings, SendLanes lanes, SessionParameters parameters, ulong epoch, long now)
    {
        Parameters = parameters;
        _lanes = lanes;
        _mtu = new PathMtuDiscovery(parameters.BaseDatagramSize, parameters.LargestDatagram);
        _datagramSize = lanes.DatagramSize = _mtu.Size;
        _rtt = new RttEstimator(MonotonicNanos.ToNanos(settings.InitialRtt));
        if (parameters.RttSample > 0)
            _rtt.OnSample(parameters.RttSample, 0);
        _overUdp = ICongestionController.Create(settings, _datagramSize, parameters.IsSameMachine);
        _maximumWindow = settings.MaximumCongestionWindow;
        _escalation = new LossEscalation(lanes);
        Batches = new BatchTrial(seed: epoch);
        _loss = new LossDetector(_rtt, _overUdp, settings.MaximumPacketsInFlight, parameters.MaximumAckDelay, lanes, _mtu)
        {
            Escalation = _escalation,
            Batches = Batches,
        };
        _ackDelay = new AckDelayRule(_rtt, _loss);
        _pacer = new Pacer(_datagramSize);
        _blocked = new BlockedLanes(lanes, _loss);
        _heartbeat = new Heartbeat(settings.HeartbeatInterval);
        _lastSent = now;
        lanes.BeginConnection(parameters.InitialWindow, epoch);
        ChooseDatagramSize(now);
    }

    public SessionParameters Parameters { get; }

    public RttEstimator Rtt => _rtt;

    public LossDetector Loss => _loss;

    public long CongestionWindow => Congestion.Window;

    public PathMtuDiscovery Mtu => _mtu;

    public Throttle? Throttle => _throttle.Current;

    public BatchTrial Batches { get; }

    /// <summary>Whether the last datagram of <see cref="PollTransmit"/> must not be a part of a batch.</summary>
    public bool IsLastSingle { get; private set; }

    /// <summary>Since when data doesn't arrive, although other datagrams may; or <see cref="Deadline.Never"/>.</summary>
    public long UndeliveredSince => Math.Min(UnansweredSince, _escalation.StuckSince);

    /// <summary>When the oldest datagram without a response was sent, or <see cref="Deadline.Never"/>.</summary>
    public long UnansweredSince { get; private set; } = Deadline.Never;

    /// <summary>Whether only probes are sent, because the peer doesn't respond.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>Which new messages could be sent at once, after <see cref="PollTransmit"/> returned 0.</summary>
    public Admission Admission { get; private set; } = Admission.Anything;

    /// <summary>When <see cref="OnTimeout"/> must be called, and <see cref="PollTransmit"/> after it.</summary>
    public long NextTimeout => Deadline.Earliest(
        _loss.Timer,
        _heartbeat.After(_lastSent),
        _blocked.Due,
        _pacedUntil,
        _mtu.NextTimeout,
        // While the connection is suspended, CLOSE is sent with the next probe. While too many datagrams are under way, it waits
        // for one of them.
        IsSuspended || !_loss.HasRoom ? Deadline.Never : _closeAt);

    /// <summary>When no response will have come for three probe timeouts, or <see cref="Deadline.Never"/>.</summary>
    public long OverdueAt => OverdueAfter(UnansweredSince);

    /// <summary>The same for <see cref="UndeliveredSince"/>.</summary>
    public long DeliveryOverdueAt => OverdueAfter(UndeliveredSince);

    // A batch over TCP is only read when all of it has arrived. With a small window, that would lengthen the round trip.
    private bool IsSlowOverTcp => _loss.IsOverTcp && _datagramSize < SizesOverTcp().Largest;

    private ICongestionController Congestion => _loss.Congestion;

    // Linux sends at least two segments at once (tcp_min_tso_segs). Single ones would take its place in a full queue.
    private bool MayBeginBurst => HasWindow(_burstWindow - _datagramSize);

    private bool HasReserve => HasWindow(Congestion.Window + ControlReserveDatagrams * _datagramSize);

    // The window and the rate don't change within a burst, so the controller is only asked at its beginning.
    private bool MayContinueBurst
    {
        get
        {
            var mayAdd = _loss.HasRoom && HasWindow(_burstWindow) && !_pacer.IsEmpty;
            return mayAdd && !IsSuspended && _lanes.HasSendable;
        }
    }

    /// <summary>What the connection is doing with its data.</summary>
    /// <param name="hasBatches">Whether this node's socket for UDP has them.</param>
    public Transfer TransferWith(bool hasBatches)
    {
        var isOnEthernet = _rtt.Minimum < LongestCostlyPath && _mtu.Size <= EthernetPayload;
        var lacksBatches = !hasBatches || Parameters.Features.HasFlag(Features.NoBatches);
        return new(_loss.Delivered, _lanes.HasSendable, _loss.BytesInFlight > 0, _rtt.Smoothed, isOnEthernet && lacksBatches);
    }

    /// <summary>Checks a body without applying it.</summary>
    public Verdict Check(ReadOnlySpan<byte> body)
    {
        var verdict = FrameReader.Check(body, ConnectionSide.Listener, out _);
        if (verdict != Verdict.Ok)
            return verdict;
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type == FrameType.Ack && (verdict = _loss.Check(frame.Ack)) != Verdict.Ok)
                return verdict;
            if (frame.Type == FrameType.Window && frame.Lane >= _lanes.Count)
                return Verdict.BadChannel;
        }
        return Verdict.Ok;
    }

    /// <summary>Applies a frame of a checked body.</summary>
    public void Apply(in Frame frame, long now)
    {
        if (frame.Type == FrameType.Ack)
        {
            _loss.OnAck(frame.Ack, now);
            if ((long)frame.Ack.Largest >= _askedSince)
                _askedSince = Deadline.Never;
            if (Parameters.IsSameMachine && !_loss.IsOverTcp)
                _host.OnAck(_loss.Delivered, _loss.PacketsLost, _lanes.HasSendable ? _datagramSize : 0, now);
            _throttle.OnAck(_loss, _rtt, _lanes.HasSendable, now);
            ChooseDatagramSize(now);
            ChooseAckThreshold();
            _ackDelay.OnAcknowledged();
        }
        else if (frame.Type == FrameType.Budget)
        {
            _overUdp.OnBudget(frame.Budget, now);
        }
        else if (frame.Type == FrameType.PathChallenge)
        {
            _pathToken = frame.Token;
        }
        else if (frame.Type == FrameType.Window && _lanes[frame.Lane].RaiseSendLimit((long)frame.Offset))
        {
            _blocked.OnWindow();
        }
    }

    /// <summary>A valid datagram arrived.</summary>
    public void OnPeerResponded()
    {
        UnansweredSince = Deadline.Never;
        if (IsSuspended)
        {
            _loss.ReduceBackoff();
            _throttle.OnOutage();
        }
        IsSuspended = false;
    }

    /// <summary>This process was suspended for some time, until now.</summary>
    public void OnResumed(long suspended, long now)
    {
        UnansweredSince = Deadline.After(UnansweredSince, suspended);
        _loss.OnResumed(now);
        _escalation.Restart();
    }

    public void OnTimeout(long now)
    {
        _loss.OnTimeout(now);
        _mtu.OnTimeout(now);
        ChooseDatagramSize(now);
        if (now >= _heartbeat.After(_lastSent))
        {
            if (!_isPingRequested)
                _heartbeat.OnPing();
            _isPingRequested = true;
            // The peer owes an answer even if the PING can't be sent, because the peer's socket is full.
            ExpectResponse(now);
            _lanes.Trim();
            _loss.Trim(now);
        }
        _blocked.OnTimeout(now);
    }

    /// <summary>Requests an ack-eliciting datagram.</summary>
    public void RequestPing() => _isPingRequested = true;

    /// <summary>Somebody waits for the next acknowledgement, so the peer must not delay it.</summary>
    public void RequestImmediateAck()
    {
        _ackDelay.OnAwaited();
        if (_loss.MayAckBeDelayed)
            RequestPing();
    }

    /// <summary>Whether the peer hasn't acknowledged a datagram that was sent after <see cref="AskIncarnation"/>.</summary>
    public bool AwaitsIncarnation => _askedSince != Deadline.Never;

    /// <summary>
    /// Finds out whether the same incarnation of the peer still answers. What it has sent earlier doesn't count.
    /// </summary>
    public void AskIncarnation()
    {
        _askedSince = _loss.NextNumber;
        RequestPing();
    }

    /// <summary>Datagrams take another path from now on.</summary>
    /// <param name="datagramSize">The size of its datagrams; 0: not known.</param>
    /// <param name="now">The current time.</param>
    public void OnPathChanged(int datagramSize, long now)
    {
        _mtu.Restart(datagramSize, now);
        ChooseDatagramSize(now);
        if (_mtu.IsKnown && now >= DeliveryOverdueAt)
            BeginAnew(now);
        _escalation.Restart();
        _throttle.OnOutage();
    }

    /// <summary>Says what carries the next datagrams. UDP keeps its window and its MTU while TCP does.</summary>
    /// <param name="tcpDatagramSize">The size of the largest datagram over TCP; 0: UDP carries them.</param>
    /// <param name="isTry">Whether UDP works, and TCP may be faster.</param>
    /// <param name="now">The current time.</param>
    public void UseSocket(int tcpDatagramSize, bool isTry, long now)
    {
        if (tcpDatagramSize == _tcpDatagramSize)
            return;
        _tcpDatagramSize = tcpDatagramSize;
        long? ofUdp = isTry ? _overUdp.Window : null;
        var next = tcpDatagramSize == 0 ? _overUdp : new TcpWindow(_maximumWindow, (int)Parameters.ConnectionId, ofUdp);
        _loss.ChangePath(next, now);
        ChooseDatagramSize(now);
        Congestion.OnDatagramSize(_datagramSize);
        ChooseAckThreshold();
        _pacer.Restart();
        _escalation.Restart();
        _throttle.OnOutage();

        // An answer is still owed, although nothing may be left to send.
        if (UnansweredSince != Deadline.Never)
            RequestPing();
    }

    /// <inheritdoc cref="TcpWindow.Received"/>
    public void OnReceivedOverTcp(long bytes) => (Congestion as TcpWindow)?.Received = bytes;

    /// <summary>This host can't send datagrams of this size.</summary>
    public void OnTooLarge(int size, long now)
    {
        if (size == _mtu.ProbeSize)
            _loss.WithdrawPathProbe(_pathProbe);
        _mtu.OnTooLarge(size, now);
        ChooseDatagramSize(now);
    }

    /// <summary>Sends CLOSE from now on until it is acknowledged.</summary>
    public void SendClose(CloseReason reason, long now)
    {
        if (_closeReason is not null)
            return;
        _closeReason = reason;
        _closeAt = now;
    }

    /// <summary>Writes the next datagram.</summary>
    /// <returns>Its length; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, DatagramParts? parts, bool hasBatches, long now)
    {
        hasBatches &= !_loss.IsOverTcp;
        _pacedUntil = Deadline.Never;
        if (now >= _releaseAt)
        {
            _releaseAt = now + ReleaseInterval;
            _lanes.ReleaseUnused();
            _loss.Trim(now);
        }
        Parameters.Protection.Renew(now);
        var continuesBurst = now == _burstAt;
        _lanes.FindNewData(continuesBurst);
        var mode = continuesBurst && MayContinueBurst ? Mode.Data : ChooseMode(now);
        _burstAt = mode == Mode.Data ? now : Deadline.Never;
        if (mode == Mode.Nothing)
        {
            IsLastSingle = true;
            return WritePathProbe(target, now);
        }
        ExpectResponse(now);

        // One of the probes must pass even if the path has become a black hole for large datagrams.
        var isSmall = IsSuspended || _loss.ProbesWanted == 1 || _escalation.Step >= PathStep.Smallest;
        target = target[..Math.Min(target.Length, isSmall ? PathMtuDiscovery.HandshakeSize : _datagramSize)];
        var writer = new DatagramWriter(target, parts, Parameters.ConnectionId, (ulong)_loss.NextNumber, Parameters.Protection);
        var packet = new SentPacket { SentAt = now, State = SentPacketState.InFlight, IsBare = mode == Mode.Bare };
        packet.Burst = hasBatches && !isSmall ? ChooseBurst(now) : BurstKind.Single;
        IsLastSingle = hasBatches ? packet.Burst is BurstKind.Single or BurstKind.DrawnSingle : IsSlowOverTcp;
        _blocked.Write(ref writer, now);
        if (_pathToken is { } token && writer.TryPathResponse(token))
            _pathToken = null;
        _loss.OnDelayRequested(0);
        var isTail = mode != Mode.Bare && FillFromLanes(ref writer, ref packet, mode);
        if (now >= _closeAt && writer.TryClose(_closeReason.GetValueOrDefault()))
        {
            packet.IsClose = true;
            _closeAt = now + _loss.ProbeTimeout(0);
        }
        // Data that looked sendable may not fit, and a probe must elicit an acknowledgement anyway.
        if (!writer.IsAckEliciting)
            writer.TryPing();
        packet.Size = writer.Finish();
        OnSent(ref packet, now);
        if (isTail)
            _loss.WatchTail(now);
        return packet.Size;
    }

    private void BeginAnew(long now)
    {
        _loss.OnPathFailed(now);
        _pacer.Restart();
    }

    private long OverdueAfter(long since) =>
        since == Deadline.Never ? Deadline.Never : since + Math.Max(ShortestSilence, 3 * _loss.ProbeTimeout(0));

    private BurstKind ChooseBurst(long now)
    {
        if (_loss.ProbesWanted > 0)
            return BurstKind.Single;
        if (now == _burst.At)
            return ContinueBurst();

        // Each datagram restarts the probe timeout, so batches that are lost one after another cause no probe.
        var isLate = now - UnansweredSince > _loss.ProbeTimeout(0);
        _burst = (now, isLate ? BurstKind.Single : Batches.Choose(now));
        _inBurst = 1;
        return _burst.Kind;
    }

    // A single datagram after each pair ends its batch.
    private BurstKind ContinueBurst()
    {
        _inBurst++;
        var followsPair = _pacer.PrefersPairs && _inBurst % 3 == 0;
        return _burst.Kind == BurstKind.Batch && followsPair ? BurstKind.Single : _burst.Kind;
    }

    /// <returns>Whether the datagram is the last one for now, and asks for an acknowledgement without delay.</returns>
    private bool FillFromLanes(ref DatagramWriter writer, ref SentPacket packet, Mode mode)
    {
        var isProbe = IsSuspended || _loss.ProbesWanted > 0;
        var hasMessages = mode == Mode.Light
            ? _lanes.FillLight(ref writer, ref packet)
            : _lanes.Fill(ref writer, ref packet, mode == Mode.Control);
        var isFull = writer.Remaining <= Datagram.FullTolerance;
        if (hasMessages)
            _heartbeat.OnMessage();
        if (packet.RangeCount > 0)
            Congestion.OnData(isFull);

        // The last datagram of a flight must be acknowledged soon, because no other follows.
        if (!isProbe && isFull)
        {
            writer.AckThreshold = _ackThreshold;
            _ackDelay.OnFull();
        }
        else if (!isProbe && _ackDelay.OnSmall(_datagramSize - writer.Remaining, packet.SentAt) is > 0 and var requestedDelay)
        {
            AllowDelay(ref writer, requestedDelay);
        }
        var endsData = !isProbe && packet.RangeCount > 0 && !isFull;
        return endsData && _loss.ShouldWatchTail(packet.SentAt) && writer.TryPing();
    }

    private void AllowDelay(ref DatagramWriter writer, long requestedDelay)
    {
        writer.AckThreshold = AckDelayRule.Threshold;
        writer.RequestedAckDelay = requestedDelay;
        _loss.OnDelayRequested(requestedDelay);
    }

    // The PING that follows reveals the loss of the probe within a round trip.
    private int WritePathProbe(Span<byte> target, long now)
    {
        var size = _mtu.ProbeSize;
        if (!_mtu.ShouldProbe || _loss.IsOverTcp || target.Length < size)
            return 0;
        if (IsSuspended || _closeReason is not null || !_loss.HasRoom)
            return 0;

        // Congestion would take the probe, too. Linux also waits.
        if (Congestion.IsRecovering || now < Congestion.ResumesAt || _escalation.Step > PathStep.Batches)
            return 0;
        ExpectResponse(now);
        var writer = new DatagramWriter(
            target[..size], null, Parameters.ConnectionId, (ulong)_loss.NextNumber, Parameters.Protection);
        writer.TryPing();
        writer.TryPadding(writer.Remaining);
        var packet = new SentPacket
        {
            SentAt = now,
            State = SentPacketState.InFlight,
            IsPathProbe = true,
            Size = writer.Finish(),
        };
        _mtu.OnProbeSent();
        _pathProbe = _loss.NextNumber;
        OnSent(ref packet, now);
        _isPingRequested = true;
        return size;
    }

    /// <summary>
    /// Limits the datagram size on slow paths, where a large datagram would delay control data. Several datagrams must fit one
    /// pacing burst and the congestion window. The size changes by halves, so that it doesn't follow every change of the rate.
    /// </summary>
    private void ChooseDatagramSize(long now)
    {
        var time = _rtt.Minimum < RttEstimator.LocalPath ? Pacer.Quantum : Pacer.Quantum / MinimumInBurst;
        var limit = Math.Min(Congestion.PacingRate(_rtt) * time, (double)Congestion.Window / MinimumInWindow);
        var (size, minimum) = _loss.IsOverTcp ? SizesOverTcp() : SizesOverUdp(limit, now);
        while (size > minimum && size > (size == _datagramSize ? 2 * limit : limit))
            size = Math.Max(minimum, size / 2);
        if (size == _datagramSize)
            return;
        _datagramSize = _pacer.DatagramSize = _lanes.DatagramSize = size;
        Congestion.OnDatagramSize(size);
    }

    private (int Largest, int Smallest) SizesOverTcp()
    {
        var size = Math.Min(_tcpDatagramSize, Math.Max(Parameters.LargestDatagram, Parameters.BaseDatagramSize));
        return (size, Math.Min(size, EthernetPayload));
    }

    private (int Largest, int Smallest) SizesOverUdp(double limit, long now)
    {
        _mtu.RaiseSearchLimit(Math.Max(limit, _host.Size) * ProbeSizeFactor, now);
        var size = _mtu.Size;
        var smallest = Math.Max(_mtu.Base, Math.Max(EthernetPayload, _host.Size));
        return (size, _mtu.IsKnown ? size : Math.Min(size, smallest));
    }

    /// <summary>
    /// Asks for several acknowledgements per congestion window. While packets are reordered, each acknowledgement may prevent a
    /// spurious loss, so the peer acknowledges as often as it can.
    /// </summary>
    private void ChooseAckThreshold()
    {
        var acks = _rtt.Minimum < RttEstimator.LocalPath ? AcksPerLocalWindow : AcksPerWindow;
        _ackThreshold = _loss.PacketThreshold > ReorderingTolerance.InitialPacketThreshold
            ? AckThreshold.Minimum
            : AckThreshold.AtMost(Congestion.Window / _datagramSize / acks);
    }

    private Mode ChooseMode(long now)
    {
        var isProbe = _loss.ProbesWanted > 0;
        Admission = Admission.Anything;

        // A probe begins no burst.
        _burstWindow = 0;
        if (IsSuspended)
            return isProbe || _isPingRequested || _pathToken is not null ? Mode.Data : Mode.Nothing;
        if (_lanes.HasSendable)
        {
            if (isProbe)
                return ProbeMode();
            // An acknowledgement or a timer comes first. If control data is already waiting, more of it changes nothing.
            Admission = !_loss.HasRoom || _lanes.HasControl ? Admission.Nothing : Admission.Control;
            if (!_loss.HasRoom)
                return Ping();
            _burstWindow = Congestion.UsableWindow;
            if (now < Congestion.ResumesAt)
                return ModeInTimeout(now);
            if (MayBeginBurst)
            {
                if (_pacer.MaySend(now, Congestion, _rtt))
                    return Mode.Data;
                _pacedUntil = _pacer.NextTime;
            }
            _loss.OnWindowLimited(now);
            if (_lanes.HasControl && HasReserve)
            {
                _pacedUntil = Deadline.Never;
                return Mode.Control;
            }
        }
        else
        {
            Congestion.OnWaiting(false, now);
            if (!HasWindow(Congestion.Window))
                Admission = Admission.Control;
        }

        return isProbe ? Mode.Bare : ModeWithoutData(now);
    }

    // A timeout only stops the lanes that have caused it. Requests on others go on, as on TCP connections of their own.
    private Mode ModeInTimeout(long now)
    {
        Admission = Admission.Anything;
        _pacedUntil = Congestion.ResumesAt;
        _loss.OnWindowLimited(now);
        return _lanes.HasLight && HasReserve ? Mode.Light : ModeWithoutData(now);
    }

    private Mode ModeWithoutData(long now)
    {
        // While the window or pacing stops data, producers don't wake the owner. BLOCKED then travels with the next datagram.
        var isBlocked = Admission == Admission.Anything && _blocked.ShouldSend;
        return isBlocked || _pathToken is not null || now >= _closeAt ? Mode.Bare : Ping();
    }

    private Mode ProbeMode()
    {
        if (_loss.ProbesHaveData)
            return Mode.Data;
        return _lanes.HasLight ? Mode.Light : Mode.Bare;
    }

    private Mode Ping() => _isPingRequested ? Mode.Bare : Mode.Nothing;

    private bool HasWindow(long window) => _loss.BytesInFlight == 0 || _loss.BytesInFlight + _datagramSize <= window;

    private void OnSent(ref SentPacket packet, long now)
    {
        _loss.OnSent(ref packet);
        if (!packet.IsPathProbe)
            _pacer.OnSent(packet.Size);
        _lastSent = now;
        _isPingRequested = false;
    }

    private void ExpectResponse(long now)
    {
        if (UnansweredSince == Deadline.Never)
            UnansweredSince = now;
    }

    private enum Mode : byte
    {
        Nothing,

        /// <summary>Data of all lanes.</summary>
        Data,

        /// <summary>Data of the control lane only.</summary>
        Control,

        /// <summary>Data of the control lane, and of lanes that have little.</summary>
        Light,

        /// <summary>No data: PING, BLOCKED, PATH_RESPONSE or CLOSE.</summary>
        Bare,
    }
}
