using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>
/// Sends to one peer: processes its acknowledgements, transmits datagrams and publishes events. All connection state is in the
/// link, so a restart loses no messages.
/// </summary>
internal sealed class PeerSender : EndpointActor
{
    // Limit per turn on an application's thread (EndpointThread.WakeInline), which must not be delayed for long.
    private const int MaximumInlineDatagrams = 4;

    // How often to check again while the path to the peer isn't ready, for example until the host name is resolved.
    private static readonly long _pathRetry = (long)TimeSpan.FromMilliseconds(20).TotalNanoseconds;

    private readonly PeerLink _link;
    private readonly PeerPath _path;
    private readonly PeerEventTranslator _events;
    private readonly DatagramTrain _train;
    private readonly SendRetry _retry = new();
    private MonotonicNanos? _flushEnd;
    private long _rttRecordedAt;

    public PeerSender(PeerLink link)
        : base(link, EndpointKind.Sender)
    {
        _link = link;
        _path = new PeerPath(link, Self);
        _train = new DatagramTrain(_path, link.Core.Protocol.LargestDatagram);
        _events = new PeerEventTranslator(link);
    }

    public static Props Props(PeerLink link) => OrdinaryDispatcher.For(AkkaProps.Create(() => new PeerSender(link)));

    protected override void Work()
    {
        if (HasEnded)
            return;
        var now = Core.Clock.Now;
        var connection = _link.Connection;
        if (connection.State == OutboundState.Idle)
            connection.Open(now);
        var more = Receive(connection, now);
        if (_link.TakeCloseRequest() is { } close)
            Close(close);
        if (_link.DropRequest is { } reason)
        {
            Abandon(reason);
            return;
        }
        if (_flushEnd <= now)
        {
            // Report messages that are still unacknowledged.
            Abandon(UndeliveredReason.Closed);
            return;
        }
        if (_link.TakeRefused())
            OnRefused(connection, now);
        if (_link.TakeVerifyRequest() is not 0 and ulong uid)
            connection.Verify(now, uid);
        if (connection.NextTimeout is { } due && due <= now)
            connection.OnTimeout(now);
        _link.BeforeTransmit?.Invoke();
        _link.Tcp.OnTurn(connection, now);
        var ready = _path.IsReady(connection, now);
        // A Retry also shows that the address has received a Hello.
        if (connection.IsPathValidated || connection.State == OutboundState.Proving)
            _link.Introductions.OnAnswered();
        more |= ready && Transmit(connection, now);
        PublishEvents(connection);
        _link.CheckWaiters();
        if (connection.State == OutboundState.Closed)
        {
            End();
            return;
        }
        switch (_link.Interest.Poll(connection, _link, now))
        {
            case Interest.Ended:
                Abandon(UndeliveredReason.GaveUp);
                return;
            case Interest.Idle:
                connection.Close(CloseReason.Requested, now);
                more = true;
                break;
        }
        if (more)
            _link.Wake();
        _link.Deadline.Move(NextWork(connection, ready, now));
    }

    protected override bool Handle(object message)
    {
        if (message is not Resolved resolved)
            return false;
        _path.OnResolved(resolved);
        return true;
    }

    protected override void Close(CloseLink close)
    {
        base.Close(close);
        var now = Core.Clock.Now;
        _flushEnd ??= now.Plus(MonotonicNanos.ToNanos(Core.Settings.ShutdownFlushTimeout));
        _link.Connection.Close(close.Reason, now);
    }

    protected override bool ReplaceBrokenState()
    {
        OnGivenUp();
        Core.Unroute(_link);
        _link.ReplaceConnection();
        return true;
    }

    protected override void OnGivenUp()
    {
        try
        {
            _link.Connection.Abort(UndeliveredReason.Aborted, Core.Clock.Now);
            PublishEvents(_link.Connection);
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
        _path.Dispose();
        base.PostStop();
    }

    protected override void OnEnded() => Core.Remove(_link, UnavailableReason.Closed, $"the connection to {_link.Peer} is closed");

    private MonotonicNanos? NextWork(OutboundConnection connection, bool ready, MonotonicNanos now)
    {
        var due = connection.NextTimeout;
        if (_link.Tcp.NextTurn is { } next && (due is null || next < due))
            due = next;
        if (_flushEnd is { } end && (due is null || end < due))
            due = end;
        if (!ready)
        {
            var retry = new MonotonicNanos(now.Value + _pathRetry);
            return due < retry ? retry : due;
        }

        // While datagrams wait for the socket's send buffer, nothing else can be sent.
        return _train.IsHeldBack ? _retry.Next(now) : due;
    }

    /// <summary>Returns true if datagrams are left when the turn's time is over.</summary>
    private bool Receive(OutboundConnection connection, MonotonicNanos now)
    {
        var taken = 0;
        bool isLong;
        while (!(isLong = IsLong(taken, now)) && _link.Inbox.TryNext(out var datagram, out var path))
        {
            taken++;
            Core.Counters.Count(connection.OnDatagram(new(datagram, now, isFromPeer: _path.IsFromPeer(path))));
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

    /// <summary>Returns true if there is more to send than one turn may.</summary>
    private bool Transmit(OutboundConnection connection, MonotonicNanos now)
    {
        if (_train.IsHeldBack && !HandleOutcome(connection, _train.Send(), now))
            return false;
        var more = true;
        var isInline = EndpointThread.IsInline;
        for (var i = 0; more && !(isInline ? i >= MaximumInlineDatagrams : IsLong(i, now)); i++)
        {
            var length = connection.PollTransmit(_train.NextDatagram, _train.Parts, now);
            if (length > 0)
            {
                Core.Route(_link);
                if (!_link.Introductions.TryReserve(length))
                    return false;
            }
            more = HandleOutcome(connection, length > 0 ? _train.Add(length) : _train.Send(), now) && length > 0;
        }
        more = more && HandleOutcome(connection, _train.Send(), now);
        _train.EndTurn();
        return more;
    }

    /// <summary>Returns false if nothing more can be sent in this turn.</summary>
    private bool HandleOutcome(OutboundConnection connection, SendOutcome outcome, MonotonicNanos now)
    {
        switch (outcome)
        {
            case SendOutcome.Unreachable:
                OnRefused(connection, now);
                return false;
            case SendOutcome.HeldBack:
                return false;
            default:
                _retry.Reset();
                return true;
        }
    }

    private void OnRefused(OutboundConnection connection, MonotonicNanos now)
    {
        if (_link.Tcp.HoldsRefusal(now))
            return;
        connection.OnRefused(now);

        // The connection reports only the first refusal, but the reason may change.
        if (_link.Unavailable is { IsRefusal: true } && !_link.Peer.NeedsConnection)
            _link.OnRefused(_link.Tcp.Problem ?? _path.Problem);
    }

    private void PublishEvents(OutboundConnection connection)
    {
        while (connection.PollEvent(out var happened))
            _events.Publish(happened, _link.Tcp.Problem ?? _path.Problem);
        Core.Route(_link);
    }

    /// <summary>Reports unacknowledged messages and removes the link.</summary>
    private void Abandon(UndeliveredReason reason)
    {
        _link.Connection.Abort(reason, Core.Clock.Now);
        PublishEvents(_link.Connection);
        End();
    }
}
