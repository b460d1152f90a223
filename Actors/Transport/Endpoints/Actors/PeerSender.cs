using System.Buffers;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Sends to one peer: processes its acknowledgements, transmits datagrams and publishes events. All connection state is in the
/// link, so a restart loses no messages.
/// </summary>
internal sealed class PeerSender : EndpointActor, ISender
{
    // Limit per turn on an application's thread (EndpointThread.WakeInline), which must not be delayed for long.
    private const int MaximumInlineDatagrams = 4;

    private readonly PeerLink _link;
    private readonly PeerSocket _socket;
    private readonly PeerEventTranslator _events;
    private readonly DatagramTrain _train;
    private readonly SendRetry _retry = new();
    private long _rttRecordedAt;

    public PeerSender(PeerLink link)
        : base(link, EndpointKind.Sender)
    {
        _link = link;
        _socket = new PeerSocket(link);
        _train = new DatagramTrain(_socket, link.Core.Protocol.LargestDatagram);
        _events = new PeerEventTranslator(link);
    }

    public static Props Props(PeerLink link) => OrdinaryDispatcher.For(AkkaProps.Create(() => new PeerSender(link)));

    bool IPeerUse.IsRequested => _link.IsRequested;

    bool IPeerUse.IsKept => _link.IsKept;

    bool IPeerUse.IsExpected => _link.Node?.IsExpected == true;

    bool IPeerUse.CarriesAnswers => _link.CarriesAnswers;

    // A missing route may be an outage of this machine's own interface.
    bool IPeerUse.IsOnlyWay => _link.CarriesAnswers
        ? _link.Waits.Unavailable?.Reason != UnavailableReason.Refused
        : _link is { IsRequested: true, Node.IsUsed: true, Peer.IsUnadvertised: false, Waits.Unavailable.IsRefusal: false }
            && Core.Peers.DialersAt(_link.Peer) is [];

    bool IPeerUse.IsAwaited => _link.Waits.IsAwaited;

    private Refusal? Problem => _link.SecondPath.Problem ?? _socket.Problem;

    void ISender.OnEvent(in ConnectionEvent happened) => _events.Publish(happened, Problem);

    void ISender.Collect(MonotonicNanos now) => _link.Node?.Collect(now);

    bool ISender.Transmit(RouteWork work, MonotonicNanos now)
    {
        var connection = _link.Connection;
        var more = _link.Node?.OnTurn(work, now) == true;
        _link.BeforeTransmit?.Invoke();
        if (_link.Waits.NeedsAcknowledgement)
            connection.Hurry();
        connection.IsMuted = !_socket.IsReady(connection, now);
        _link.SecondPath.AwaitsUdpSocket = _socket.IsOpening;
        // A Retry also shows that the address has received a Hello.
        if (connection.IsPathValidated || connection.State == OutboundState.Proving)
            _link.DialLimits.OnAnswered();
        return (!connection.IsMuted && Transmit(connection, now)) || more;
    }

    void ISender.OnRefused()
    {
        // The connection reports only the first refusal, but the reason may change.
        if (_link.Waits.Unavailable is { IsRefusal: true })
            _events.SetRefused(Problem);
    }

    bool ISender.Receive(MonotonicNanos now)
    {
        var connection = _link.Connection;
        var taken = 0;
        bool isLong;
        while (!(isLong = IsLong(taken, now)) && _link.Inbox.TryNext(out var datagram, out var path))
        {
            taken++;
            var verdict = connection.OnDatagram(new(datagram, now, isFromPeer: _socket.IsFromPeer(path)));
            Core.Counters.Count(verdict);
            if (verdict != Verdict.Ok)
                continue;
            _socket.OnAnswered(path);
            _link.AnsweredAt = now;
        }
        if (taken > 0 && TransportMetrics.RecordsRtt && now.Value - _rttRecordedAt >= MonotonicNanos.PerSecond
            && connection.Stats.Rtt is { Ticks: > 0 } rtt)
        {
            _rttRecordedAt = now.Value;
            TransportMetrics.RecordRtt(Core.Metered, rtt);
        }
        return isLong;
    }

    protected override void Work()
    {
        if (HasEnded)
            return;
        var now = Core.Clock.Now;
        var connection = _link.Connection;
        var more = _link.Turn.Run(this, connection, now);
        Core.Peers.Route(_link);
        _events.NoteRejection();
        _link.Waits.Check();
        if (connection.State == OutboundState.Closed)
        {
            End();
            return;
        }
        if (more)
            _link.Wake();

        // While datagrams wait for the socket's send buffer, nothing else can be sent.
        var isHeldBack = _train.IsHeldBack && !connection.IsMuted;
        var own = Math.Min(_socket.RetryAt, _link.Node?.NextTimeout ?? Deadline.Never);
        _link.Deadline.Move(isHeldBack ? _retry.Next(now) : _link.Turn.NextTimeout(connection, own));
    }

    protected override void Close(CloseLink close) => _link.Turn.Close(close.Reason);

    protected override bool ReplaceBrokenState()
    {
        OnGivenUp();
        _link.ReplaceConnection();
        Core.Peers.Route(_link);
        return true;
    }

    protected override void OnGivenUp()
    {
        try
        {
            _link.Abort(UndeliveredReason.Aborted);
        }
        catch (ProtocolInvariantException e)
        {
            Log.Error(
                e,
                "The state of the connection to {Node} is inconsistent; please report this bug. An unknown number of "
                    + "messages is lost.",
                _link.Name);
        }
    }

    protected override void PostStop()
    {
        _train.Dispose();
        _socket.Dispose();
        base.PostStop();
    }

    protected override void OnEnded() => Core.Peers.Remove(_link);

    /// <summary>Returns true if there is more to send than one turn may.</summary>
    private bool Transmit(OutboundConnection connection, MonotonicNanos now)
    {
        if (_train.IsHeldBack && !HandleOutcome(_train.Send()))
            return false;
        var more = true;
        var isInline = EndpointThread.IsInline;
        for (var i = 0; more && !(isInline ? i >= MaximumInlineDatagrams : IsLong(i, now)); i++)
        {
            var length = connection.PollTransmit(_train.NextDatagram, _train.Parts, now);
            if (length > 0)
            {
                Core.Peers.Route(_link);
                if (!_link.DialLimits.TryReserve(length))
                    return false;
            }
            more = HandleOutcome(length > 0 ? _train.Add(length) : _train.Send()) && length > 0;
        }
        more = more && HandleOutcome(_train.Send());
        _train.EndTurn();
        return more;
    }

    /// <summary>Returns false if nothing more can be sent in this turn.</summary>
    private bool HandleOutcome(SendOutcome outcome)
    {
        if (outcome == SendOutcome.Unreachable)
            _link.OnRefused();
        if (outcome is SendOutcome.Unreachable or SendOutcome.HeldBack)
            return false;
        _retry.Reset();
        return true;
    }
}

/// <summary>
/// Collects datagrams of equal size, of which the last may be shorter, and sends them with one system call. If the socket's send
/// buffer is full, the rest is kept for the next attempt. Rents memory only while it holds datagrams. Owned by a sender actor.
/// </summary>
/// <param name="socket">The socket for the peer.</param>
/// <param name="maximumDatagram">The size of the largest datagram in bytes.</param>
internal sealed class DatagramTrain(PeerSocket socket, int maximumDatagram) : IDisposable
{
    private readonly DatagramParts _parts = new();
    private byte[]? _buffer;
    private int _sent;
    private int _used;
    private int _segment;
    private int _count;

    // Length of a datagram that doesn't fit into this train. It is stored behind the train and starts the next one.
    private int _nextLength;

    /// <summary>Whether datagrams wait because the socket's send buffer was full. They are sent before any others.</summary>
    public bool IsHeldBack { get; private set; }

    /// <summary>
    /// Buffer for the next datagram, valid until <see cref="Add"/>. Don't use it while <see cref="IsHeldBack"/> is true.
    /// </summary>
    public Span<byte> NextDatagram =>
        (_buffer ??= ArrayPool<byte>.Shared.Rent(IDatagramSocket.MaximumTrain + maximumDatagram)).AsSpan(_used, maximumDatagram);

    /// <summary>
    /// Channel data that the next datagram refers to instead of containing it. Valid as long as <see cref="NextDatagram"/>.
    /// </summary>
    public DatagramParts Parts
    {
        get
        {
            _parts.BeginAt(_used);
            return _parts;
        }
    }

    /// <summary>Adds the datagram in <see cref="NextDatagram"/> and sends the train if it is full.</summary>
    public SendOutcome Add(int length)
    {
        if (_count > 0 && (length > _segment || _used + length > IDatagramSocket.MaximumTrain))
        {
            _nextLength = length;
            _parts.CopyTo(_buffer, _used);
            return Send(includesNext: false);
        }
        _segment = _count == 0 ? length : _segment;
        _used += length;
        _count++;
        var isFull = length < _segment || _count == IDatagramSocket.MaximumTrainSegments
            || _used + _segment > IDatagramSocket.MaximumTrain;
        return isFull ? Send(includesNext: true) : SendOutcome.Sent;
    }

    /// <summary>
    /// Sends all datagrams. The train is empty afterwards unless the outcome is <see cref="SendOutcome.HeldBack"/>.
    /// </summary>
    public SendOutcome Send() => Send(includesNext: true);

    /// <summary>
    /// Ends a turn and returns the buffer if it is empty. Call it when no datagram refers to channel data any more, because that
    /// data is valid only until the connection's next input.
    /// </summary>
    public void EndTurn()
    {
        if (_parts.Count > 0)
            throw new InvalidOperationException("An unsent datagram still refers to channel data at the end of the turn.");
        if (_count == 0 && _buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }
    }

    public void Dispose()
    {
        (_sent, _used, _count, _nextLength, IsHeldBack) = (0, 0, 0, 0, false);
        _parts.Clear();
        EndTurn();
    }

    private SendOutcome Send(bool includesNext)
    {
        var outcome = SendOutcome.Sent;
        while (_count > 0 && outcome != SendOutcome.HeldBack)
        {
            outcome = socket.Send(_buffer.AsSpan(_sent.._used), _parts, _segment, out var sent);
            _sent += sent;
            if (outcome == SendOutcome.TooLarge && _sent + _segment < _used)
            {
                // Skip the datagram that is too large. The last one may be shorter and still fit.
                _sent += _segment;
                continue;
            }
            IsHeldBack = outcome == SendOutcome.HeldBack;
            if (IsHeldBack)
            {
                _parts.CopyTo(_buffer);
            }
            else
            {
                _parts.Clear();
                StartNextTrain();
            }
            if (!includesNext || outcome != SendOutcome.Sent)
                break;
        }
        return outcome;
    }

    private void StartNextTrain()
    {
        _buffer.AsSpan(_used, _nextLength).CopyTo(_buffer);
        (_sent, _used, _segment, _count, _nextLength) = (0, _nextLength, _nextLength, _nextLength > 0 ? 1 : 0, 0);
    }
}

/// <summary>The result of sending datagrams.</summary>
internal enum SendOutcome
{
    /// <summary>The socket accepted all datagrams.</summary>
    Sent,

    /// <summary>The socket's send buffer is full. Send the rest again soon.</summary>
    HeldBack,

    /// <summary>The datagram exceeds the MTU of the interface. It wasn't sent.</summary>
    TooLarge,

    /// <summary>Not sent. Loss detection repairs it.</summary>
    Lost,

    /// <summary>The system reported that the peer or its network is unreachable.</summary>
    Unreachable,
}
