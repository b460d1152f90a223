using Akka.Serialization;

namespace ActorUdp.Remote.Internals;

/// <summary>What ActorUdp uses of Akka's internals to find the application's serializers.</summary>
internal static class SerializerInternals
{
    public const string Hyperion = "Akka.Serialization.HyperionSerializer";

    private const string ById = "_serializersById";
    private const string ByName = "_serializersByName";

    public static void Warn(FeatureChecks checks) =>
        checks.Works(Feature(), "Messages are slower, because each serializer may be one of the application.");

    public static AkkaFeature Feature() => new(
        "The search for the application's serializers",
        AkkaEntry.Field(typeof(Serialization), ById, typeof(Dictionary<int, Serializer>)),
        AkkaEntry.Field(typeof(Serialization), ByName, typeof(Dictionary<string, Serializer>)),

        // With another name, its messages would only be slower on a node with serializers of the application.
        AkkaEntry.Later($"the type {Hyperion}", "Akka.Serialization.Hyperion"),

        AkkaEntry.Later("serializers for JSON, Hyperion, Protobuf, bytes and primitives that call no other serializer"));

    /// <summary>Akka's own table, which the application may add to. Null: this version has none.</summary>
    public static Dictionary<int, Serializer>? SerializersById(Serialization serialization) =>
        typeof(Serialization).GetField(ById, AkkaEntry.Any)?.GetValue(serialization) as Dictionary<int, Serializer>;

    /// <inheritdoc cref="SerializersById"/>
    public static Dictionary<string, Serializer>? SerializersByName(Serialization serialization) =>
        typeof(Serialization).GetField(ByName, AkkaEntry.Any)?.GetValue(serialization) as Dictionary<string, Serializer>;
}
