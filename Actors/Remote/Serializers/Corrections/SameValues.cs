using System.Collections;
using System.Runtime.CompilerServices;
using Akka.Util;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Compares objects by the members of their JSON contracts, except those that are computed. Thread-safe.</summary>
/// <param name="contracts">The application's contracts.</param>
/// <param name="converts">Whether the application has a converter for a type in its settings.</param>
internal sealed class SameValues(IContractResolver contracts, Func<Type, bool> converts)
{
    private static readonly string[] _hashed =
        ["System.Collections.Immutable", "System.Collections.Frozen", "System.Collections.Concurrent"];

    public bool Are(object? first, object? second) => Are(first, second, outer: null);

    /// <summary>Whether both are collections with the same items, even if their types differ.</summary>
    public bool HaveSameItems(object? first, object? second) =>
        first is IEnumerable and not string && second is IEnumerable && HaveSameItems(new Pair(first, second, Outer: null));

    private static bool AreSimple(object first, object second) => first switch
    {
        DateTimeOffset time => time.EqualsExact((DateTimeOffset)second),
        double or float or decimal or DateTime => RuntimeHelpers.Equals(first, second),
        byte[] bytes => bytes.AsSpan().SequenceEqual((byte[])second),
        Uri uri => uri.OriginalString == ((Uri)second).OriginalString,
        _ => first.Equals(second),
    };

    // The order of their items depends on hash codes.
    private static bool IsUnordered(Type type) =>
        _hashed.Contains(type.Namespace) && KeyComparers.PropertyOf(type) is { } comparer && !KeyComparers.IsOrder(comparer);

    private bool Are(object? first, object? second, Pair? outer)
    {
        if (ReferenceEquals(first, second))
            return true;
        if (first is null || first.GetType() != second?.GetType())
            return false;
        if (first is string || first.GetType().IsPrimitive)
            return AreSimple(first, second);
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (outer?.Contains(first, second) == true)
            return true;
        var contract = contracts.ResolveContract(first.GetType());
        if (contract is JsonPrimitiveContract || !ShowsContent(contract))
            return AreSimple(first, second);
        var pair = new Pair(first, second, outer);
        return contract switch
        {
            JsonObjectContract members => HaveSameMembers(ObjectShape.Of(members), pair),
            JsonArrayContract or JsonDictionaryContract => HaveSameItems(pair),
            _ => AreSimple(first, second),
        };
    }

    private bool ShowsContent(JsonContract contract)
    {
        var type = contract.UnderlyingType;
        if (type.IsAssignableTo(typeof(ISurrogated)) || Substitutes.Of(type) is not null)
            return false;
        return contract is JsonArrayContract or JsonDictionaryContract || (contract.Converter is null && !converts(type));
    }

    private bool HaveSameMembers(ObjectShape shape, Pair pair)
    {
        if (shape.IsTool)
            return true;
        foreach (var member in shape.Members.Where(member => !member.IsComputedAnew))
        {
            member.TryGet(pair.First, out var first);
            member.TryGet(pair.Second, out var second);
            if (!Are(first, second, pair))
                return false;
        }
        return true;
    }

    private bool HaveSameItems(Pair pair)
    {
        // Some structs can't be enumerated if they are zero.
        var type = pair.First.GetType();
        if (Zero.Is(pair.First, type) || Zero.Is(pair.Second, pair.Second.GetType()))
            return pair.First.Equals(pair.Second);
        object?[] first = [.. ((IEnumerable)pair.First).Cast<object?>()];
        object?[] second = [.. ((IEnumerable)pair.Second).Cast<object?>()];
        if (first.Length != second.Length)
            return false;
        if (first.Zip(second).All(items => AreItems(items.First, items.Second, pair)))
            return true;
        return IsUnordered(type) && first.ToHashSet().SetEquals(second);
    }

    // A copy of a dictionary has equal pairs, which saves reading their contract.
    private bool AreItems(object? first, object? second, Pair outer) =>
        RuntimeHelpers.Equals(first, second) || Are(first, second, outer);

    /// <summary>Two objects that are being compared. Their members may refer to them.</summary>
    private sealed record Pair(object First, object Second, Pair? Outer)
    {
        public bool Contains(object first, object second) =>
            (ReferenceEquals(First, first) && ReferenceEquals(Second, second)) || Outer?.Contains(first, second) == true;
    }
}
