using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The comparer of a set or dictionary is no member of its contract, and isn't sent. But its keys and their order are. So the
/// receiver chooses a comparer that keeps them. Thread-safe.
/// </summary>
internal static class KeyComparers
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo?> _properties = new();

    /// <summary>The comparer of one of .NET's collections; null: it has none. A subclass chooses its own.</summary>
    public static PropertyInfo? PropertyOf(Type collection) => _properties.GetOrAdd(collection, static type =>
    {
        if (!TrivialCode.IsOfDotNet(type) || !type.IsGenericType)
            return null;
        return type.GetProperty("Comparer") ?? type.GetProperty("KeyComparer");
    });

    public static bool IsOrder(PropertyInfo comparer) => comparer.PropertyType.GetGenericTypeDefinition() == typeof(IComparer<>);

    /// <summary>Whether the default comparer certainly tells all keys apart that this one does.</summary>
    public static bool IsHarmless<T>(IEqualityComparer<T> comparer) =>
        ReferenceEquals(comparer, EqualityComparer<T>.Default) || comparer is StringComparer;

    /// <summary>Returns a comparer for which the keys are different.</summary>
    public static IEqualityComparer<T> EqualityFor<T>(T[] keys) =>
        keys.Distinct().Count() == keys.Length ? EqualityComparer<T>.Default : Identity<T>();

    /// <summary>Returns a comparer for which the keys ascend.</summary>
    public static IComparer<T> OrderFor<T>(T[] keys)
    {
        IComparer<T>[] usual = typeof(T) == typeof(string)
            ? [Comparer<T>.Default, (IComparer<T>)StringComparer.Ordinal, (IComparer<T>)StringComparer.OrdinalIgnoreCase]
            : [Comparer<T>.Default];
        var reversed = usual.Select(order => Comparer<T>.Create((first, second) => order.Compare(second, first)));
        return usual.Concat(reversed).FirstOrDefault(order => Ascend(keys, order)) ?? new SentOrder<T>(keys);
    }

    public static bool Ascend<T>(T[] keys, IComparer<T> order)
    {
        try
        {
            return keys.Zip(keys.Skip(1)).All(pair => order.Compare(pair.First, pair.Second) < 0);
        }
        catch (ArgumentException)
        {
            // The keys have no order of their own.
            return false;
        }
    }

    private static EqualityComparer<T> Identity<T>() => EqualityComparer<T>.Create(
        (first, second) => RuntimeHelpers.Equals(first, second),
        key => key is ValueType ? key.GetHashCode() : RuntimeHelpers.GetHashCode(key));

    /// <summary>The keys that were sent have their order. Others follow in the order in which they are first compared.</summary>
    private sealed class SentOrder<T> : IComparer<T>
    {
        private readonly Dictionary<ValueTuple<T?>, int> _ranks;

        public SentOrder(T[] keys)
        {
            var equality = EqualityFor(keys);
            _ranks = new(EqualityComparer<ValueTuple<T?>>.Create(
                (first, second) => equality.Equals(first.Item1, second.Item1),
                key => key.Item1 is null ? 0 : equality.GetHashCode(key.Item1)));
            foreach (var key in keys)
                RankOf(key);
        }

        public int Compare(T? x, T? y)
        {
            // Several threads may read a collection.
            lock (_ranks)
                return RankOf(x).CompareTo(RankOf(y));
        }

        private int RankOf(T? key)
        {
            _ranks.TryAdd(new(key), _ranks.Count);
            return _ranks[new(key)];
        }
    }
}
