using System.Collections.Concurrent;
using Akka.Actor.Dsl;

namespace ActorUdp.Remote;

/// <summary>What an actor does with the trace of a message.</summary>
internal enum ActorRole : byte
{
    /// <summary>It belongs to the application, and has a span for each message.</summary>
    Application,

    /// <summary>It belongs to Akka. What it sends continues the trace.</summary>
    Relay,

    /// <summary>It forwards the application's messages, perhaps later. Each keeps its <see cref="TracedSender"/>.</summary>
    Forwarder,

    /// <summary>It mixes the data of many requests, so the trace ends here.</summary>
    End,

    /// <summary>It belongs to ActorUdp, and keeps its mailbox.</summary>
    Transport,
}

/// <summary>Tells Akka's actors and messages from those of the application.</summary>
internal static class ActorRoles
{
    private static readonly ConcurrentDictionary<Type, ActorRole> _roles = new();

    private static readonly string[] _packages =
        ["ActorUdp", "ActorUdp.Remote", "ActorUdp.FastMessages", "ActorUdp.Consensus", "ActorUdp.Dashboard", "ActorUdp.TestKit"];

    public static ActorRole Of(Type actor) => _roles.GetOrAdd(actor, static type => type switch
    {
        _ when _packages.Contains(type.Assembly.GetName().Name) => ActorRole.Transport,
        _ when !TraceInternals.IsOfAkka(type) || type == typeof(Act) => ActorRole.Application,
        _ => TraceInternals.RoleOf(type),
    });

    /// <summary>Whether a message is Akka's own, and not an envelope around one of the application.</summary>
    public static bool IsOfAkka(object message) =>
        WrappedMessage.Unwrap(message) is { } inner && TraceInternals.IsOfAkka(inner.GetType());
}
