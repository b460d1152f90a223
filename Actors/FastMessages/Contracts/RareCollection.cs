using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>
/// A type of collection that a binary format doesn't have, in a member that is declared as an interface. It may arrive as a
/// common collection only if JSON can't keep its type either. Thread-safe.
/// </summary>
internal sealed class RareCollection
{
    private static readonly ConcurrentDictionary<Type, RareCollection> _all = new();

    // Null if the collection must stay JSON.
    private readonly ContainedTypes? _replaceable;
    private readonly ValueCheck? _comparer;

    private RareCollection(Type type)
    {
        _comparer = Comparers.CheckOf(type);
        try
        {
            var types = new ContainedTypes([type]);
            _replaceable = IsAnonymous(type) || !CanJsonCreate(types.Contracts[0]) ? types : null;
        }
        catch (UnfitTypeException)
        {
            // The type has a converter, for example.
        }
    }

    /// <summary>Returns why a collection can't be sent as one of another type; null if it can.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="json">The node's settings; null: there are none.</param>
    public static string? FindChange(object collection, DefaultJson? json)
    {
        var rare = _all.GetOrAdd(collection.GetType(), static type => new(type));
        if (rare._replaceable is not { } types)
            return $"contains {collection.GetType()}, which would arrive as another collection";
        return rare._comparer?.Invoke(collection) ?? json?.FindChange(types);
    }

    /// <summary>Whether the compiler or .NET has chosen the type, as for a query. No application can depend on it.</summary>
    private static bool IsAnonymous(Type type) =>
        type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) || (!type.IsVisible && Makers.IsOfDotNet(type));

    private static bool CanJsonCreate(JsonContract contract)
    {
        var serializer = new JsonSerializer { ConstructorHandling = ConstructorHandling.AllowNonPublicDefaultConstructor };
        using var empty = new StringReader(contract is JsonArrayContract ? "[]" : "{}");
        try
        {
            serializer.Deserialize(empty, contract.UnderlyingType);
            return true;
        }
        catch (Exception e)
        {
            // Any other exception comes from a constructor, which may accept the real items.
            return e is not JsonSerializationException;
        }
    }
}
