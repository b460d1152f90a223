using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Finds a substitute for the collections that only the compiler or .NET can create, such as queries and keys.</summary>
internal static class OrdinaryCollections
{
    /// <summary>Returns null if the collection needs no substitute, or its place allows none.</summary>
    public static Type? For(JsonContract collection, Type declared)
    {
        var type = collection.UnderlyingType;
        if (collection.DefaultCreator is not null || !IsHidden(type))
            return null;
        Type[] substitutes = collection switch
        {
            JsonArrayContract { CollectionItemType: { } item } =>
                [typeof(List<>).MakeGenericType(item), typeof(HashSet<>).MakeGenericType(item)],
            JsonDictionaryContract { DictionaryKeyType: { } key, DictionaryValueType: { } value } =>
                [typeof(Dictionary<,>).MakeGenericType(key, value)],
            _ => [],
        };
        return Array.Find(substitutes, declared.IsAssignableFrom);
    }

    private static bool IsHidden(Type type)
    {
        if (type.IsArray)
            return false;
        var isOfCompiler = type.Name.StartsWith('<');
        var isInternal = type.IsNested || type.IsNotPublic;
        return isOfCompiler || (isInternal && TrivialCode.IsOfDotNet(type));
    }
}
