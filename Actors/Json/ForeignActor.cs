using System.Runtime.CompilerServices;

namespace ActorUdp.Json;

/// <summary>
/// Passes messages on to an actor of another actor system in this process. Other nodes need it if that system has no address,
/// like the one of Akka's TestKit.
/// </summary>
internal sealed class ForeignActor(IActorRef actor) : UntypedActor
{
    private static readonly ConditionalWeakTable<ActorSystem, ConditionalWeakTable<IActorRef, IActorRef>> _known = [];

    /// <summary>Returns the reference to an actor that other nodes can use.</summary>
    /// <param name="system">The actor system of this node.</param>
    /// <param name="actor">The actor.</param>
    public static IActorRef Reachable(ActorSystem system, IActorRef actor) =>
        BelongsTo(system, actor) || ((IInternalActorRef)actor).Provider.DefaultAddress is { HasGlobalScope: true }
            ? actor
            : _known.GetOrCreateValue(system)
                .GetValue(actor, a => ((ExtendedActorSystem)system).SystemActorOf(Props.Create(() => new ForeignActor(a))));

    /// <summary>Whether an actor belongs to a system, or to none.</summary>
    public static bool BelongsTo(ActorSystem system, IActorRef actor) =>
        actor is Nobody or not IInternalActorRef { Provider: not null }
        || ((IInternalActorRef)actor).Provider.TempContainer == ((ExtendedActorSystem)system).Provider.TempContainer;

    protected override void PreStart() => Context.Watch(actor);

    protected override void OnReceive(object message)
    {
        if (message is Terminated)
            Context.Stop(Self);
        else
            actor.Forward(message);
    }
}
