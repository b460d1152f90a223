using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Applies the <see cref="Intake{TActor}"/> to entities or singletons during one wait for them. Owned by that wait.
/// </summary>
internal sealed class Intakes(LossReports reports)
{
    private readonly Families<IActorRef> _families = ActorInternals.Watch();
    private readonly Dictionary<IActorRef, (Intake<IActorRef> Rule, WaitingRequests Requests)> _intakes = [];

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
                _intakes[actor] = intake = (new(_families, actor), new(actor));
            if (intake.Rule.IsClosed(until, now))
                intake.Requests.Drop(count => Report(actor, parent, count));
        }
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
