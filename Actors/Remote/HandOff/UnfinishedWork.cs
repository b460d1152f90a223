using System.Runtime.CompilerServices;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Reports each entity, singleton or descendant that a hand-off stops with work left. Akka calls it after an actor's
/// <c>PostStop</c>, before the mailbox becomes dead letters. Thread-safe.
/// </summary>
internal sealed class UnfinishedWork(LocalSingletons singletons, Membership members, LossReports reports)
    : ActorProducerPluginBase
{
    private readonly ConditionalWeakTable<IActorRef, UnfinishedWork> _passivated = [];

    /// <summary>An entity gets its stop message outside a hand-off.</summary>
    public void Expect(IActorRef entity) => _passivated.AddOrUpdate(entity, this);

    public override bool CanBeAppliedTo(Type actorType) => !Makers.IsOfAkka(actorType);

    public override void BeforeIncarnated(ActorBase actor, IActorContext context)
    {
        // Akka also calls it for a restart.
        if (context is not ActorCell { ChildrenContainer.IsTerminating: true } own || !ActorInternals.MayHaveLeft(own, actor))
            return;
        var tree = ActorInternals.AncestorsOf(own.Self).Prepend(own.Self);
        var shard = tree.Select(MailboxFilter.Of).OfType<ShardFilter>().FirstOrDefault();
        if ((shard?.Self.Path.Parent ?? singletons.ManagerOf(own.Self)?.Path) is not { } home)
            return;
        var moves = shard?.IsStopping == true || members.Leaves;
        var wasAwaited = tree.Any(one => _passivated.TryGetValue(one, out _)) && ActorInternals.DelaysPassivation(own.Self);
        if (!moves && !wasAwaited)
            return;
        var treeEnds = shard?.IsStopping == true || members.HasLeft || wasAwaited;
        var isInterrupted = ActorInternals.IsInterrupted(own, treeEnds);
        var (messages, writes) = ActorInternals.DropMessages(own, actor);
        if (messages + writes == 0 && !isInterrupted)
            return;
        var when = isInterrupted ? "in the middle of a handler" : "before it had finished";
        var problem =
            $"{own.Self.Path.ToStringWithoutAddress()} was stopped {when} (unread messages: {messages}, open writes: {writes})";
        reports.Report(HandOffWait.Drain, home, shard?.Id, problem, moves: moves);
    }
}
