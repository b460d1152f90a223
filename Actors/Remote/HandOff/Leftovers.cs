using System.Runtime.CompilerServices;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Reports each entity, singleton or descendant that a hand-off stops with messages left. Akka calls it after an actor's
/// <c>PostStop</c>, before the mailbox becomes dead letters. Thread-safe.
/// </summary>
internal sealed class Leftovers(HandOffContext handOff) : ActorProducerPluginBase
{
    private readonly ConditionalWeakTable<IActorRef, Leftovers> _passivated = [];

    /// <summary>An entity gets its stop message outside a hand-off.</summary>
    public void Expect(IActorRef entity) => _passivated.AddOrUpdate(entity, this);

    public override bool CanBeAppliedTo(Type actorType) => !ActorInternals.IsOfAkka(actorType);

    public override void BeforeIncarnated(ActorBase actor, IActorContext context)
    {
        // Akka also calls it for a restart.
        if (context is not ActorCell { ChildrenContainer.IsTerminating: true } own || !ActorInternals.MayHaveLeft(own, actor))
            return;
        var family = ActorInternals.AncestorsOf(own.Self).Prepend(own.Self);
        var shard = family.Select(MailboxFilter.Of).OfType<ShardFilter>().FirstOrDefault();
        if ((shard?.Self.Path.Parent ?? handOff.Singletons.ManagerOf(own.Self)?.Path) is { } host
            && (shard?.IsStopping == true || handOff.Membership.Leaves || family.Any(one => _passivated.TryGetValue(one, out _)))
            && ActorInternals.DropMessages(own, actor) is var (messages, writes) && messages + writes > 0)
        {
            handOff.Report(HandOffWait.Drain, host, shard?.Id, $"{own.Self.Path.ToStringWithoutAddress()} was stopped before it "
                + $"had finished (unread messages: {messages}, open writes: {writes})");
        }
    }
}
