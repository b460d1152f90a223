namespace ActorUdp.Remote;

/// <summary>
/// A coordinator whose node leaves begins no moves. Its successor wouldn't know about a shard that is half moved.
/// </summary>
internal sealed class CoordinatorGate(HandOffContext context, IActorRef coordinator) : MailboxGate(context, coordinator)
{
    /// <summary>Whether a shard is moving, or requests wait. Any thread.</summary>
    public bool IsBusy => ActorInternals.LoadOf(Self) is { Work: > 0 } or { IsRunning: true }
        || Cell.GetChildren().Any(HandOffInternals.MovesShard);

    protected override bool Passes(in Envelope envelope)
    {
        if (HandOffInternals.IsRebalanceTick(envelope.Message))
            return !Context.Membership.Leaves;

        // Such a request has no sender if its region can wait for the next coordinator.
        return HandOffInternals.KindOf(envelope.Message.GetType()) != ShardingMessage.GracefulShutdownRequest
            || !(Context.Departure.HasStoppedRegions || Context.Membership.HasLeft)
            || TracedSender.Remove(envelope.Sender)?.Path.Depth > 1;
    }
}
