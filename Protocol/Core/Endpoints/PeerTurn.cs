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

    /// <summary>
    /// The connection is about to check whether an incarnation has replaced the peer. Only the simulator needs it.
    /// </summary>
    void OnVerify(ulong uid)
    {
    }
}

/// <summary>
/// The order of the work for one peer, and the requests that wait for the next turn. Pure. Any thread may make a request, and
/// must then wake the sender.
/// </summary>
/// <param name="owner">Held during each turn.</param>
/// <param name="dialing">Chooses the path.</param>
/// <param name="settings">Valid settings.</param>
/// <param name="now">The current time.</param>
internal sealed class PeerTurn(Owner owner, PeerDialing dialing, ProtocolSettings settings, MonotonicNanos now)
{
    private readonly PeerInterest _interest = new(MonotonicNanos.ToNanos(settings.IdleTimeout), now);
    private readonly InputQueue<Action<MonotonicNanos>> _posted = new();
    private volatile StrongBox<CloseReason>? _close;
    private volatile StrongBox<UndeliveredReason>? _drop;
    private bool _isRefused;
    private ulong _dialedBy;
    private long _flushEnd = Deadline.Never;

    // The last result of NextTimeout.
    private MonotonicNanos? _dueAt;

    public PeerDialing Dialing => owner.Checked(dialing);

    /// <summary>Whether the connection ends in the next turn, so that it must accept no messages. Any thread.</summary>
    public bool IsDropped => _drop is not null;

    /// <summary>Whether the connection closes or ends. Any thread.</summary>
    public bool IsEnding => IsDropped || _close is not null;

    private bool UsesAkkaRemote => dialing.Route.State == RouteState.AkkaRemote;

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
            connection.NextTimeout?.Value ?? Deadline.Never, dialing.Route.NextTimeout?.Value ?? Deadline.Never, _flushEnd, own);
        _dueAt = next == Deadline.Never ? null : new MonotonicNanos(next);
        return _dueAt;
    }

    /// <summary>Does all work that is due. Afterwards, the sender ends if the connection is closed.</summary>
    /// <returns>Whether another turn must follow at once.</returns>
    public bool Run(ISender sender, OutboundConnection connection, MonotonicNanos now)
    {
        owner.Check();
        dialing.OnTurn(_dueAt, now);
        if (MustOpen(sender, connection))
            connection.Open(now);

        // 1. Take the peer's acknowledgements and other answers.
        var more = sender.Receive(now);

        // 2. Do what other threads have requested, and what is due.
        ApplyRequests(sender, connection, now);
        if (connection.NextTimeout <= now)
            connection.OnTimeout(now);

        // 3. Publish the events. The next step depends on what they say about the peer.
        PublishEvents(sender, connection);
        if (connection.State == OutboundState.Closed)
            return false;

        // 4. Choose the path.
        var work = dialing.Poll(connection, now);

        // 5. Send datagrams.
        more |= sender.Transmit(work, now);

        // 6. End the connection if nobody wants the peer any more.
        more |= EndIfUnwanted(sender, connection, now);
        more |= PublishEvents(sender, connection);
        return more || MustOpen(sender, connection);
    }

    /// <summary>Returns whether another turn must follow, to close the connection.</summary>
    private bool EndIfUnwanted(ISender sender, OutboundConnection connection, MonotonicNanos now)
    {
        var hasPeerDialed = Volatile.Read(ref _dialedBy) != 0;
        switch (hasPeerDialed ? Interest.Wanted : _interest.Poll(connection, sender, now))
        {
            case Interest.Ended when UsesAkkaRemote:
                connection.Rest(UndeliveredReason.GaveUp, now);
                return false;
            case Interest.Ended:
                connection.Abort(UndeliveredReason.GaveUp, now);
                return false;
            case Interest.Idle when _close is null:
                Close(CloseReason.Requested);
                return true;
            default:
                return false;
        }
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
        connection.State == OutboundState.Idle && (!UsesAkkaRemote || !connection.IsDrained || sender.IsAwaited);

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
            connection.RequestImmediateAck();
        }
        if (_drop is not null || now.Value >= _flushEnd)
            connection.Abort(_drop?.Value ?? UndeliveredReason.Closed, now);
        if (Interlocked.Exchange(ref _isRefused, false))
        {
            dialing.OnRefused(connection, now);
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
