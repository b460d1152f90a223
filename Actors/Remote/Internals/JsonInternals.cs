using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Serialization;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Internals;

/// <summary>What <see cref="AkkaJsonSerializer"/> uses of Akka's internals.</summary>
internal static class JsonInternals
{
    // AkkaJsonSerializer replaces their values.
    public const string SerializerKey = "akka.actor.serializers.json";
    public const string FailuresKey = "akka.actor.serializers.akka-misc";

    // The fields of a Status.Failure in Protobuf.
    public const int CauseOfFailure = 1;
    public const int StateOfFailure = 2;

    private const string TransportInformation = "CurrentTransportInformation";

    private static readonly FieldInfo? _information =
        typeof(Serialization).GetField(TransportInformation, BindingFlags.Static | BindingFlags.NonPublic);

    /// <summary>Whether this thread serializes something that is sent or stored. Akka's public method throws if not.</summary>
    public static bool HasTransportInformation() => _information is null || InformationOf(null) is not null;

    public static void Warn(ActorSystem system, FeatureChecks checks) => checks.Works(
        Feature(system), "JSON may be slower, and a malformed message may end the process, as with Akka's own serializer.");

    public static AkkaFeature Feature(ActorSystem system) => new(
        "ActorUdp's JSON serializer",
        AkkaEntry.That($"the setting {SerializerKey}", () => HasDefault(system.Settings.Config)),
        AkkaEntry.That(
            $"a converter inside {nameof(NewtonSoftJsonSerializer)}",
            () => Array.Exists(typeof(NewtonSoftJsonSerializer).GetNestedTypes(AkkaEntry.Any), NumberConverter.IsAkkas)),
        AkkaEntry.That(
            $"a {nameof(DefaultContractResolver)} of Newtonsoft.Json 13 or 14 inside {nameof(NewtonSoftJsonSerializer)}",
            () => FastJsonSerializer.HasTestedNewtonsoft && Array.Exists(
                typeof(NewtonSoftJsonSerializer).GetNestedTypes(AkkaEntry.Any),
                typeof(DefaultContractResolver).IsAssignableFrom)),
        AkkaEntry.That($"the field {nameof(Serialization)}.{TransportInformation}", () => _information is not null),

        // ValuesOnTheWaySpec checks these.
        AkkaEntry.Later($"the setting {FailuresKey}, and the numbers of the fields of a Status.Failure"),
        AkkaEntry.Later("a router that serializes a key of consistent hashing without transport information"),

        // DefaultFormatSpec compares the results with those of Akka's serializer.
        AkkaEntry.Later("its settings for Newtonsoft.Json, and its format of numbers and surrogates"));

    [UnsafeAccessor(UnsafeAccessorKind.StaticField, Name = TransportInformation)]
    private static extern ref Information? InformationOf(Serialization? owner);

    // ActorUdp and the application override the value. Parsing Akka's defaults again would take too long.
    private static bool HasDefault(Config? config) => config is not null
        && (config.GetString(SerializerKey, "").StartsWith(typeof(NewtonSoftJsonSerializer).FullName!, StringComparison.Ordinal)
            || HasDefault(config.Fallback));
}
