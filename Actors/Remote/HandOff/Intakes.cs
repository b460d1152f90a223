using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Applies the <see cref="Intake{TActor}"/> to entities or singletons during one wait for them. Owned by that wait.
/// </summary>
/// <param name="reports">Gets the losses.</param>
/// <param name="mayPause">Whether the stop message follows this wait. Its owner must then call <see cref="End"/>.</param>
internal sealed class Intakes(LossReports reports, bool mayPause)
{
    private readonly ActorTrees<IActorRef> _trees = ActorInternals.Watch();
    private readonly Dictionary<IActorRef, (Intake<IActorRef> Rule, WaitingRequests Requests, WritePause Pause)> _intakes = [];

    /// <param name="head">An entity or singleton.</param>
    /// <param name="until">When it will be stopped, in nanoseconds.</param>
    /// <param name="now">The current time.</param>
    public void Limit(IActorRef head, long until, long now)
    {
        if (head is not ActorRefWithCell { Parent: ActorRefWithCell parent })
            return;

        // Any other stop message waits behind the stash, so Akka alone would let the actor finish.
        if (!parent.Underlying.Props.Arguments.OfType<PoisonPill>().Any())
            return;
        foreach (var actor in Unwrap(head))
        {
            if (!_intakes.TryGetValue(actor, out var intake))
                _intakes[actor] = intake = (new(_trees, actor), new(actor), new(actor));
            intake.Rule.Look(until, intake.Pause.IsOn, now);
            if (intake.Rule.DropsStash)
                intake.Requests.Drop(intake.Rule.HasStepsElsewhere, count => Report(actor, parent, count));
            if (mayPause && intake.Rule.Pauses)
                intake.Pause.Continue();
            else
                intake.Pause.End();
        }
    }

    /// <summary>The wait is over, so no actor pauses any more.</summary>
    public void End()
    {
        foreach (var intake in _intakes.Values)
            intake.Pause.End();
    }

    private static IEnumerable<IActorRef> Unwrap(IActorRef actor) =>
        ActorInternals.LoadOf(actor).IsWrapper ? ActorInternals.ChildrenOf(actor).SelectMany(Unwrap) : [actor];

    private void Report(IActorRef actor, IActorRef parent, int count)
    {
        var shard = MailboxFilter.Of(parent) as ShardFilter;
        var problem = $"{actor.Path.ToStringWithoutAddress()} must move, and gives up its backlog (unread messages: {count})";
        reports.Report(HandOffWait.Drain, shard is null ? parent.Path : parent.Path.Parent, shard?.Id, problem);
    }
}
