using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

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

    bool IPeerUse.IsExpected => _link.Node?.IsHolding == true;

    private Refusal? Problem => _link.SecondPath.Problem ?? _socket.Problem;

    void ISender.OnEvent(in ConnectionEvent happened) => _events.Publish(happened, Problem);

    bool ISender.Transmit(RouteWork work, MonotonicNanos now)
    {
        var connection = _link.Connection;
        _link.Node?.OnTurn(work, now);
        _link.BeforeTransmit?.Invoke();
        connection.IsMuted = !_socket.IsReady(connection, now);
        // A Retry also shows that the address has received a Hello.
        if (connection.IsPathValidated || connection.State == OutboundState.Proving)
            _link.Introductions.OnAnswered();
        return !connection.IsMuted && Transmit(connection, now);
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
            Core.Counters.Count(connection.OnDatagram(new(datagram, now, isFromPeer: _socket.IsFromPeer(path))));
        }
        if (taken == 0)
            return false;
        if (TransportMetrics.RecordsRtt && now.Value - _rttRecordedAt >= MonotonicNanos.PerSecond && connection.Stats.Rtt is { Ticks: > 0 } rtt)
        {
            _rttRecordedAt = now.Value;
            TransportMetrics.RecordRtt(Core, rtt);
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
        _link.Waits.Check();
        if (connection.State == OutboundState.Closed)
        {
            End();
            return;
        }
        if (more)
            _link.Wake();

        // While datagrams wait for the socket's send buffer, nothing else can be sent.
        _link.Deadline.Move(_train.IsHeldBack && !connection.IsMuted ? _retry.Next(now) : _link.Turn.NextTimeout(connection, _socket.RetryAt));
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
                "The state of the connection to {0} is inconsistent; please report this bug. An unknown number of messages is lost.",
                _link.Peer);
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
                if (!_link.Introductions.TryReserve(length))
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
