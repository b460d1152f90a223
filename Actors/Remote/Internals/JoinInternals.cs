using System.Collections.Immutable;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Internals;

/// <summary>What the check of seed nodes uses of Akka's internals. It changes none of Akka's settings and fields.</summary>
internal static class JoinInternals
{
    /// <summary>The time between two ticks, in nanoseconds.</summary>
    public const long TickInterval = MonotonicNanos.PerSecond;

    private const string First = "Akka.Cluster.FirstSeedNodeProcess";
    private const string Other = "Akka.Cluster.JoinSeedNodeProcess";
    private const string Tick = "Akka.Cluster.InternalClusterAction+JoinSeenNode";
    private const string Question = "Akka.Cluster.InternalClusterAction+InitJoin";
    private const string Nack = "Akka.Cluster.InternalClusterAction+InitJoinNack";

    public static AkkaFeature Feature() => new(
        "The check of seed nodes",
        Process(First),
        Process(Other),
        AkkaEntry.Type(Tick, AkkaEntry.Cluster),
        AkkaEntry.Type(Nack, AkkaEntry.Cluster),
        AkkaEntry.That($"the message {Question}", () => InitJoin() is not null),

        // RefusedSeedSpec checks it.
        AkkaEntry.Later("a first seed node that asks the others each second, at the path of its actor's parent"));

    /// <summary>The seed nodes that an actor tries to join; null if it has another job.</summary>
    public static ImmutableList<Address>? SeedsOf(Props props) =>
        props.Type.FullName is First or Other ? props.Arguments.OfType<ImmutableList<Address>>().FirstOrDefault() : null;

    /// <summary>Whether the actor starts a new cluster if no other seed node is a member of one.</summary>
    public static bool MayJoinItself(Props props) => props.Type.FullName == First;

    /// <summary>Whether the message makes that actor ask again or, after <c>seed-node-timeout</c>, start a cluster.</summary>
    public static bool IsTick(object message) => Envelopes.Open(message)?.GetType().FullName == Tick;

    /// <summary>Whether a seed node says that it can't be joined. When all have said so, that actor starts a cluster.</summary>
    public static bool IsNack(object message) => message.GetType().FullName == Nack;

    /// <summary>Asks a seed node whether it can be joined.</summary>
    public static object InitJoin() => Activator.CreateInstance(AkkaEntry.FindType(Question, AkkaEntry.Cluster)!, true)!;

    private static AkkaEntry Process(string name) => AkkaEntry.That(
        $"the actor {name} with a list of seed nodes",
        () => AkkaEntry.FindType(name, AkkaEntry.Cluster)?.GetConstructors().SelectMany(one => one.GetParameters())
            .Any(parameter => parameter.ParameterType == typeof(ImmutableList<Address>)) == true);
}
