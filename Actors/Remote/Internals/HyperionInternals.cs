namespace ActorUdp.Remote.Internals;

/// <summary>
/// What the package ActorUdp.Hyperion relies on besides public API. That package doesn't reference this one, and uses no
/// member or type of Akka by name. <c>AllowListSpec</c> checks the entries.
/// </summary>
internal static class HyperionInternals
{
    public const string Package = "Akka.Serialization.Hyperion";

    public static AkkaFeature Feature() => new(
        "AllowListHyperionSerializer",
        AkkaEntry.Later("the section akka.actor.serialization-settings.hyperion with allowed-types", Package),
        AkkaEntry.Later("a call of the type filter for each type while unsafe types are disallowed", Package),

        // With another form, the filter refuses the type.
        AkkaEntry.Later("the mark %core% for the core library in the names of types", Package));
}
