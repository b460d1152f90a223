using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;

namespace ActorUdp.Json;

/// <summary>The part of the <see cref="TypeTable"/> for the collections that Akka's reader changes or can't create.</summary>
internal static class CollectionTable
{
    private const string MapOfFSharp = "FSharpMap`2";

    // The first ones are the compiler's classes for collection expressions.
    private static readonly string[] _withoutState =
    [
        "<>z__", "System.Collections.Generic.", "System.Collections.Immutable.", "System.Collections.Frozen.",
        "System.Collections.Concurrent.Concurrent", "System.Collections.ObjectModel.ReadOnly", "Microsoft.FSharp.Collections.",
    ];

    private static readonly DefaultContractResolver _keys = new();

    /// <summary>The type that a text names. Only the compiler or .NET can create some, such as that of <c>[1, 2]</c>.</summary>
    public static Type NameOf(JsonContract contract)
    {
        var type = contract.UnderlyingType;
        if (contract.DefaultCreator is not null || !IsHidden(type) || Implements(type, typeof(IGrouping<,>)))
            return type;
        if (type.Namespace == typeof(FrozenSet).Namespace)
            return FrozenOf(type) ?? type;
        if (contract is JsonDictionaryContract { DictionaryKeyType: { } key, DictionaryValueType: { } value })
            return typeof(Dictionary<,>).MakeGenericType(key, value);
        if (contract is not JsonArrayContract { CollectionItemType: { } item } || Implements(type, typeof(ILookup<,>)))
            return type;

        // Akka's reader can call this constructor.
        if (type.GetConstructor([typeof(IList<>).MakeGenericType(item)]) is not null)
            return type;
        return (Implements(type, typeof(IReadOnlySet<>)) ? typeof(HashSet<>) : typeof(List<>)).MakeGenericType(item);
    }

    /// <summary>The public class of a frozen collection; null for other types.</summary>
    public static Type? FrozenOf(Type type) =>
        type.Namespace == typeof(FrozenSet).Namespace ? FrozenOf(type.BaseType ?? typeof(object)) ?? type : null;

    /// <summary>Returns what lists the items of a collection that has no other state, unless it has its own comparer.</summary>
    public static Func<object, IEnumerable?>? ItemsOf(Type type)
    {
        var isOfLibrary = type.Name.StartsWith('<') || Makers.IsOfDotNet(type);
        var isListed = isOfLibrary && _withoutState.Any(prefix => $"{type}".StartsWith(prefix, StringComparison.Ordinal));
        if (!type.IsArray && !(isListed && type.IsGenericType && type.IsAssignableTo(typeof(IEnumerable))))
            return null;

        // An ImmutableArray refuses to be enumerated while it is zero.
        if ((type.GetProperty("Comparer") ?? type.GetProperty("KeyComparer")) is not { } comparer)
            return value => SimpleTypes.IsZero(value, type) ? Array.Empty<object>() : (IEnumerable)value;
        var isOrder = comparer.PropertyType.GetGenericTypeDefinition() == typeof(IComparer<>);
        var owner = (isOrder ? typeof(Comparer<>) : typeof(EqualityComparer<>)).MakeGenericType(type.GenericTypeArguments[0]);
        object?[] usual = [owner.GetProperty("Default")!.GetValue(null), isOrder ? null : StringComparer.Ordinal];
        return value => usual.Contains(comparer.GetValue(value), ReferenceEqualityComparer.Instance) ? (IEnumerable)value : null;
    }

    /// <summary>Whether the objects of a type compute their items while they are enumerated.</summary>
    public static bool IsQuery(Type type) =>
        IsHidden(type) && (type.IsAssignableTo(typeof(IEnumerator)) || !Implements(type, typeof(ICollection<>)));

    /// <summary>Whether a dictionary is created from its entries. Akka's reader then fails for its number.</summary>
    public static bool IsCreatedLast(JsonContract contract) => contract is JsonDictionaryContract
        && Makers.IsOfDotNet(contract.UnderlyingType)
        && contract.UnderlyingType.GetConstructor([]) is null;

    /// <summary>Returns what creates a collection from a list of its items; null: Akka's reader does that well.</summary>
    public static Func<IEnumerable, object>? CreatorOf(JsonContract contract)
    {
        var type = FrozenOf(contract.UnderlyingType) ?? ObjectRules.TypeOf(contract);
        if (contract is not JsonArrayContract)
            return null;
        if (type.FullName == "Microsoft.Extensions.Primitives.StringValues")
            return items => type.GetConstructor([typeof(string[])])!.Invoke([items.Cast<string>().ToArray()]);
        return TypeTable.Call<Func<IEnumerable, object>>(typeof(CollectionTable), nameof(CreatorOfItems), type);
    }

    /// <summary>Returns the substitute of a dictionary that is frozen, or whose keys are no texts; otherwise null.</summary>
    public static Substitute? SubstituteOf(JsonContract contract)
    {
        if (contract is not JsonDictionaryContract || !Makers.IsOfDotNet(contract.UnderlyingType))
            return null;
        var type = NameOf(contract);
        if (type.GenericTypeArguments is not [var key, _] || (FrozenOf(type) is null && (type.IsAbstract || IsText(key))))
            return null;
        return TypeTable.Call<Substitute>(typeof(CollectionTable), nameof(SubstituteOfEntries), type);
    }

    private static bool IsHidden(Type type) =>
        !type.IsArray && (type.Name.StartsWith('<') || (!type.IsPublic && Makers.IsOfDotNet(type)));

    private static bool Implements(Type type, Type definition) =>
        Array.Exists(type.GetInterfaces(), own => own.IsGenericType && own.GetGenericTypeDefinition() == definition);

    /// <summary>Whether Newtonsoft can make a key of its text.</summary>
    private static bool IsText(Type key) => key.IsAssignableFrom(typeof(string))
        || _keys.ResolveContract(key) is JsonPrimitiveContract or JsonStringContract
        || key.GetMethod("op_Implicit", [typeof(string)]) is not null
        || key.GetMethod("op_Explicit", [typeof(string)]) is not null;

    // Akka's reader reverses stacks, and leaves segments empty.
    private static Func<IEnumerable, object>? CreatorOfItems<T>(Type type)
    {
        if (type == typeof(ArraySegment<T>))
            return items => new ArraySegment<T>([.. items.Cast<T>()]);
        if (type == typeof(Stack<T>))
            return items => new Stack<T>(items.Cast<T>().Reverse());
        if (type == typeof(ConcurrentStack<T>))
            return items => new ConcurrentStack<T>(items.Cast<T>().Reverse());
        if (type == typeof(ImmutableStack<T>))
            return items => ImmutableStack.CreateRange(items.Cast<T>().Reverse());
        return type == typeof(FrozenSet<T>) ? items => items.Cast<T>().ToFrozenSet() : null;
    }

    // An empty dictionary has no parts, so that Akka can still read it.
    private static Substitute SubstituteOfEntries<TKey, T>(Type type)
        where TKey : notnull
    {
        return new([typeof(TKey[]), typeof(T[])], Take, parts => Create((TKey[]?)parts[0] ?? [], (T[]?)parts[1] ?? []));

        static object?[] Take(object dictionary)
        {
            KeyValuePair<TKey, T>[] pairs = [.. (IEnumerable<KeyValuePair<TKey, T>>)dictionary];
            if (pairs is [])
                return [null, null];
            return [Array.ConvertAll(pairs, pair => pair.Key), Array.ConvertAll(pairs, pair => pair.Value)];
        }

        object Create(TKey[] keys, T[] values)
        {
            KeyValuePair<TKey, T>[] pairs = [.. keys.Zip(values, KeyValuePair.Create)];
            if (type == typeof(FrozenDictionary<TKey, T>))
                return pairs.ToFrozenDictionary();
            if (type == typeof(ImmutableDictionary<TKey, T>))
                return pairs.ToImmutableDictionary();
            if (type == typeof(ImmutableSortedDictionary<TKey, T>))
                return pairs.ToImmutableSortedDictionary();
            if (type == typeof(ReadOnlyDictionary<TKey, T>))
                return pairs.ToDictionary().AsReadOnly();
            if (type.Name == MapOfFSharp)
                return Activator.CreateInstance(type, pairs.Select(pair => Tuple.Create(pair.Key, pair.Value)))!;
            var dictionary = (IDictionary<TKey, T>)Activator.CreateInstance(type)!;
            Array.ForEach(pairs, dictionary.Add);
            return dictionary;
        }
    }
}
