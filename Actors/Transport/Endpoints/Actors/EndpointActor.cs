using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>
/// Base class of senders and receivers. They work when they are woken. After a failure, the restarted actor backs off and
/// continues with the same link, because the link outlives the actor.
/// </summary>
internal abstract class EndpointActor(EndpointLink link, EndpointKind kind) : UntypedActor
{
    // Duration of a turn in nanoseconds. Longer turns delay received datagrams and urgent messages; shorter ones cost more
    // wake-ups.
    private const long MaximumTurn = 30_000;

    // When the back-off after a restart is over.
    private MonotonicNanos? _resumesAt;
    private bool _restarting;
    private CloseLink? _closing;

    protected TransportCore Core => link.Core;

    protected ILoggingAdapter Log { get; } = link.Core.Events.Wrap(TransportLog.Of(Context));

    /// <summary>Whether <see cref="End"/> was called.</summary>
    protected bool HasEnded { get; private set; }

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
                Core.Events.Publish(new UnhandledMessage(message, Sender, Self));
                return;
        }
        if ((_resumesAt is null || _resumesAt <= Core.Clock.Now) && EndpointThread.MayWork(link))
        {
            _resumesAt = null;
            Work();
            link.LastTurn = Core.Clock.Now.Value;
        }
        if (HasEnded && !EndpointThread.TryLeave(link))
            Context.Stop(Self);
    }

    protected sealed override void PreRestart(Exception reason, object message)
    {
        // A restart drops the message that failed. A request to close must not be lost.
        if ((message as CloseLink ?? _closing) is { } close)
            Self.Tell(close);

        // The link stays in the table for the restarted actor.
        _restarting = true;
        base.PreRestart(reason, message);
    }

    protected sealed override void PostRestart(Exception reason)
    {
        using var owned = link.Owner.Enter();
        Core.Publish(new EndpointRestarted(link.Peer, kind, reason));
        var isUsable = reason is not ProtocolInvariantException || ReplaceBrokenState();
        if (!isUsable || link.Restarts.Next(Core.Clock.Now) is not { } delay)
        {
            var within = SettingUnits.Format(Core.Settings.RestartWithin);
            var cause = isUsable
                ? $"more than {Core.Settings.RestartMaximum} failures within {within} (see {SettingKeys.Section}.restart)"
                : "its state is inconsistent; please report this bug";
            Log.Error(
                "The {Endpoint} for {Node} failed and stops: {Reason}. The connection closes; the next message opens a "
                    + "new one. Last failure: {Cause}",
                kind, link.Peer, cause, reason.Message);
            OnGivenUp();
            Context.Stop(Self);
            return;
        }
        Log.Warning(
            "The {Endpoint} for {Node} failed and restarts in {Milliseconds} ms: {Cause}", kind, link.Peer,
                (long)delay.TotalMilliseconds, reason.Message);
        _resumesAt = Core.Clock.Now.Plus(MonotonicNanos.ToNanos(delay));
        link.Deadline.Move(_resumesAt);
    }

    protected override void PostStop()
    {
        if (!_restarting)
        {
            link.Detach();
            OnEnded();
        }
    }

    /// <summary>Whether the turn has used up its time, so that other actors should run.</summary>
    /// <param name="done">The number of datagrams processed in this turn. The clock is read for every fourth one.</param>
    /// <param name="since">When the turn began.</param>
    protected bool IsLong(int done, MonotonicNanos since) => done % 4 == 3 && Core.Clock.Now.Value - since.Value >= MaximumTurn;

    /// <summary>Does all pending work of the connection. Not called while backing off.</summary>
    protected abstract void Work();

    /// <summary>
    /// Stops the actor after this turn. Akka tells watchers and subscribers, so <see cref="Work"/> may be called once more
    /// before, on another thread.
    /// </summary>
    protected void End() => HasEnded = true;

    /// <summary>Starts to close the connection. <see cref="Work"/> is called next.</summary>
    protected virtual void Close(CloseLink close) => _closing = close;

    /// <summary>The state of the connection is inconsistent. Only this connection is lost.</summary>
    /// <returns>True if new state replaced it and the actor can continue.</returns>
    protected virtual bool ReplaceBrokenState() => false;

    /// <summary>The connection is abandoned after too many failures. Reports its unacknowledged messages.</summary>
    protected virtual void OnGivenUp()
    {
    }

    /// <summary>The actor stopped and isn't restarted. Removes the link from the table.</summary>
    protected abstract void OnEnded();
}

/// <summary>Back-off after the socket's send buffer was full. Owned by an endpoint actor.</summary>
internal sealed class SendRetry
{
    // In nanoseconds. A 1 Gbit/s link needs half a millisecond for a full train, so a fifth of it has left after the first wait.
    private const long First = 100_000;

    // Peers that read nothing from their TCP connections cause this wait, and each may have many.
    private const long Longest = 20_000_000;

    private long _wait = First;

    public MonotonicNanos Next(MonotonicNanos now)
    {
        var at = new MonotonicNanos(now.Value + _wait);
        _wait = Math.Min(2 * _wait, Longest);
        return at;
    }

    /// <summary>The socket accepted datagrams again.</summary>
    public void Reset() => _wait = First;
}
