using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Akka's settings for JSON with the application's changes, as they were at one time. Thread-safe.</summary>
internal sealed class JsonRules(ExtendedActorSystem system, JsonSerializerSettings settings, int maximumSize = int.MaxValue)
{
    private readonly JsonSerializer _serializer = JsonSerializer.CreateDefault(settings);

    public ExtendedActorSystem System => system;

    /// <summary>Whether a <see cref="TypedValue"/> would be unwrapped, and not go to a converter of the application.</summary>
    public bool ReadsTypedValues => NamesTypes && Matching(typeof(object)) is NumberConverter;

    /// <summary>Whether the receiver reads the names of types.</summary>
    public bool NamesTypes => _serializer.TypeNameHandling != TypeNameHandling.None;

    public JsonContract ContractOf(Type type) => _serializer.ContractResolver.ResolveContract(type);

    /// <summary>The converter of a type, unless it is Akka's for numbers and references.</summary>
    public JsonConverter? ConverterOf(JsonContract contract)
    {
        var converter = contract.Converter ?? Matching(contract.UnderlyingType) ?? contract.InternalConverter;
        return converter is NumberConverter ? null : converter;
    }

    /// <summary>
    /// Whether the receiver gives a missing member its <c>DefaultValue</c>, because the application wants that.
    /// </summary>
    public bool Populates(JsonProperty member) =>
        (member.DefaultValueHandling ?? _serializer.DefaultValueHandling).HasFlag(DefaultValueHandling.Populate);

    /// <summary>The name of a type in messages.</summary>
    public string NameOf(Type type)
    {
        _serializer.SerializationBinder.BindToName(type, out var assembly, out var name);
        var isDefault = assembly == type.Assembly.FullName && name == type.FullName;
        return isDefault ? JsonFormats.NameOf(type) : string.Join(", ", new[] { name, assembly }.OfType<string>());
    }

    /// <summary>Writes a value as Akka does.</summary>
    /// <param name="value">The value.</param>
    /// <param name="numbers">Gets its objects, unless the application numbers them itself.</param>
    /// <param name="converter">The converter of its member; null: none.</param>
    public byte[] Write(object? value, ObjectNumbers numbers, JsonConverter? converter = null) =>
        JsonDepth.Write(settings, value, maximumSize, numbers, converter);

    private JsonConverter? Matching(Type type)
    {
        var converters = _serializer.Converters;
        for (var i = 0; i < converters.Count; i++)
        {
            if (converters[i].CanConvert(type))
                return converters[i];
        }
        return null;
    }
}
