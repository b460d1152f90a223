namespace ActorUdp.Json;

/// <summary>Changes what the copy of a contract does with the members of an ordinary object.</summary>
internal interface IMemberChanges
{
    PlainData Plain { get; }

    void Apply(JsonObjectContract original, JsonObjectContract copy);
}

/// <summary>Creates contracts and their parts.</summary>
internal static class Contracts
{
    private static readonly MethodInfo _clone = typeof(object).GetMethod(nameof(MemberwiseClone), PlainCode.Instance)!;

    /// <summary>Copies a contract or a property, without the other contracts that Newtonsoft has remembered in it.</summary>
    public static T Copy<T>(T original)
        where T : class
    {
        var copy = (T)_clone.Invoke(original, null)!;
        foreach (var field in PlainCode.FieldsOf(copy.GetType()))
        {
            field.SetValue(copy, field.GetValue(copy) switch
            {
                JsonContract => null,
                JsonPropertyCollection properties => Copy(properties, (copy as JsonContract)!.UnderlyingType),
                List<SerializationCallback> callbacks => callbacks.ToList(),
                var other => other,
            });
        }
        return copy;
    }

    /// <summary>Creates a member or a parameter to which no setting of its owner applies.</summary>
    public static JsonProperty NewMember(string name, Type type, JsonConverter? converter, IValueProvider? access = null) => new()
    {
        PropertyName = name,
        UnderlyingName = name,
        PropertyType = type,
        Converter = converter,
        ValueProvider = access,
        Readable = access is not null,
        Writable = true,
        Required = Required.Default,
        NullValueHandling = NullValueHandling.Ignore,
        DefaultValueHandling = DefaultValueHandling.Include,
    };

    /// <summary>For a converter, Newtonsoft parses a text or a number without its type, which changes these values.</summary>
    public static bool AllowsConverter(Type type) =>
        type != typeof(string) && type != typeof(decimal?) && type != typeof(DateTimeOffset) && type != typeof(DateTimeOffset?);

    private static JsonPropertyCollection Copy(JsonPropertyCollection properties, Type owner)
    {
        var copy = new JsonPropertyCollection(owner);
        properties.ToList().ForEach(property => copy.Add(Copy(property)));
        return copy;
    }
}

/// <summary>The getter and the setter of a member.</summary>
internal sealed class Access(Func<object, object?> get, Action<object, object?>? set = null) : IValueProvider
{
    public object? GetValue(object target) => get(target);

    public void SetValue(object target, object? value) => set?.Invoke(target, value);
}

/// <summary>A converter that is made of functions.</summary>
internal sealed class Conversion(
    Func<JsonReader, JsonSerializer, object?>? read, Action<JsonWriter, object, JsonSerializer>? write = null) : JsonConverter
{
    public Type[] Types { get; init; } = [];

    public override bool CanRead => read is not null;

    public override bool CanWrite => write is not null;

    public override bool CanConvert(Type objectType) => Types.Contains(objectType);

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        read!(reader, serializer);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        write!(writer, value!, serializer);
}
