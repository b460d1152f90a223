using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using Akka.Serialization;

// Configurations name these types, so they keep this namespace.
namespace ActorUdp.Remote;

/// <summary>
/// Replaces Akka's default serializer. Akka's configuration names it, so that Akka also uses it for messages inside others and
/// for stored events.
/// </summary>
internal sealed class AkkaJsonSerializer : FastJsonSerializer, IPayloadReader
{
    // This class answers it with itself. For other serializers, it is ordinary JSON.
    private static readonly byte[] _whoReads = "{}"u8.ToArray();

    /// <summary>Called by Akka if the application has removed <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system)
        : this(system, NewtonSoftJsonSerializerSettings.Default, JsonFormats.DefaultUsesBeforeCompiling, compilesAtOnce: false)
    {
    }

    /// <summary>Called by Akka with <c>akka.actor.serialization-settings.json</c>.</summary>
    public AkkaJsonSerializer(ExtendedActorSystem system, Config config)
        : this(
            system,
            NewtonSoftJsonSerializerSettings.Create(config),
            JsonFormats.DefaultUsesBeforeCompiling,
            compilesAtOnce: false)
    {
    }

    // Simulations must be repeatable, so they always wait for compiled code. A system may get its network after its serializers.
    internal AkkaJsonSerializer(
        ExtendedActorSystem system, NewtonSoftJsonSerializerSettings settings, int usesBeforeCompiling, bool compilesAtOnce)
        : base(
            system, settings, usesBeforeCompiling, () => compilesAtOnce || TransportEnvironment.Of(system).Network.IsSimulated)
    {
        LostValuesLog.Of(system).Warn = (member, reason) => TransportLog.Of(system).Warning(
            "JSON doesn't restore {Member}. {Reason} See {Help}.",
            member, reason, Manual.At("docs/reference/serializers.md#values-that-akkas-json-loses"));
    }

    /// <summary>Replaces Akka's serializers, unless the application has set others.</summary>
    public static Config Configuration { get; } = ConfigurationFactory.ParseString($$"""
        {{JsonInternals.SerializerKey}} = "{{typeof(AkkaJsonSerializer).FullName}}, ActorUdp.Remote"
        {{JsonInternals.FailuresKey}} = "{{typeof(FailureSerializer).FullName}}, ActorUdp.Remote"
        """);

    protected override bool HasTransportInformation => JsonInternals.HasTransportInformation();

    /// <summary>Returns the serializer that has read a message with this identifier, if it is one of this class.</summary>
    public static AkkaJsonSerializer? ReaderOf(object message, int identifier, Serialization serialization)
    {
        try
        {
            // A serializer of the application may have the same identifier. Only Akka knows which one reads.
            return serialization.FindSerializerFor(message) is AkkaJsonSerializer json && json.Identifier == identifier
                ? serialization.Deserialize(_whoReads, identifier, manifest: null) as AkkaJsonSerializer
                : null;
        }
        catch (Exception)
        {
            return null;
        }
    }

    public override object FromBinary(byte[] bytes, Type type) => bytes == _whoReads ? this : base.FromBinary(bytes, type);
}
