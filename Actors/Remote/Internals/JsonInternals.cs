using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Internals;

/// <summary>What <see cref="AkkaJsonSerializer"/> uses of Akka's internals.</summary>
internal static class JsonInternals
{
    // AkkaJsonSerializer replaces its value.
    private const string SerializerKey = "akka.actor.serializers.json";

    /// <summary>Whether compiled code is known to write and read the same as the application's Newtonsoft.Json.</summary>
    public static bool HasTestedNewtonsoft => typeof(JsonConvert).Assembly.GetName().Version?.Major is 13 or 14;

    /// <summary>Whether a type is Akka's converter for numbers and references.</summary>
    public static bool IsConverter(Type type) =>
        type.DeclaringType == typeof(NewtonSoftJsonSerializer) && type.IsAssignableTo(typeof(JsonConverter));

    public static void Warn(ActorSystem system, FeatureChecks checks) => checks.Works(
        Feature(system), "JSON may be slower, and a malformed message may end the process, as with Akka's own serializer.");

    public static AkkaFeature Feature(ActorSystem system) => new(
        "ActorUdp's JSON serializer",
        AkkaEntry.That($"the setting {SerializerKey}", () => HasDefault(system.Settings.Config)),
        AkkaEntry.That(
            $"a converter inside {nameof(NewtonSoftJsonSerializer)}",
            () => Array.Exists(typeof(NewtonSoftJsonSerializer).GetNestedTypes(AkkaEntry.Any), IsConverter)),
        AkkaEntry.That(
            $"a {nameof(DefaultContractResolver)} of Newtonsoft.Json 13 or 14 inside {nameof(NewtonSoftJsonSerializer)}",
            () => HasTestedNewtonsoft && Array.Exists(
                typeof(NewtonSoftJsonSerializer).GetNestedTypes(AkkaEntry.Any),
                typeof(DefaultContractResolver).IsAssignableFrom)),

        // DefaultFormatSpec compares the results with those of Akka's serializer.
        AkkaEntry.Later("its settings for Newtonsoft.Json, and its format of numbers and surrogates"));

    // ActorUdp and the application override the value. Parsing Akka's defaults again would take too long.
    private static bool HasDefault(Config? config) => config is not null
        && (config.GetString(SerializerKey, "").StartsWith(typeof(NewtonSoftJsonSerializer).FullName!, StringComparison.Ordinal)
            || HasDefault(config.Fallback));
}
