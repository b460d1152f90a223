namespace ActorUdp.Json;

/// <summary>Writes and reads the objects of one type. Thread-safe.</summary>
/// <param name="type">The type.</param>
/// <param name="name">Its name in messages, with the quotation mark that ends it. Simple values have none.</param>
/// <param name="parts">The declared types of its members or items.</param>
internal abstract class JsonFormat(Type type, byte[]? name = null, params IEnumerable<Type> parts) : GraphType(type)
{
    private readonly Type[] _types =
        [.. parts.Concat(parts.Select(Nullable.GetUnderlyingType).OfType<Type>()).Prepend(type).Distinct()];

    public byte[] Name { get; } = name ?? [];

    /// <summary>Whether a converter takes the type or one of its parts. The answer can change between messages.</summary>
    public bool IsConverted(List<JsonConverter> converters)
    {
        foreach (var converter in converters)
        {
            foreach (var part in _types)
            {
                if (converter.CanConvert(part))
                    return true;
            }
        }
        return false;
    }

    /// <summary>Writes an object.</summary>
    /// <param name="output">The output. It fails if the object contains something that only Newtonsoft can write.</param>
    /// <param name="value">The object.</param>
    /// <param name="hasNumber">Whether the object gets a number, under which it can occur again.</param>
    public abstract void Write(JsonOutput output, object value, bool hasNumber);

    /// <summary>Reads the rest of an object after the name of its type.</summary>
    /// <param name="input">The input. It fails if only Newtonsoft can read the object.</param>
    /// <param name="number">The object's number; 0: none.</param>
    public virtual object? Read(JsonInput input, int number) => input.Fail<object>();

    /// <summary>Writes the beginning of an object, up to the name of its type.</summary>
    protected void WriteHead(JsonOutput output, int number)
    {
        var pen = output.LowerPen();
        pen.WriteHead(number);
        pen.Lift();
        output.WriteRaw(Name);
    }
}
