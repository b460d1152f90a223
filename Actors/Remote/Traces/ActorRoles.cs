using System.Collections.Concurrent;
using Akka.Actor.Dsl;

namespace ActorUdp.Remote.Traces;

/// <summary>Tells Akka's actors and messages from those of the application.</summary>
internal static class ActorRoles
{
    private static readonly ConcurrentDictionary<Type, ActorRole> _roles = new();

    private static readonly string[] _packages =
        ["ActorUdp", "ActorUdp.Remote", "ActorUdp.FastMessages", "ActorUdp.Consensus", "ActorUdp.Dashboard", "ActorUdp.TestKit"];

    public static ActorRole Of(Type actor) => _roles.GetOrAdd(actor, static type => type switch
    {
        _ when _packages.Contains(type.Assembly.GetName().Name) => ActorRole.Transport,
        _ when !Makers.IsOfAkka(type) || type == typeof(Act) => ActorRole.Application,
        _ => TraceInternals.RoleOf(type),
    });

    /// <summary>Whether a message is Akka's own, and not an envelope around one of the application.</summary>
    public static bool IsOfAkka(object message) =>
        Envelopes.Open(message) is { } inner && Makers.IsOfAkka(inner.GetType());
}
