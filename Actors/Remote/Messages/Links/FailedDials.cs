using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Remote.Transport;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Tells the application that a dial has failed, as soon as Akka's own remoting would: with its events, and by ending each
/// <c>ResolveOne</c>. The messages themselves still wait. Owned by the link's sender.
/// </summary>
internal sealed class FailedDials(OutboundLink link, LocalNode local, Associations associations, DepartedNodes departed)
{
    // The callers of ResolveOne that may still wait, the oldest first.
    private readonly Queue<(IActorRef Caller, Address Node, MonotonicNanos Since)> _lookups = new();

    // When the first message began to wait that no event has followed.
    private long _neededAt = Deadline.Never;

    // The refusal that was too old for a lookup, so that the node was asked again.
    private MonotonicNanos? _askedAfter;

    /// <summary>Whether a message is the question of <c>ResolveOne</c>.</summary>
    public static bool IsLookup(object message, IActorRef? sender) =>
        message is ActorSelectionMessage { Message: Identify { MessageId: null } } && sender is not null
        && UdpActorRef.IsTemporary(sender.Path);

    /// <summary>The question of <c>ResolveOne</c> was sent. It may be in any queue.</summary>
    public void OnLookup(IActorRef caller, Address node, MonotonicNanos now)
    {
        _lookups.Enqueue((caller, node, now));
        _askedAfter = null;
    }

    public void OnMessageWaits(long since)
    {
        // Akka only dials again after retry-gate-closed-for. So earlier messages cause no further event.
        var isGated = since - departed.FailedDials.LeftAt(link.Peer) < local.Timeouts.Gate;
        if (!isGated)
            _neededAt = Math.Min(_neededAt, since);
    }

    /// <summary>Called in each turn, before waiting messages are given up.</summary>
    /// <param name="peers">Those of the link.</param>
    /// <param name="refusedAt">When a dial was last refused, and no port has answered; null if that hasn't happened.</param>
    /// <param name="givesUp">Whether messages have waited for as long as they may.</param>
    /// <param name="now">The current time.</param>
    public void OnTurn(RemotePeer[] peers, MonotonicNanos? refusedAt, bool givesUp, MonotonicNanos now)
    {
        if (link.Route.Responds || link.Route.State == RouteState.AkkaRemote)
            _neededAt = Deadline.Never;
        var hasFailed = givesUp || refusedAt?.Value >= _neededAt;
        if (hasFailed && _neededAt != Deadline.Never)
            Publish(peers);
        while (_lookups.TryPeek(out var oldest) && IsLeftToNode(oldest.Since, now))
            _lookups.Dequeue();
        if (refusedAt is { } refused)
            EndLookups(refused, now);
    }

    private void Publish(RemotePeer[] peers)
    {
        // Akka doesn't dial a node at once that has shut down.
        if (_neededAt - departed.LeftAt(link.Peer) < local.Timeouts.Gate)
        {
            _neededAt = Deadline.Never;
            return;
        }
        foreach (var peer in peers)
        {
            if (peer.Process is not null || !peer.HasWaiting || !TryPublish(peer.Address))
                continue;
            _neededAt = Deadline.Never;
            departed.FailedDials.Add(link.Peer);
        }
    }

    // As with Akka's own remoting, a DisassociatedEvent follows. Programs use either event to try again.
    private bool TryPublish(Address node)
    {
        if (associations.Contains(node))
            return false;
        var problem = link.Waits.Unavailable?.Message ?? ReasonText.NodeSilent;
        var cause = new InvalidAssociationException($"Association failed with {node}: {problem}", link.Waits.Unavailable);
        return associations.OnFailed(
            new AssociationErrorEvent(cause, local.DefaultAddress, node, inbound: false, LogLevel.WarningLevel),
            new DisassociatedEvent(local.DefaultAddress, node, inbound: false));
    }

    /// <summary>Whether the answer to a lookup comes from the node, from Akka's own remoting, or from the dead letters.</summary>
    private bool IsLeftToNode(MonotonicNanos since, MonotonicNanos now)
    {
        if (link.Route.State == RouteState.AkkaRemote || link.Connection.Heard.At > since)
            return true;
        return now.Value - since.Value > MonotonicNanos.ToNanos(local.Settings.GiveUpTimeout);
    }

    private void EndLookups(MonotonicNanos refusedAt, MonotonicNanos now)
    {
        // A client that can't be dialed answers over its own connection.
        while (_lookups.TryPeek(out var oldest) && !associations.Contains(oldest.Node))
        {
            // The node may have started since that refusal.
            if (oldest.Since > refusedAt)
            {
                AskAgain(refusedAt, now);
                return;
            }
            var caller = _lookups.Dequeue().Caller;
            local.Services.Events.RunAlways(() => caller.Tell(new ActorIdentity(null, null), ActorRefs.NoSender));
        }
    }

    private void AskAgain(MonotonicNanos refusedAt, MonotonicNanos now)
    {
        if (_askedAfter == refusedAt)
            return;
        _askedAfter = refusedAt;
        link.Dialing.AskAgain(link.Connection, now);
    }
}
