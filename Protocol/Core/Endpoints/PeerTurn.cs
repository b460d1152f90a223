using System.Runtime.CompilerServices;

namespace ActorUdp.Protocol;

/// <summary>What the turn of a sender needs from its surroundings: the sender actor, or the simulator.</summary>
internal interface ISender : IPeerUse
{
    /// <summary>Passes received datagrams to the connection. Returns true if some are left.</summary>
    bool Receive(MonotonicNanos now);

    /// <summary>Takes what other threads have left for the peer outside the connection, before the route decides.</summary>
    void Collect(MonotonicNanos now)
    {
    }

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
/// <param name="owner">Held during each turn.</param>
/// <param name="routing">Chooses the path.</param>
/// <param name="settings">Valid settings.</param>
/// <param name="now">The current time.</param>
internal sealed class PeerTurn(Owner owner, PeerRouting routing, ProtocolSettings settings, MonotonicNanos now)
{
    private readonly PeerInterest _interest = new(MonotonicNanos.ToNanos(settings.IdleTimeout), now);
    private readonly InputQueue<Action<MonotonicNanos>> _posted = new();
    private volatile StrongBox<CloseReason>? _close;
    private volatile StrongBox<UndeliveredReason>? _drop;
    private bool _isRefused;
    private ulong _dialedBy;
    private long _flushEnd = Deadline.Never;

    public PeerRouting Routing => owner.Checked(routing);

    /// <summary>Whether the connection ends in the next turn, so that it must accept no messages. Any thread.</summary>
    public bool IsDropped => _drop is not null;

    /// <summary>Whether the connection closes or ends. Any thread.</summary>
    public bool IsEnding => IsDropped || _close is not null;

    private bool IsPlain => routing.Route.State == RouteState.Plain;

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
    /// <returns>False if the sender has ended. Otherwise the call is certain.</returns>
    public bool Post(Action<MonotonicNanos> input) => _posted.TryAdd(input, out _);

    /// <summary>The sender has ended. Makes the calls that are left, and refuses others.</summary>
    public void End(MonotonicNanos now) => RunPosted(now, isLast: true);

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
        owner.Check();
        if (!routing.Route.Responds && NextTimeout(connection) is { } due)
            routing.Route.OnTurn(due, now);
        if (MustOpen(sender, connection))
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
            case Interest.Ended when IsPlain:
                connection.Rest(UndeliveredReason.GaveUp, now);
                break;
            case Interest.Ended:
                connection.Abort(UndeliveredReason.GaveUp, now);
                break;
            case Interest.Idle when _close is null:
                Close(CloseReason.Requested);
                more = true;
                break;
        }
        return PublishEvents(sender, connection) || more || MustOpen(sender, connection);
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

    /// <summary>A peer without this transport is dialed only for channels.</summary>
    private bool MustOpen(ISender sender, OutboundConnection connection) =>
        connection.State == OutboundState.Idle && (!IsPlain || !connection.IsDrained || sender.IsAwaited);

    private void RunPosted(MonotonicNanos now, bool isLast)
    {
        owner.Checked(_posted).Collect(closes: isLast);
        while (_posted.TryTake(out var input))
            input(now);
    }

    private void ApplyRequests(ISender sender, OutboundConnection connection, MonotonicNanos now)
    {
        RunPosted(now, isLast: false);
        sender.Collect(now);
        if (_close is { } close)
        {
            _flushEnd = Math.Min(_flushEnd, now.Value + MonotonicNanos.ToNanos(settings.ShutdownFlushTimeout));
            connection.Close(close.Value, now);
            connection.Hurry();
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
