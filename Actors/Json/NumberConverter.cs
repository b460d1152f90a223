using Akka.Serialization;
using Akka.Util;

namespace ActorUdp.Json;

/// <summary>
/// Akka's converter for numbers and references, with a limit. If a message has an object in the place of a number, <c>{}</c>, the
/// converter calls itself until the stack overflows, which ends the process.
/// </summary>
/// <param name="akkas">Akka's converter.</param>
/// <param name="system">The actor system.</param>
internal sealed class NumberConverter(JsonConverter akkas, ActorSystem system) : JsonConverter
{
    private const int MaximumRepeats = 200;

    // Nested calls in a row with a new reader. Each round of the endless recursion has one; the levels of a message don't.
    [ThreadStatic]
    private static int _repeats;

    /// <summary>Replaces Akka's converter in a serializer.</summary>
    public static void Add(NewtonSoftJsonSerializer serializer, ActorSystem system)
    {
        Add(serializer.Settings.Converters, system);
        Add(((JsonSerializer)serializer.Serializer).Converters, system);
    }

    /// <summary>Whether a type is Akka's converter.</summary>
    public static bool IsAkkas(Type type) =>
        type.DeclaringType == typeof(NewtonSoftJsonSerializer) && type.IsAssignableTo(typeof(JsonConverter));

    /// <summary>Whether Akka's converter reads members of this type.</summary>
    public static bool Converts(Type type) =>
        type == typeof(int) || type == typeof(float) || type == typeof(decimal)
        || type == typeof(object) || typeof(ISurrogated).IsAssignableFrom(type);

    public override bool CanConvert(Type objectType) => akkas.CanConvert(objectType);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        akkas.WriteJson(writer, value is IActorRef actor ? ForeignActor.Reachable(system, actor) : value, serializer);

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        var outer = _repeats;
        if (outer == MaximumRepeats)
            throw new JsonSerializationException($"The message has an object in the place of a value of type {objectType}.");
        _repeats = reader.Depth == 0 && objectType != typeof(object) ? outer + 1 : 0;
        try
        {
            return akkas.ReadJson(reader, objectType, existingValue, serializer);
        }
        finally
        {
            _repeats = outer;
        }
    }

    private static void Add(IList<JsonConverter> converters, ActorSystem system)
    {
        for (var i = 0; i < converters.Count; i++)
        {
            if (IsAkkas(converters[i].GetType()))
                converters[i] = new NumberConverter(converters[i], system);
        }
    }
}
