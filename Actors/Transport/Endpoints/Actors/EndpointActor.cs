using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>What sender and receiver actors share: they work in turns when they are woken, and they survive exceptions.</summary>
/// <remarks>
/// When a turn throws, the <see cref="EndpointSupervisor"/> always restarts the actor. The new instance gets the same link and
/// budget, and decides in <see cref="PostRestart"/> whether it continues.
/// </remarks>
/// <param name="link">The state of the actor.</param>
/// <param name="peer">The other node.</param>
/// <param name="kind">What the actor is, for reports.</param>
/// <param name="restarts">Counts the failures of all instances.</param>
internal abstract class EndpointActor(EndpointLink link, PeerAddress peer, EndpointKind kind, RestartBudget restarts)
    : UntypedActor
{
    // Duration of a turn in nanoseconds. Longer turns delay received datagrams and urgent messages; shorter ones cost more
    // wake-ups.
    private const long MaximumTurn = 30_000;

    // When the back-off after a restart is over.
    private MonotonicNanos? _resumesAt;
    private bool _isRestarting;
    private CloseLink? _closing;

    protected NodeServices Services { get; } = link.Services;

    protected ILoggingAdapter Log { get; } = link.Services.Events.Wrap(TransportLog.Of(Context));

    /// <summary>Whether <see cref="End"/> was called.</summary>
    protected bool IsStopping { get; private set; }

    protected sealed override void OnReceive(object message)
    {
        using var owned = link.Owner.Enter();
        switch (message)
        {
            case Wake:
                link.OnWake();
                break;
            case CloseLink close:
                Close(close);
                break;
            case EndLink:
                End();
                break;
            default:
                Services.Events.Publish(new UnhandledMessage(message, Sender, Self));
                return;
        }
        var isBackingOff = _resumesAt is not null && Services.Clock.Now < _resumesAt;
        if (!isBackingOff && EndpointThread.MayWork(link))
        {
            _resumesAt = null;
            Work();
            link.OnTurnEnded();
        }

        // Akka tells watchers and subscribers about the stop, which the transport's thread must not do.
        if (IsStopping && !EndpointThread.TryLeave(link))
            Context.Stop(Self);
    }

    protected sealed override void PreRestart(Exception reason, object message)
    {
        // A restart drops the message that failed. A request to close must not be lost.
        if ((message as CloseLink ?? _closing) is { } close)
            Self.Tell(close);
        _isRestarting = true;
        base.PreRestart(reason, message);
    }

    protected sealed override void PostRestart(Exception reason)
    {
        using var owned = link.Owner.Enter();

        // 1. Tell the application.
        Services.Publish(new EndpointRestarted(peer, kind, reason));

        // 2. Keep the connection, unless its state may be inconsistent.
        if (IsInconsistentAfter(reason) && !TryReplaceConnection())
        {
            GiveUp("its state is inconsistent; please report this bug", reason);
            return;
        }

        // 3. Stop after too many failures.
        var now = Services.Clock.Now;
        if (restarts.Next(now) is not { } delay)
        {
            var within = SettingUnits.Format(Services.Settings.RestartWithin);
            GiveUp(
                $"more than {Services.Settings.RestartMaximum} failures within {within} (see {SettingKeys.Section}.restart)",
                reason);
            return;
        }

        // 4. Otherwise continue after a back-off. Messages and datagrams wait in the link until then.
        Log.Warning(
            "The {Endpoint} for {Node} failed and restarts in {Milliseconds} ms: {Cause}",
            kind, peer, (long)delay.TotalMilliseconds, reason.Message);
        _resumesAt = now.Plus(MonotonicNanos.ToNanos(delay));
        link.Deadline.Move(_resumesAt);
    }

    /// <summary>Akka also calls it before a restart, in which the link stays in its table.</summary>
    protected override void PostStop()
    {
        if (_isRestarting)
            return;
        link.Detach();
        OnEnded();
    }

    /// <summary>Whether the turn has used up its time, so that other actors should run.</summary>
    /// <remarks>
    /// Call it between batches. A batch is what one system call carries, and may be a single datagram. Ending a turn within one
    /// would cost a further system call, acknowledgement and wake-up of the recipients.
    /// </remarks>
    /// <param name="batches">The number of batches in this turn so far. The clock is read for every second one.</param>
    /// <param name="since">When the turn began.</param>
    protected bool IsLong(int batches, MonotonicNanos since) =>
        batches > 0 && batches % 2 == 0 && Services.Clock.Now.Value - since.Value >= MaximumTurn;

    /// <summary>One turn: all pending work of the connection. Not called during a back-off.</summary>
    protected abstract void Work();

    /// <summary>Stops the actor after this turn. <see cref="Work"/> may be called once more before, on another thread.</summary>
    protected void End() => IsStopping = true;

    /// <summary>Starts to close the connection. <see cref="Work"/> is called next.</summary>
    protected virtual void Close(CloseLink close) => _closing = close;

    /// <summary>Whether the connection can't go on after an exception.</summary>
    protected virtual bool IsInconsistentAfter(Exception reason) => reason is ProtocolInvariantException;

    /// <summary>The state of the connection is inconsistent. Only this connection is lost.</summary>
    /// <returns>True if a new one has replaced it, so that the actor can continue.</returns>
    protected virtual bool TryReplaceConnection() => false;

    /// <summary>Ends a connection that can't be used any more, and reports the messages that are lost with it.</summary>
    protected virtual void AbandonConnection()
    {
    }

    /// <summary>The actor has stopped and isn't restarted. Removes the link from its table.</summary>
    protected abstract void OnEnded();

    private void GiveUp(string why, Exception last)
    {
        Log.Error(
            "The {Endpoint} for {Node} failed and stops: {Reason}. The connection closes; the next message opens a "
                + "new one. Last failure: {Cause}",
            kind, peer, why, last.Message);
        AbandonConnection();
        Context.Stop(Self);
    }
}

/// <summary>
/// The back-off after failures of an actor, and the limit of its restarts (<c>actor-udp.restart</c>). Not thread-safe.
/// </summary>
internal sealed class RestartBudget(UdpSettings settings)
{
    private readonly Queue<MonotonicNanos> _failures = new();

    /// <summary>Records a failure.</summary>
    /// <returns>
    /// The back-off, which doubles with each failure; null if there were more than <c>restart.maximum</c> failures within
    /// <c>restart.within</c>.
    /// </returns>
    public TimeSpan? Next(MonotonicNanos now)
    {
        var window = (long)settings.RestartWithin.TotalNanoseconds;
        while (_failures.TryPeek(out var first) && now.Value - first.Value > window)
            _failures.Dequeue();
        _failures.Enqueue(now);
        if (_failures.Count > settings.RestartMaximum)
            return null;
        var backoff = settings.RestartMinimumBackoff.TotalMilliseconds * Math.Pow(2, Math.Min(_failures.Count - 1, 30));
        return TimeSpan.FromMilliseconds(Math.Min(backoff, settings.RestartMaximumBackoff.TotalMilliseconds));
    }
}
