using Akka.Serialization;

namespace ActorUdp.Hyperion;

/// <summary>
/// Akka's Hyperion serializer with its allow list in force: types that
/// <c>akka.actor.serialization-settings.hyperion.allowed-types</c> names are serialized and deserialized, and common ones such as
/// numbers, text, collections and references to actors. All others are refused. On the wire it is Hyperion, with Hyperion's
/// identifier. Its other settings apply.
/// </summary>
/// <remarks>
/// Hyperion 0.12 reads the same key, but compares names of two different forms, so that with any list it refuses to serialize
/// everything; and an empty list allows everything. Generic types of an application are named with their arguments.
/// </remarks>
public sealed class AllowListHyperionSerializer : HyperionSerializer
{
    /// <summary>Called by the actor system when there are no settings: only common types are allowed.</summary>
    /// <param name="system">The actor system.</param>
    public AllowListHyperionSerializer(ExtendedActorSystem system)
        : this(system, Config.Empty)
    {
    }

    /// <summary>Called by the actor system.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="config">
    /// The serializer's settings: the section of its alias under <c>akka.actor.serialization-settings</c>.
    /// </param>
    /// <exception cref="ConfigurationException">A type of the list does not exist.</exception>
    public AllowListHyperionSerializer(ExtendedActorSystem system, Config config)
        : base(system, FilteredSettings(config))
    {
    }

    private static HyperionSerializerSettings FilteredSettings(Config config)
    {
        var own = config.WithFallback(DefaultConfiguration().GetConfig("akka.actor.serialization-settings.hyperion"));
        var allowed = TypeAllowList.Of(own.GetStringList("allowed-types", []));

        // Hyperion asks the filter only while it disallows unsafe types; and its own reading of the list is left out.
        var withoutList = ConfigurationFactory.ParseString("allowed-types = []").WithFallback(own);
        var settings = HyperionSerializerSettings.Create(withoutList);
        return settings
            .WithSurrogates([.. settings.Surrogates, NativeNumber.Surrogate])
            .WithDisallowUnsafeType(true)
            .WithTypeFilter(allowed);
    }
}
