using System.Reflection.Metadata;

namespace ActorUdp.FastMessages;

/// <summary>The names of types in messages. They are the same in all versions of the assemblies.</summary>
internal static class TypeNames
{
    private const int MaximumLength = 1_000;

    // Types can contain others in brackets, of which there are any number.
    private static readonly TypeNameParseOptions _options = new() { MaxNodes = 20 };

    public static string Of(Type type)
    {
        (var name, var assembly) = PartsOf(type);
        return $"{name}, {assembly}";
    }

    /// <summary>Finds a type. Accepts any text.</summary>
    /// <returns>Null if this program has no such type.</returns>
    public static Type? Find(ReadOnlySpan<char> name)
    {
        try
        {
            return name.Length <= MaximumLength && TypeName.TryParse(name, out var parsed, _options) ? Find(parsed) : null;
        }
        catch (Exception e)
            when (e is IOException or BadImageFormatException or ArgumentException or TypeLoadException or NotSupportedException)
        {
            // The name of an assembly isn't valid, or a generic type doesn't allow an argument.
            return null;
        }
    }

    private static (string Name, string? Assembly) PartsOf(Type type)
    {
        if (type.IsSZArray && PartsOf(type.GetElementType()!) is var (element, assembly))
            return ($"{element}[]", assembly);
        if (!type.IsConstructedGenericType)
            return (type.FullName!, type.Assembly.GetName().Name);
        (var name, assembly) = PartsOf(type.GetGenericTypeDefinition());
        return ($"{name}[{string.Join(',', type.GetGenericArguments().Select(argument => $"[{Of(argument)}]"))}]", assembly);
    }

    private static Type? Find(TypeName name)
    {
        if (name.IsSZArray)
            return Find(name.GetElementType())?.MakeArrayType();
        if (!name.IsConstructedGenericType)
            return name.IsSimple ? Type.GetType($"{name.FullName}, {name.AssemblyName?.Name}", throwOnError: false) : null;
        Type?[] arguments = [.. name.GetGenericArguments().Select(Find)];
        return arguments.Contains(null) ? null : Find(name.GetGenericTypeDefinition())?.MakeGenericType(arguments!);
    }
}
