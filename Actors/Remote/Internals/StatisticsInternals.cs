using System.Collections.Concurrent;

namespace ActorUdp.Remote.Internals;

/// <summary>What the statistics use of Akka's internals: its own table of the open calls of <c>Ask</c>.</summary>
internal static class StatisticsInternals
{
    private const string Callers = "_children";

    public static AkkaFeature Feature(ActorSystem system) => new(
        "actor-udp.statistics = on",
        AkkaEntry.That($"the field Akka.Actor.VirtualPathContainer.{Callers}", () => CallersOf(system) is not null),

        // StatisticsSpec checks them.
        AkkaEntry.Later("an Ask that calls RegisterTempActor, then DeliverAsk, and UnregisterTempActor at its end"),
        AkkaEntry.Later($"an UnregisterTempActor that only removes an entry of {Callers}"),

        // AkkaReports looks at the stack, to tell a failed journal from an error that the actor has handled.
        AkkaEntry.Later("an Error that Akka.Persistence itself logs for a failed journal, and publishes on the same thread"));

    /// <summary>The temporary actors of a system, by name.</summary>
    public static ConcurrentDictionary<string, IInternalActorRef>? CallersOf(ActorSystem system)
    {
        var container = ((ExtendedActorSystem)system).Provider.TempContainer;
        return container.GetType().GetField(Callers, AkkaEntry.Any)?.GetValue(container)
            as ConcurrentDictionary<string, IInternalActorRef>;
    }
}
