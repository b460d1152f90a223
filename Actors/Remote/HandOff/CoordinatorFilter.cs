using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// A coordinator whose node leaves begins no moves. Its successor wouldn't know about a shard that is half moved.
/// Nor does a coordinator hear twice that a shard has stopped.
/// </summary>
internal sealed class CoordinatorFilter(
    Filters filters, IActorRef coordinator, Leave<IActorRef> leave, Membership members, Func<MonotonicNanos, bool> isRemovalNear)
    : MailboxFilter(filters, coordinator)
{
    // The shards whose last move was completed.
    private readonly HashSet<string> _moved = [];

    /// <summary>Whether a shard is moving, or requests wait. Any thread.</summary>
    public bool IsBusy => ActorInternals.LoadOf(Self).Work > 0 || Cell.GetChildren().Any(HandOffInternals.MovesShard);

    // Until then, each write of its state would wait for the crashed member.
    protected override bool MustPause => isRemovalNear(Now);

    protected override bool Passes(in Envelope envelope)
    {
        var message = envelope.Message;
        if (HandOffInternals.IsRebalanceTick(message))
            return !members.Leaves;
        switch (HandOffInternals.KindOf(message.GetType()))
        {
            case ShardingMessage.RebalanceDone when HandOffInternals.IsCompleted(message):
                _moved.Add(HandOffInternals.ShardOf(message));
                return true;
            case ShardingMessage.RebalanceDone:
                _moved.Remove(HandOffInternals.ShardOf(message));
                return true;

            // The region sends it in case that the move has timed out. If the shard has returned to that region meanwhile, Akka
            // would give it to another one, without a hand-off.
            case ShardingMessage.ShardStopped:
                return !_moved.Contains(HandOffInternals.ShardOf(message));

            // A local region sends it before it starts its relay, so the coordinator could end before that region. Its Terminated
            // follows, and has the same effect.
            case ShardingMessage.RegionStopped:
                return TracedSender.Remove(envelope.Sender) is not RelayingRef { Relay.IsArmed: true };

            // Such a request has no sender if its region can wait for the next coordinator.
            case ShardingMessage.GracefulShutdownRequest:
                var isAboutToMove = leave.Step >= LeaveStep.FinishMoves || members.HasLeft;
                return !isAboutToMove || TracedSender.Remove(envelope.Sender)?.Path.Depth > 1;
            default:
                return true;
        }
    }
}
