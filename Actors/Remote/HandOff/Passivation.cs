using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Decides when an entity that has asked to stop gets its <c>PoisonPill</c>: as soon as its persistent actors have handled their
/// messages. As in Akka, that cancels what other children are doing. But a child that gets a new message meanwhile has the usual
/// time, because this wait would otherwise leave requests half done. Owned by the shard.
/// </summary>
internal sealed class Passivation
{
    private readonly Dictionary<IActorRef, int> _receivedBefore;
    private readonly ActorTrees<IActorRef> _tree;
    private readonly ActorTreeDrain _drain;
    private readonly long _beganAt;
    private bool _waitsForNewWork;

    public Passivation(IActorRef entity, long now)
    {
        Entity = entity;
        _beganAt = now;
        _receivedBefore = DescendantsOf(entity).ToDictionary(child => child, ReceivedBy);
        _drain = new(now, HandOffLimits.Passivation);

        // The entity has asked to stop, so timers and stashes of idle actors don't count.
        _tree = new(
            actor => ActorInternals.ChildrenOf(actor).Where(Counts), actor => ActorInternals.LoadOf(actor, skipsIdle: true));
    }

    public IActorRef Entity { get; }

    public bool IsOver(long now)
    {
        _waitsForNewWork = now - _beganAt < HandOffLimits.Close;
        return _drain.IsOver(_tree.Look([Entity], now), now);
    }

    private static IEnumerable<IActorRef> DescendantsOf(IActorRef actor) =>
        ActorInternals.ChildrenOf(actor).SelectMany(child => DescendantsOf(child).Prepend(child));

    private static int ReceivedBy(IActorRef actor)
    {
        var load = ActorInternals.LoadOf(actor);
        return load.Turns + load.Queued;
    }

    private bool Counts(IActorRef child) => ActorInternals.DelaysPassivation(child) || (_waitsForNewWork && HasNewWork(child));

    private bool HasNewWork(IActorRef child) => !_receivedBefore.TryGetValue(child, out var before) || ReceivedBy(child) > before;
}
