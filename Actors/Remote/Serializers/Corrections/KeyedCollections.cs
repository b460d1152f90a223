using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The substitutes for sets and dictionaries whose keys Akka's reader can't read, or would merge or sort anew. Thread-safe.
/// </summary>
internal abstract class KeyedCollections
{
    private static readonly ConcurrentDictionary<Type, KeyedCollections?> _types = new();

    public abstract Substitute Substitute { get; }

    /// <summary>Returns null for other contracts.</summary>
    public static KeyedCollections? Of(JsonContract contract) => _types.GetOrAdd(contract.UnderlyingType, Create, contract);

    /// <summary>Whether Akka's reader would lose keys, or their order.</summary>
    public static bool AreLostIn(object collection, JsonContract contract, JsonRules rules)
    {
        if (contract is JsonDictionaryContract { DictionaryKeyType: { } key } && !IsText(rules.ContractOf(key)))
            return ((IEnumerable)collection).Cast<object>().Any();
        return KeyComparers.PropertyOf(contract.UnderlyingType)?.GetValue(collection) is { } comparer
            && Of(contract)?.NeedsComparer(collection, comparer) == true;
    }

    protected abstract bool NeedsComparer(object collection, object comparer);

    /// <summary>Whether Newtonsoft restores a key from its text. <see cref="DictionaryKeys"/> handles <c>object</c>.</summary>
    private static bool IsText(JsonContract key)
    {
        var type = key.UnderlyingType;
        if (key is JsonPrimitiveContract or JsonStringContract || type == typeof(object))
            return true;
        return ((string[])["op_Implicit", "op_Explicit"]).Any(name => type.GetMethod(name, [typeof(string)]) is not null);
    }

    private static KeyedCollections? Create(Type type, JsonContract contract)
    {
        var generic = contract switch
        {
            JsonArrayContract { CollectionItemType: { } item } when KeyComparers.PropertyOf(type) is not null =>
                typeof(Sets<>).MakeGenericType(item),
            JsonDictionaryContract { DictionaryKeyType: { } key, DictionaryValueType: { } value } =>
                typeof(Dictionaries<,>).MakeGenericType(key, value),
            _ => null,
        };
        return generic is null ? null : (KeyedCollections?)Activator.CreateInstance(generic, type);
    }

    private abstract class Keyed<TKey>(Type type) : KeyedCollections
    {
        protected Type Type => type;

        protected abstract TKey[] KeysOf(object collection);

        protected override bool NeedsComparer(object collection, object comparer)
        {
            if (KeyComparers.IsOrder(KeyComparers.PropertyOf(type)!))
                return comparer != Comparer<TKey>.Default && !KeyComparers.Ascend(KeysOf(collection), Comparer<TKey>.Default);
            return !KeyComparers.IsHarmless((IEqualityComparer<TKey>)comparer)
                && !KeyComparers.IsHarmless(KeyComparers.EqualityFor(KeysOf(collection)));
        }

        /// <summary>Creates a collection that can be changed.</summary>
        protected object Filled<TItem>(TKey[] keys, TItem[] items)
        {
            object[] arguments = KeyComparers.PropertyOf(type) switch
            {
                null => [],
                var comparer when KeyComparers.IsOrder(comparer) => [KeyComparers.OrderFor(keys)],
                _ => [KeyComparers.EqualityFor(keys)],
            };
            var collection = Activator.CreateInstance(type, arguments)!;
            if (!Items.TryFill(collection, items))
                throw new JsonSerializationException($"The keys of a {type} only differ in state that isn't sent.");
            return collection;
        }
    }

    private sealed class Sets<T>(Type type) : Keyed<T>(type)
    {
        public override Substitute Substitute => new(typeof(T[]), KeysOf, content => Create((T[])content));

        protected override T[] KeysOf(object collection) => [.. (IEnumerable<T>)collection];

        private object Create(T[] keys)
        {
            if (Type == typeof(ImmutableSortedSet<T>))
                return keys.ToImmutableSortedSet(KeyComparers.OrderFor(keys));
            if (Type == typeof(ImmutableHashSet<T>))
                return keys.ToImmutableHashSet(KeyComparers.EqualityFor(keys));
            return Filled(keys, keys);
        }
    }

    private sealed class Dictionaries<TKey, T>(Type type) : Keyed<TKey>(type)
        where TKey : notnull
    {
        public override Substitute Substitute => new(typeof((TKey[], T[])), collection => Take(collection), Create);

        protected override TKey[] KeysOf(object collection) => Take(collection).Keys;

        private static (TKey[] Keys, T[] Values) Take(object collection)
        {
            KeyValuePair<TKey, T>[] pairs = [.. (IEnumerable<KeyValuePair<TKey, T>>)collection];
            return ([.. pairs.Select(pair => pair.Key)], [.. pairs.Select(pair => pair.Value)]);
        }

        private object Create(object content)
        {
            var (keys, values) = ((TKey[], T[]))content;
            KeyValuePair<TKey, T>[] pairs = [.. keys.Zip(values, KeyValuePair.Create)];
            if (Type == typeof(ImmutableSortedDictionary<TKey, T>))
                return pairs.ToImmutableSortedDictionary(KeyComparers.OrderFor(keys));
            if (Type == typeof(ImmutableDictionary<TKey, T>))
                return pairs.ToImmutableDictionary(KeyComparers.EqualityFor(keys));
            if (Type == typeof(ReadOnlyDictionary<TKey, T>))
                return pairs.ToDictionary(KeyComparers.EqualityFor(keys)).AsReadOnly();
            return Filled(keys, pairs);
        }
    }
}
