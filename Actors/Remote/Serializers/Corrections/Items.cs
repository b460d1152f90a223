using System.Collections;
using System.Collections.Concurrent;

namespace ActorUdp.Remote.Serializers;

/// <summary>Changes the items of collections whose type is only known at run time.</summary>
internal abstract class Items
{
    private static readonly ConcurrentDictionary<Type, Items?> _types = new();

    /// <summary>Whether a declared type lets callers add items.</summary>
    public static bool AreChangeableIn(Type type) => type is { IsArray: false, IsValueType: false }
        && Of(type) is not null
        && !(TrivialCode.IsOfDotNet(type) && type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen");

    /// <summary>Gives a collection the items of another one. Returns false if it doesn't take them all.</summary>
    public static bool TryFill(object target, IEnumerable items) => Of(target.GetType())?.Fill(target, items) == true;

    /// <summary>Returns an empty collection of .NET with the type and comparer of another one; null: unknown how.</summary>
    public static object? Like(object? collection)
    {
        var type = collection?.GetType();
        if (type is null || !AreChangeableIn(type) || !TrivialCode.IsOfDotNet(type))
            return null;
        if (type.GetProperty(nameof(HashSet<>.Comparer)) is { } comparer)
            return type.GetConstructor([comparer.PropertyType])?.Invoke([comparer.GetValue(collection)]);
        return type.GetConstructor([])?.Invoke([]);
    }

    /// <summary>Returns a collection of a type with some items; null: unknown how.</summary>
    public static object? New(Type type, IEnumerable items)
    {
        if (Substitutes.CreatorOf(type) is { } create)
            return create(items);
        if (AreChangeableIn(type))
            return type.GetConstructor([])?.Invoke([]) is { } collection && TryFill(collection, items) ? collection : null;
        return type.GetConstructor([items.GetType()])?.Invoke([items]) ?? Immutable(type, items);
    }

    protected abstract bool Fill(object target, IEnumerable items);

    // ImmutableList creates an ImmutableList<T>, and so on.
    private static object? Immutable(Type type, IEnumerable items)
    {
        if (type is not { Namespace: "System.Collections.Immutable", GenericTypeArguments: [var item] })
            return null;
        var factory = type.Assembly.GetType($"{type.Namespace}.{type.Name.Split('`')[0]}");
        var parameter = typeof(IEnumerable<>).MakeGenericType(Type.MakeGenericMethodParameter(0));
        return factory?.GetMethod("CreateRange", 1, [parameter])?.MakeGenericMethod(item).Invoke(null, [items]);
    }

    private static Items? Of(Type type) => _types.GetOrAdd(type, static own =>
    {
        var collection = own.GetInterfaces().Prepend(own)
            .FirstOrDefault(other => other.IsGenericType && other.GetGenericTypeDefinition() == typeof(ICollection<>));
        return collection is null
            ? null
            : (Items?)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(collection.GetGenericArguments()));
    });

    private sealed class Typed<T> : Items
    {
        protected override bool Fill(object target, IEnumerable items)
        {
            if (target is T[] array && items is T[] sent && array.Length == sent.Length)
            {
                sent.CopyTo(array, 0);
                return true;
            }
            var collection = (ICollection<T>)target;
            if (collection.IsReadOnly)
                return false;

            // The items may be a view of the target.
            T[] copy = [.. items.Cast<T>()];
            if (collection.Count > 0)
                collection.Clear();
            foreach (var item in copy)
                collection.Add(item);
            return collection.Count == copy.Length;
        }
    }
}
