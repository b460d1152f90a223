namespace ActorUdp.Protocol;

/// <summary>
/// Another way for the datagrams of one peer than UDP. It does what <see cref="PeerRouting"/> says, and reports the results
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

    /// <summary>Begins to find out whether the peer can be reached on this path.</summary>
    void Try();

    /// <summary>Begins to find out whether the peer answers over UDP.</summary>
    void ProbeUdp();

    /// <summary>Datagrams no longer use this path.</summary>
    void Leave();
}

/// <summary>Connects the one <see cref="PeerRoute"/> of a peer with its connection and its second path. Pure.</summary>
internal sealed class PeerRouting(PeerRoute route, ISecondPath second)
{
    private bool _usesSecondPath;

    public PeerRoute Route => route;

    /// <summary>Chooses the path. Called in each turn, before datagrams are sent.</summary>
    /// <returns>Whether waiting messages must be given up.</returns>
    public RouteWork Poll(OutboundConnection connection, MonotonicNanos now)
    {
        if (_usesSecondPath && second.IsClosed)
            route.Fire(RouteInput.SecondPathFailed, now);
        LeaveUnusedPath(connection, now);
        route.Observe(connection, now);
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

        // If the peer was unreachable, it is dialed now.
        if (use != SecondPathUse.None)
            connection.Verify(now);
        if (use == SecondPathUse.AfterUdp)
            connection.AskAgain(now);
        if (use == SecondPathUse.Now)
            connection.OnPathFound(now);
        _usesSecondPath |= use == SecondPathUse.Now;
        return use == SecondPathUse.Now;
    }

    /// <inheritdoc cref="PeerRoute.OnFlowFound"/>
    public bool OnFlowFound(OutboundConnection connection, MonotonicNanos now)
    {
        if (!route.OnFlowFound(now))
            return false;
        connection.Verify(now);
        connection.OnPathFound(now);
        _usesSecondPath = true;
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
