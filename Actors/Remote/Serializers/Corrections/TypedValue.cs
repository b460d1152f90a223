using System.Collections;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Akka's JSON doesn't name the type of a simple value, so a <see cref="Guid"/> in a member of type <c>object</c> arrives as a
/// text. Exact JSON wraps such a value in one of these objects.
/// </summary>
internal abstract class TypedValue
{
    /// <summary>Precedes the name of the value's type.</summary>
    public const char Unconverted = '=';

    /// <summary>The same if a converter has written the value.</summary>
    public const char Converted = '~';

    protected abstract object? Content { get; }

    public static object? Unwrap(object? value) => value is TypedValue typed ? typed.Content : value;

    /// <summary>Whether a declared type allows simple values of several types.</summary>
    public static bool AreAllowedIn(Type declared)
    {
        if (declared == typeof(object) || declared == typeof(Enum) || declared == typeof(ValueType))
            return true;
        var isOfRuntime = declared.Assembly == typeof(object).Assembly;
        return declared.IsInterface && isOfRuntime && !declared.IsAssignableTo(typeof(IEnumerable));
    }

    /// <summary>Whether Akka's reader restores a simple value in a member of type <c>object</c>.</summary>
    public static bool IsNeedless(object value) => value switch
    {
        string text => !LooksLikeDate(text),
        double number => double.IsFinite(number),
        _ => value is int or long or bool or decimal or float or DateTime or byte[],
    };

    private static bool LooksLikeDate(string text) => text is [>= '0' and <= '9', _, _, _, '-', _, _, '-', _, _, 'T', ..]
        || text.StartsWith("/Date(", StringComparison.Ordinal);
}

/// <summary>A value with its type.</summary>
internal sealed class TypedValue<T> : TypedValue
{
    public T? Value { get; set; }

    protected override object? Content => Value;
}

/// <summary>Finds the types that exact JSON names. Thread-safe.</summary>
/// <param name="others">Finds all other types, and may refuse them.</param>
internal sealed class TypedValueBinder(ISerializationBinder others) : ISerializationBinder
{
    public Type BindToType(string? assemblyName, string typeName)
    {
        if (typeName is [MarkedType.Substitute or MarkedType.Early, ..])
            return new MarkedType(others.BindToType(assemblyName, typeName[1..]), typeName[0]);
        if (typeName is not [TypedValue.Unconverted or TypedValue.Converted, ..])
            return others.BindToType(assemblyName, typeName);
        var wrapper = typeName[0] == TypedValue.Unconverted ? typeof(TypedValue<>) : typeof(ConvertedValue<>);
        try
        {
            return wrapper.MakeGenericType(others.BindToType(assemblyName, typeName[1..]));
        }
        catch (Exception)
        {
            // This version of the application doesn't have the type, or doesn't allow it. It gets what Akka's JSON delivers.
            return typeof(TypedValue<object>);
        }
    }

    public void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
        others.BindToName(serializedType, out assemblyName, out typeName);
}

/// <summary>A value that a converter has written, with its type.</summary>
internal sealed class ConvertedValue<T> : TypedValue
{
    public object? Value { get; set; }

    protected override object? Content => Value;
}

/// <summary>Reads a <see cref="ConvertedValue{T}"/>. If that fails, the result is what its converter has written.</summary>
internal sealed class ConvertedValueReader(Type type) : ReadingConverter
{
    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        var json = JToken.ReadFrom(reader);
        try
        {
            // Newtonsoft takes an empty text for null, without asking the type.
            if (serializer.Deserialize(json.CreateReader(), type) is { } value)
                return value;
        }
        catch (Exception)
        {
            // The converter only writes.
        }
        return serializer.Deserialize<object>(json.CreateReader());
    }
}

/// <summary>Reads a value as if its place had another declared type, or none.</summary>
internal sealed class DeclaredAs(Type? type) : ReadingConverter
{
    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        serializer.Deserialize(reader, type);
}

/// <summary>A converter of one member in a contract that is only used for reading.</summary>
internal abstract class ReadingConverter : JsonConverter
{
    public sealed override bool CanWrite => false;

    public sealed override bool CanConvert(Type objectType) => true;

    public sealed override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        throw new NotSupportedException();
}
