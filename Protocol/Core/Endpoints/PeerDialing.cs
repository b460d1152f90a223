namespace ActorUdp.Protocol;

/// <summary>
/// Another way for the datagrams of one peer than UDP. It does what <see cref="PeerDialing"/> says, and reports the results
/// there, in a later turn (<see cref="PeerTurn.Post"/>).
/// </summary>
internal interface ISecondPath
{
    /// <summary>What is known about the peer now.</summary>
    RouteFacts Facts { get; }

    /// <summary>Whether this node can send to the peer over UDP at all.</summary>
    bool AllowsUdp { get; }

    /// <summary>Whether the path that is in use has closed.</summary>
    bool IsClosed { get; }

    /// <summary>Whether a TCP connection is ready for data, beside UDP that works.</summary>
    bool IsOpen => false;

    /// <summary>Whether that connection must replace UDP as soon as it is open.</summary>
    bool IsPreferred => false;

    /// <summary>Datagrams use that connection from now on.</summary>
    void UseOpen()
    {
    }

    /// <summary>Begins to open that connection, if there can be one. A failure has no effect on the route.</summary>
    void Open()
    {
    }

    /// <summary>Begins to find out whether the peer can be reached on this path.</summary>
    void Try();

    /// <summary>Begins to find out whether the peer answers over UDP.</summary>
    void ProbeUdp();

    /// <summary>Datagrams no longer use this path.</summary>
    void Leave();

    /// <summary>The peer answers over UDP again, so what was prepared for this path can be released.</summary>
    void OnNotNeeded()
    {
    }
}

/// <summary>
/// Decides how a node reaches one peer: at which address, with which socket, and on which path. A pure state machine, which the
/// sender actor and the simulator drive. Owned by the sender.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>
/// <b>Name and socket.</b> While the peer doesn't answer, <see cref="Search"/> repeats lookups and replaces the socket.
/// </item>
/// <item><b>Handshake.</b> The connection sends Hellos over UDP until the peer answers. Its TCP port is visited meanwhile.</item>
/// <item><b>Silence.</b> <see cref="PeerSilence"/> counts the time without an answer. Pauses of this node don't count.</item>
/// <item>
/// <b>The second path is tried</b> beside UDP after 1 s without a first answer (200 ms for Akka's messages). A connected peer
/// gets 0.5 s for data that doesn't arrive (<see cref="LossEscalation"/>). The path is tried at once if this node has no UDP, or
/// if the peer has just dialed over TCP. The same holds if the UDP port of a peer that isn't on UDP yet is closed.
/// <see cref="PeerRoute"/> has these times.
/// </item>
/// <item>
/// <b>The peer changes to TCP</b> if it answers there, and still not over UDP. One that has answered over UDP before may only
/// have paused, so it first gets one more Hello and 200 ms. The setting <c>path = udp</c> forbids the change.
/// </item>
/// <item>
/// <b>It returns to UDP</b> when it answers one of the probes, which are sent every 5 s, or when TCP fails. After a repeated
/// failure, probes only count after a <see cref="PathBackoff"/>.
/// </item>
/// <item>
/// <b>While UDP works</b>, <see cref="PathChoice"/> may give the data to TCP. The route stays on UDP, with the handshakes and
/// acknowledgements. So whatever goes wrong with TCP, UDP carries the data again at once.
/// </item>
/// <item><b>In a cluster that is only half switched</b>, the route itself changes to TCP, and doesn't return by itself.</item>
/// </list>
/// </remarks>
/// <param name="route">Chooses the path.</param>
/// <param name="second">The path over TCP, or over a flow that the peer has opened.</param>
/// <param name="isName">Whether the peer's address has a host name.</param>
internal sealed class PeerDialing(PeerRoute route, ISecondPath second, bool isName = false)
{
    private bool _usesSecondPath;
    private bool _isPrepared;
    private long _opensAt = long.MinValue;

    // The first turn opens the first socket.
    private bool _awaitsSocket = true;

    public PeerRoute Route => route;

    public PathChoice Choice { get; } = new();

    public AddressSearch Search { get; private set; } = new(isName);

    /// <summary>The last turn in which the connection has accepted a datagram of any type.</summary>
    public MonotonicNanos? AnsweredAt { get; private set; }

    /// <summary>
    /// Whether the peer has last answered over TCP. Its closed UDP port then doesn't show that it has ended. Any thread.
    /// </summary>
    public bool NeedsTcp { get; private set; }

    /// <summary>A turn begins.</summary>
    /// <param name="due">When it was due at the latest; null: never.</param>
    /// <param name="now">The current time.</param>
    public void OnTurn(MonotonicNanos? due, MonotonicNanos now)
    {
        if (_awaitsSocket)
            route.OnTurnWithoutSocket(now);
        else if (due is { } time)
            route.OnTurn(time, now);
        _awaitsSocket = false;
    }

    /// <summary>No Hello can leave in this turn, because only a later one can open the socket.</summary>
    public void OnSocketDelayed() => _awaitsSocket = true;

    /// <summary>The sender has closed all its sockets. The search for the address begins again.</summary>
    public void OnSocketsClosed() => Search = new(isName);

    /// <summary>The connection has accepted a datagram.</summary>
    public void OnAnswered(MonotonicNanos now) => AnsweredAt = now;

    /// <summary>Chooses the path. Called in each turn, before datagrams are sent.</summary>
    /// <returns>Whether waiting messages must be given up.</returns>
    public RouteWork Poll(OutboundConnection connection, MonotonicNanos now)
    {
        if (_usesSecondPath && second.IsClosed)
            route.Fire(RouteInput.SecondPathFailed, now);
        LeaveUnusedPath(connection, now);
        route.Observe(connection, now);
        if (route.State == RouteState.Udp && second.IsPreferred)
            Prefer(connection, now);
        Choose(connection, now);
        route.AllowsUdp = second.AllowsUdp;
        if (!route.IsWell(now))
            route.Facts = second.Facts;
        var work = route.Poll(now);
        LeaveUnusedPath(connection, now);
        if (work.HasFlag(RouteWork.TrySecondPath))
            second.Try();
        if (work.HasFlag(RouteWork.ProbeUdp))
            second.ProbeUdp();

        // A route that has stopped settling may be connected at once.
        if (work != RouteWork.None)
            route.Observe(connection, now);
        if (route.State == RouteState.Udp)
            NeedsTcp = false;
        if (route.State == RouteState.Udp && _isPrepared)
        {
            _isPrepared = false;
            second.OnNotNeeded();
        }
        return route.IsUndecided ? work : RouteWork.None;
    }

    /// <summary>The network refuses datagrams. If the second path is tried first, that counts only when it fails.</summary>
    public void OnRefused(OutboundConnection connection, MonotonicNanos now)
    {
        route.Facts = second.Facts;
        if (!route.OnRefused(now))
            connection.OnRefused(now);
    }

    /// <summary>The peer has answered on the second path.</summary>
    /// <returns>Whether datagrams must use the path from now on.</returns>
    public bool OnFound(OutboundConnection connection, MonotonicNanos now)
    {
        route.OnTransportAnswered(now);
        route.Observe(connection, now);
        route.Facts = second.Facts;
        var use = route.OnSecondPathFound(now);

        if (use == SecondPathUse.None)
            return false;

        // If the peer was unreachable, it is dialed now.
        connection.Verify(now);
        if (use == SecondPathUse.AfterUdp)
        {
            AskOverUdp(connection, now);
            return false;
        }
        UseSecondPath(connection, isTcp: true, now);
        return true;
    }

    /// <summary>The peer's process has answered at its TCP port, but the second path isn't open yet.</summary>
    /// <returns>Whether that path must be opened now. Otherwise, UDP gets its last chance first.</returns>
    public bool OnRuns(OutboundConnection connection, MonotonicNanos now)
    {
        route.Observe(connection, now);
        route.Facts = second.Facts;
        if (!route.MayBePaused)
            return true;
        OnFound(connection, now);
        _isPrepared = true;
        return false;
    }

    /// <summary>Asks a peer whose port was closed on all paths, without the usual pauses.</summary>
    public void AskAgain(OutboundConnection connection, MonotonicNanos now)
    {
        route.TryAgain(now);
        connection.AskAgain(now);
        connection.DialNow(now);
    }

    /// <inheritdoc cref="PeerRoute.OnFlowFound"/>
    public bool OnFlowFound(OutboundConnection connection, bool isTcp, MonotonicNanos now)
    {
        if (!route.OnFlowFound(isTcp, now))
            return false;
        connection.Verify(now);
        UseSecondPath(connection, isTcp, now);
        return true;
    }

    /// <summary>The peer can't be reached on the second path.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="isRefused">Whether the path was refused, and there is no other.</param>
    /// <param name="now">The current time.</param>
    public void OnMissing(OutboundConnection connection, bool isRefused, MonotonicNanos now)
    {
        if (route.OnSecondPathMissing() || isRefused)
            connection.OnRefused(now);
    }

    /// <summary>The peer has answered through Akka's own remoting that it doesn't have this transport.</summary>
    /// <returns>Whether that remoting carries the messages from now on.</returns>
    public bool OnTransportMissing(OutboundConnection connection, MonotonicNanos now)
    {
        if (!route.OnTransportMissing(now))
            return false;
        connection.Rest(UndeliveredReason.PeerRestarted, now);
        return true;
    }

    /// <summary>Messages name an actor system at the peer's address that no earlier message on this link has named.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="isFirst">
    /// Whether they are the first ones. A lane may have waited for the peer for a long time before.
    /// </param>
    /// <param name="since">When the first of them was sent.</param>
    /// <param name="now">The current time.</param>
    public void OnNamed(OutboundConnection connection, bool isFirst, MonotonicNanos since, MonotonicNanos now)
    {
        if (isFirst && !route.IsUndecided)
            return;

        // The connection may be to a process that has ended, and whose address this system has taken over.
        route.OnRenamed(since);
        if (connection.RemoteConnectionId != 0)
            connection.Verify(now, ulong.MaxValue);
    }

    private static void AskOverUdp(OutboundConnection connection, MonotonicNanos now)
    {
        if (connection.State == OutboundState.Proving)
            connection.OnPathFound(now);
        else
            connection.AskAgain(now);
    }

    // A peer without TCP stays on UDP.
    private void Prefer(OutboundConnection connection, MonotonicNanos now)
    {
        if (second.IsOpen)
        {
            route.OnSecondPathPreferred(now);
            second.UseOpen();
            UseSecondPath(connection, isTcp: true, now);
        }
        else if (now.Value >= _opensAt)
        {
            _opensAt = now.Value + PeerRoute.ProbeInterval;
            second.Open();
        }
    }

    private void Choose(OutboundConnection connection, MonotonicNanos now)
    {
        if (Choice.IsOpening(now.Value) && second.IsOpen)
            Choice.OnOpen();
        var isAnswered = route.IsWell(now) || Choice.HasJustBegun(now.Value);
        var hasClosed = Choice.UsesTcp && !second.IsOpen;
        if (route.State != RouteState.Udp || !isAnswered || hasClosed)
        {
            Choice.Interrupt(now.Value);
            return;
        }
        if (!Choice.Poll(connection.Transfer, now.Value))
            return;
        if (second.IsOpen)
            Choice.Begin(now.Value);
        else if (Choice.MayOpen(now.Value))
            second.Open();
    }

    private void UseSecondPath(OutboundConnection connection, bool isTcp, MonotonicNanos now)
    {
        connection.OnPathFound(now);
        _usesSecondPath = true;
        NeedsTcp |= isTcp;
    }

    private void LeaveUnusedPath(OutboundConnection connection, MonotonicNanos now)
    {
        if (!_usesSecondPath || route.UsesSecondPath)
            return;
        _usesSecondPath = false;
        second.Leave();

        // At once, because answers on the second path don't show that UDP works.
        connection.OnPathChanged(now);
    }
}
