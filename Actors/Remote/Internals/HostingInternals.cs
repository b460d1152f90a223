using System.Reflection;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// What <c>WithActorUdp</c> uses of Akka.Hosting to read a section that the application hasn't assigned. That is before a node
/// starts, so <c>UnassignedSectionSpec</c> checks the entries. Without them, a node refuses to start without its secret.
/// </summary>
internal static class HostingInternals
{
    private const string Package = "Akka.Hosting", Services = "ServiceCollection";

    public static AkkaFeature Feature() => new(
        "The unassigned section ActorUdp",
        AkkaEntry.Later($"the field {Services} of AkkaConfigurationBuilder", Package),
        AkkaEntry.Later("a builder that asks for the names of its extensions just before it creates the actor system", Package));

    /// <summary>The application's <c>IServiceCollection</c>; null if the builder doesn't have it.</summary>
    public static object? ServicesOf(object builder) =>
        builder.GetType().GetField(Services, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(builder);
}
