using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>The actor that sends to one peer.</summary>
/// <remarks>
/// <para>
/// <b>What wakes it:</b> a message in an empty send queue, an acknowledgement, a timeout, or a request of another thread. Its
/// mailbox only gets these wake-ups. Messages wait in the send queues of its <see cref="OutboundLink"/>.
/// </para>
/// <para><b>What it owns:</b> all that this node knows about the peer. Other threads post requests to the link.</para>
/// <para>
/// <b>What a restart keeps:</b> the link, with the connection and all messages. Only the socket and datagrams that haven't left
/// are lost, and loss recovery repeats those. But an exception inside the connection may leave data that counts as sent, and that
/// no packet has. That connection is replaced, and <see cref="EndpointActor"/> says when the actor gives up. In both cases, the
/// unacknowledged messages are reported, and the next message dials again.
/// </para>
/// </remarks>
internal sealed class PeerSender : EndpointActor, ISender
{
    // System calls in a turn on an application's thread (EndpointThread.WakeInline), which must not be delayed for long.
    private const int MaximumInlineSends = 4;

    private readonly OutboundLink _link;
    private readonly OutboundLinks _outbound;
    private readonly InboundLinks _inbound;
    private readonly MeteredNode _metered;
    private readonly PeerSocket _socket;
    private readonly DatagramBatch _batch;
    private readonly SendRetry _retry = new();
    private long _rttRecordedAt;

    // Whether an exception may leave the connection half changed, or lose one of its events.
    private bool _isChanging;

    public PeerSender(
        OutboundLink link, RestartBudget restarts, OutboundLinks outbound, InboundLinks inbound, MeteredNode metered)
        : base(link, link.Peer, EndpointKind.Sender, restarts)
    {
        using var owned = link.Owner.Enter();
        _link = link;
        _outbound = outbound;
        _inbound = inbound;
        _metered = metered;
        _socket = link.Socket;
        _batch = new DatagramBatch(_socket, Services.Protocol.LargestDatagram);
    }

    bool IPeerUse.IsRequested => _link.IsRequested;

    bool IPeerUse.IsKept => _link.IsKept;

    bool IPeerUse.IsExpected => _link.AkkaLink?.IsExpected == true;

    bool IPeerUse.IsAssociated => _link.AkkaLink?.IsAssociated == true;

    bool IPeerUse.IsAwaited => _link.Waits.IsAwaited;

    bool IPeerUse.CarriesAnswers => _link.CarriesAnswers;

    bool IPeerUse.IsOnlyWay
    {
        get
        {
            // A missing route may be an outage of this machine's own interface.
            var unavailable = _link.Waits.Unavailable;
            if (_link.CarriesAnswers)
                return unavailable?.Reason != UnavailableReason.Refused;
            if (unavailable is not { IsRefusal: false })
                return false;
            var isUsedByAkka = _link is { IsRequested: true, AkkaLink.IsUsed: true, Peer.IsUnadvertised: false };
            return isUsedByAkka && _inbound.DialersAt(_link.Peer) is [];
        }
    }

    private Refusal? Problem => _link.SecondPath.Problem ?? _socket.Problem;

    /// <summary>
    /// One turn. <see cref="PeerTurn"/> has the order of steps 1 to 6, so that the simulator runs the same ones. It calls the
    /// methods below.
    /// </summary>
    protected override void Work()
    {
        if (IsStopping)
            return;
        var now = Services.Clock.Now;
        var connection = _link.Connection;

        // 1. Take acknowledgements (Receive).
        // 2. Do what other threads have requested (Collect), and what is due.
        // 3. Publish the events of the connection (OnEvent).
        // 4. Choose the path: UDP or TCP. The class PeerDialing decides that.
        // 5. Send datagrams (Transmit).
        // 6. End the connection if nobody wants the peer any more.
        _isChanging = true;
        var more = _link.Turn.Run(this, connection, now);
        _isChanging = false;

        // 7. Let other threads see the result.
        _link.RegisterIds();
        _link.Events.NoteRejection();
        _link.Events.NoteLostBatches();
        _link.Events.NoteChoice();
        _link.Waits.Check();

        // 8. Stop, or plan the next turn.
        if (connection.State == OutboundState.Closed)
        {
            End();
            return;
        }
        if (more)
            _link.Wake();
        _link.Deadline.Move(NextTurn(connection, now));
    }

    bool ISender.Receive(MonotonicNanos now)
    {
        var connection = _link.Connection;
        var taken = 0;
        while (!IsLong(taken, now))
        {
            if (!_link.Inbox.TryNext(out var datagram, out var path))
            {
                RecordRtt(taken, now);
                return false;
            }
            taken++;
            if (_socket.Ignores(path))
                continue;
            var verdict = connection.OnDatagram(new(datagram, now, isFromPeer: _socket.IsFromPeer(path)));
            Services.Counters.Count(verdict);
            if (verdict != Verdict.Ok)
                continue;
            _socket.OnAnswered(path);
            _link.Dialing.OnAnswered(now);
        }
        RecordRtt(taken, now);
        return true;
    }

    void ISender.Collect(MonotonicNanos now)
    {
        _isChanging = false;
        _link.AkkaLink?.Collect(now);
        _isChanging = true;
    }

    void ISender.OnRefused()
    {
        // The connection reports only the first refusal, but the reason may change.
        if (_link.Waits.Unavailable is { IsRefusal: true })
            _link.Events.SetRefused(Problem);
    }

    void ISender.OnEvent(in ConnectionEvent happened) => _link.Events.Publish(happened, Problem);

    bool ISender.Transmit(RouteWork work, MonotonicNanos now)
    {
        // Messages that wait outside the send queues move there first.
        _isChanging = false;
        var connection = _link.Connection;
        var more = _link.AkkaLink?.OnTurn(work, now) == true;
        _link.RaiseTransmitting();
        if (_link.Waits.NeedsAcknowledgement)
            connection.RequestImmediateAck();
        var socketBefore = _socket.CurrentSocket;
        connection.IsMuted = !_socket.Prepare(connection, now);

        // A handshake counts as moving until its next Hello, so no batch may hold that back.
        var isInTheWay = !ReferenceEquals(socketBefore, _socket.CurrentSocket) || connection.IsHandshakeMoving(now);
        if (_batch.IsHeldBack && isInTheWay)
            _batch.Clear();

        // A Retry also shows that the address has received a Hello.
        if (connection.IsPathValidated || connection.State == OutboundState.Proving)
            _link.DialLimits.OnAnswered();
        if (!connection.IsMuted)
            more |= SendDatagrams(connection, now);
        _isChanging = true;
        return more;
    }

    protected override void Close(CloseLink close) => _link.Turn.Close(close.Reason);

    protected override bool IsInconsistentAfter(Exception reason) => _link.IsInterrupted || base.IsInconsistentAfter(reason);

    protected override bool TryReplaceConnection()
    {
        AbandonConnection();
        _link.ReplaceConnection();
        return true;
    }

    protected override void AbandonConnection()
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
        _batch.Clear();
        _link.OnSenderStopped(_isChanging);
        base.PostStop();
    }

    protected override void OnEnded() => _outbound.Remove(_link);

    private MonotonicNanos? NextTurn(OutboundConnection connection, MonotonicNanos now)
    {
        // While datagrams wait for the socket's send buffer, nothing else can be sent.
        if (_batch.IsHeldBack && !connection.IsMuted)
            return _retry.Next(now);
        var own = Math.Min(_socket.RetryAt, _link.AkkaLink?.NextTimeout ?? Deadline.Never);
        return _link.Turn.NextTimeout(connection, own);
    }

    /// <summary>Returns true if there is more to send than one turn may.</summary>
    private bool SendDatagrams(OutboundConnection connection, MonotonicNanos now)
    {
        if (_batch.IsHeldBack && !MayContinue(_batch.Send()))
            return false;
        var more = true;
        var batches = 0;
        var bytes = 0;
        var isInline = EndpointThread.IsInline;
        for (var sent = 0; more; sent++)
        {
            var isTurnOver = isInline ? IsInlineTurnOver(sent) : _batch.IsEmpty && IsLong(batches, now);
            if (isTurnOver)
            {
                more = MayContinue(_batch.Send());
                break;
            }
            _isChanging = true;
            var length = connection.PollTransmit(_batch.NextDatagram, _batch.Parts, now);
            _isChanging = false;
            if (length == 0)
            {
                MayContinue(_batch.Send());
                more = false;
                break;
            }

            // A Hello has a new connection ID, and its answer may arrive before this turn ends.
            _link.RegisterIds();
            if (!_link.DialLimits.TryReserve(length))
                return false;
            bytes += length;
            more = MayContinue(_batch.Add(length, connection.IsLastSingle));
            if (_batch.IsEmpty)
                batches++;
        }
        _batch.EndTurn();
        return more;

        // A whole batch costs about as much as waking the transport's thread for its rest.
        bool IsInlineTurnOver(int datagrams)
        {
            var fillsBatch = connection.HasBatches && bytes < IDatagramSocket.MaximumBatch;
            return (fillsBatch ? batches : datagrams) >= MaximumInlineSends;
        }
    }

    /// <summary>Returns false if nothing more can be sent in this turn.</summary>
    private bool MayContinue(SendOutcome outcome)
    {
        if (outcome == SendOutcome.Unreachable)
            _link.OnRefused();
        if (outcome is SendOutcome.Unreachable or SendOutcome.HeldBack)
            return false;
        _retry.Reset();
        return true;
    }

    /// <summary>Records the round trip once a second, while answers arrive.</summary>
    private void RecordRtt(int answers, MonotonicNanos now)
    {
        if (answers == 0 || !TransportMetrics.RecordsRtt)
            return;
        if (now.Value - _rttRecordedAt < MonotonicNanos.PerSecond || _link.Connection.Stats.Rtt is not { Ticks: > 0 } rtt)
            return;
        _rttRecordedAt = now.Value;
        TransportMetrics.RecordRtt(_metered, rtt);
    }
}
