using System.Runtime.CompilerServices;

namespace ActorUdp.Protocol;

/// <summary>What the turn of a sender needs from its surroundings: the sender actor, or the simulator.</summary>
internal interface ISender : IPeerUse
{
    /// <summary>Passes received datagrams to the connection. Returns true if some are left.</summary>
    bool Receive(MonotonicNanos now);

    /// <summary>Sends the datagrams of the connection. Returns true if some are left.</summary>
    /// <param name="work">Whether the route gives up the messages that wait outside the connection.</param>
    /// <param name="now">The current time.</param>
    bool Transmit(RouteWork work, MonotonicNanos now);

    /// <summary>Called for each event of the connection.</summary>
    void OnEvent(in ConnectionEvent happened);

    /// <summary>The network has refused a datagram.</summary>
    void OnRefused();

    /// <summary>The connection has had an input. Only the simulator needs it, for its checks.</summary>
    void OnStep()
    {
    }

    /// <summary>The connection is about to check whether an incarnation has replaced the peer. Only the simulator needs it.</summary>
    void OnVerify(ulong uid)
    {
    }
}

/// <summary>
/// The order of the work for one peer, and the requests that wait for the next turn. Pure. Any thread may make a request, and must
/// then wake the sender.
/// </summary>
/// <param name="routing">Chooses the path.</param>
/// <param name="settings">Valid settings.</param>
/// <param name="now">The current time.</param>
internal sealed class PeerTurn(PeerRouting routing, ProtocolSettings settings, MonotonicNanos now)
{
    private readonly PeerInterest _interest = new(MonotonicNanos.ToNanos(settings.IdleTimeout), now);
    private readonly Lock _lock = new();
    private volatile Action<MonotonicNanos>? _posted;
    private volatile StrongBox<CloseReason>? _close;
    private volatile StrongBox<UndeliveredReason>? _drop;
    private bool _isRefused;
    private ulong _dialedBy;
    private long _flushEnd = Deadline.Never;

    public PeerRouting Routing => routing;

    /// <summary>Whether the connection ends in the next turn, so that it must accept no messages. Any thread.</summary>
    public bool IsDropped => _drop is not null;

    /// <summary>Whether the connection closes or ends. Any thread.</summary>
    public bool IsEnding => IsDropped || _close is not null;

    /// <summary>Requests to flush and close the connection.</summary>
    public void Close(CloseReason reason) => _close ??= new(reason);

    /// <summary>Requests to end the connection without closing it. Its unacknowledged messages are reported.</summary>
    public void Drop(UndeliveredReason reason) => _drop = new(reason);

    /// <summary>The network reported that datagrams can't reach the peer.</summary>
    public void OnRefused() => Volatile.Write(ref _isRefused, true);

    /// <summary>
    /// An incarnation has connected from the peer's address. The peer may have restarted or returned, so the next turn checks it.
    /// Replies are accepted from now on.
    /// </summary>
    public void OnPeerDialed(OutboundConnection connection, ulong uid)
    {
        Volatile.Write(ref _dialedBy, uid);
        connection.OnPeerDialed();
    }

    /// <summary>Requests a call in the next turn, with its time.</summary>
    public void Post(Action<MonotonicNanos> input)
    {
        lock (_lock)
            _posted += input;
    }

    /// <summary>When the next turn is due although nothing has happened; null: never.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="own">When the sender itself needs a turn.</param>
    public MonotonicNanos? NextTimeout(OutboundConnection connection, long own = Deadline.Never)
    {
        var next = Deadline.Earliest(
            connection.NextTimeout?.Value ?? Deadline.Never, routing.Route.NextTimeout?.Value ?? Deadline.Never, _flushEnd, own);
        return next == Deadline.Never ? null : new MonotonicNanos(next);
    }

    /// <summary>Does all work that is due. Afterwards, the sender ends if the connection is closed.</summary>
    /// <returns>Whether another turn must follow at once.</returns>
    public bool Run(ISender sender, OutboundConnection connection, MonotonicNanos now)
    {
        if (connection.State == OutboundState.Idle)
            connection.Open(now);
        var more = sender.Receive(now);
        ApplyRequests(sender, connection, now);
        if (connection.NextTimeout <= now)
            connection.OnTimeout(now);

        // The route depends on what the events say about the peer.
        PublishEvents(sender, connection);
        if (connection.State == OutboundState.Closed)
            return false;
        more |= sender.Transmit(routing.Poll(connection, now), now);
        switch (Volatile.Read(ref _dialedBy) != 0 ? Interest.Wanted : _interest.Poll(connection, sender, now))
        {
            case Interest.Ended:
                connection.Abort(UndeliveredReason.GaveUp, now);
                break;
            case Interest.Idle when _close is null:
                Close(CloseReason.Requested);
                more = true;
                break;
        }
        return PublishEvents(sender, connection) || more;
    }

    /// <summary>Returns whether there were any.</summary>
    private static bool PublishEvents(ISender sender, OutboundConnection connection)
    {
        sender.OnStep();
        var hasEvents = false;
        for (; connection.PollEvent(out var happened); hasEvents = true)
            sender.OnEvent(happened);
        return hasEvents;
    }

    private void ApplyRequests(ISender sender, OutboundConnection connection, MonotonicNanos now)
    {
        if (_posted is not null)
        {
            Action<MonotonicNanos> inputs;
            lock (_lock)
                (inputs, _posted) = (_posted, null);
            inputs(now);
        }
        if (_close is { } close)
        {
            _flushEnd = Math.Min(_flushEnd, now.Value + MonotonicNanos.ToNanos(settings.ShutdownFlushTimeout));
            connection.Close(close.Value, now);
        }
        if (_drop is not null || now.Value >= _flushEnd)
            connection.Abort(_drop?.Value ?? UndeliveredReason.Closed, now);
        if (Interlocked.Exchange(ref _isRefused, false))
        {
            routing.OnRefused(connection, now);
            sender.OnRefused();
        }
        sender.OnStep();
        if (Interlocked.Exchange(ref _dialedBy, 0) is not 0 and ulong uid)
        {
            sender.OnVerify(uid);
            connection.Verify(now, uid);
        }
    }
}
