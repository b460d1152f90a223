using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Newtonsoft.Json.Linq;

namespace ActorUdp.Specs.FastMessages;

/// <summary>
/// Compares a received object with the one that was sent, by all fields. Collections are compared by type and items.
/// </summary>
internal sealed class Comparison
{
    private const int MaximumDifferences = 4;
    private const int MaximumText = 100;
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    // The order of their items depends on hash codes, which differ in each process.
    private static readonly HashSet<Type> _unordered =
    [
        typeof(ImmutableDictionary<,>), typeof(ImmutableHashSet<>),
        typeof(FrozenDictionary<,>), typeof(FrozenSet<>), typeof(ConcurrentDictionary<,>),
        typeof(Hashtable),
    ];

    private readonly List<string> _differences = [];

    // Where an object occurs first.
    private readonly Dictionary<object, string> _sent = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<object, string> _received = new(ReferenceEqualityComparer.Instance);

    private Comparison()
    {
    }

    /// <returns>The members that differ, with both values; empty if the objects are equal.</returns>
    public static string Differences(object? sent, object? received)
    {
        var comparison = new Comparison();
        comparison.Compare("", sent, received);
        return string.Join("; ", comparison._differences);
    }

    private void Compare(string path, object? sent, object? received)
    {
        if (_differences.Count == MaximumDifferences || ReferenceEquals(sent, received))
            return;
        if (sent is null || received is null || !IsSameType(sent, received))
            Add(path, Describe(sent), Describe(received));
        else if (ValueOf(sent) is not { } value)
            CompareContent(path, sent, received);
        else if (!value.Equals(ValueOf(received)))
            Add(path, Describe(sent), Describe(received));
    }

    private void CompareContent(string path, object sent, object received)
    {
        if (HasIdentity(sent) && IsKnown(path, sent, received))
            return;
        foreach (var level in LevelsOf(sent.GetType()))
        {
            if (sent is IEnumerable && (level.IsArray || IsOfFramework(level) || IsHidden(level)))
            {
                CompareItems(path, sent, received);
                return;
            }
            if (sent is Exception error && IsOfFramework(level))
            {
                Compare($"{path}.Message", error.Message, ((Exception)received).Message);
                Compare($"{path}.InnerException", error.InnerException, ((Exception)received).InnerException);
                return;
            }
            foreach (var field in level.GetFields(Declared))
            {
                var name = field.Name.Replace(">k__BackingField", "", StringComparison.Ordinal).TrimStart('<');
                Compare(path.Length == 0 ? name : $"{path}.{name}", field.GetValue(sent), field.GetValue(received));
            }
        }
    }

    private void CompareItems(string path, object sent, object received)
    {
        Compare($"{path}.Comparer", ComparerOf(sent), ComparerOf(received));
        object?[]? before = ItemsOf(sent), after = ItemsOf(received);
        if (before?.Length != after?.Length || SizeOf(sent) != SizeOf(received))
            Add(path, Describe(sent), Describe(received));
        else
            Array.ForEach([.. Enumerable.Range(0, before?.Length ?? 0)], i => Compare($"{path}[{i}]", before![i], after![i]));
    }

    /// <summary>
    /// Whether recipients can notice that two references lead to one object. Nobody changes an object without content.
    /// </summary>
    private static bool HasIdentity(object value) => value.GetType() is { IsValueType: false } type
        && !(value is ICollection { Count: 0 })
        && !(value is IEnumerable
            && (IsHidden(type) || type.Namespace is "System.Collections.Immutable" or "Microsoft.FSharp.Collections"))
        && LevelsOf(type).Any(level => level.GetFields(Declared).Length > 0);

    /// <summary>Whether the objects have already been compared. Then both must have occurred at the same place.</summary>
    private bool IsKnown(string path, object sent, object received)
    {
        var isKnown = _sent.TryGetValue(sent, out var before) & _received.TryGetValue(received, out var after);
        if (before == after)
        {
            _sent[sent] = _received[received] = before ?? path;
            return isKnown;
        }

        // Akka's format never keeps references to lists.
        if (sent is not IList)
            Add(path, PlaceOf(before), PlaceOf(after));
        return sent is not IList;

        static string PlaceOf(string? place) => place is null ? "an object of its own" : $"the object at '{place}'";
    }

    /// <summary>What identifies an object of .NET or Akka that is a single value; null for others.</summary>
    private static object? ValueOf(object value) => value switch
    {
        // The instant, because the processes may be in different time zones.
        DateTime time => (time.Kind, (time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time).Ticks),
        DateTimeOffset time => (time.Ticks, time.Offset),

        // Akka's JSON writes a zero as 0.0, or not at all.
        decimal number => number == 0 ? "0" : string.Join(',', decimal.GetBits(number)),
        double number => BitConverter.DoubleToInt64Bits(number),
        float number => BitConverter.SingleToInt32Bits(number),

        // No format can carry half a character.
        string or char => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(value.ToString()!)),
        Uri uri => uri.OriginalString,
        IActorRef actor => actor.Path.ToSerializationFormat(),
        Regex regex => (regex.ToString(), regex.Options),
        Delegate method => method.Method,
        JToken or JsonElement => value.ToString(),
        Memory<byte> bytes => Convert.ToHexString(bytes.Span),
        ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
        Type or CultureInfo or Enum => value,
        IEnumerable or Exception or DictionaryEntry => null,
        _ when value.GetType() is not { IsGenericType: false } type || !IsOfFramework(type) => null,
        ValueType => value,

        // Some fields of these classes are computed when needed.
        _ => value.ToString() == value.GetType().ToString() ? null : value.ToString(),
    };

    /// <summary>
    /// Returns null for structs without a collection, such as the default value of <see cref="ImmutableArray{T}"/>.
    /// </summary>
    private static object?[]? ItemsOf(object collection)
    {
        try
        {
            object?[] items = [.. ((IEnumerable)collection).Cast<object?>()];
            return LevelsOf(collection.GetType()).Any(level =>
                _unordered.Contains(level.IsGenericType ? level.GetGenericTypeDefinition() : level))
                ? [.. items.OrderBy(item => item?.ToString(), StringComparer.Ordinal)]
                : items;
        }
        catch (InvalidOperationException) when (collection is ValueType)
        {
            return null;
        }
    }

    /// <summary>Returns the size of each dimension if there are several.</summary>
    private static string? SizeOf(object collection) =>
        collection is Array { Rank: > 1 } array
            ? string.Join(" × ", Enumerable.Range(0, array.Rank).Select(array.GetLength))
            : null;

    /// <summary>Describes the comparer of a set or dictionary, if recipients can notice it.</summary>
    private static object? ComparerOf(object collection) =>
        (collection.GetType().GetProperty("Comparer") ?? collection.GetType().GetProperty("KeyComparer"))
            ?.GetValue(collection) switch
        {
            IEqualityComparer<string> comparer => comparer.Equals("a", "A") ? "a = A" : "a ≠ A",

            // Messages from other nodes need hash codes that nobody can predict.
            IEqualityComparer => null,
            IComparer<int> order => order.Compare(1, 2) < 0 ? "1 < 2" : "1 > 2",
            var other => other,
        };

    private static IEnumerable<Type> LevelsOf(Type type)
    {
        for (var level = type; level is not null && level != typeof(object) && level != typeof(ValueType); level = level.BaseType)
            yield return level;
    }

    /// <summary>Nobody can depend on types that the compiler or .NET has chosen, such as that of a query.</summary>
    private static bool IsSameType(object sent, object received) => sent is IEnumerable && IsHidden(sent.GetType())
        ? received is IEnumerable
            && LevelsOf(sent.GetType()).FirstOrDefault(level => !IsHidden(level), typeof(object)).IsInstanceOfType(received)
        : sent.GetType() == received.GetType();

    private static bool IsHidden(Type type) =>
        !type.IsVisible && (IsOfFramework(type) || type.IsDefined(typeof(CompilerGeneratedAttribute)));

    private static bool IsOfFramework(Type type) =>
        type.Namespace?.Split('.')[0] is nameof(System) or nameof(Microsoft) or nameof(Akka);

    private static string Describe(object? value)
    {
        var text = value switch
        {
            null => "null",
            string => $"\"{value}\"",
            DateTime time => $"{time:O} ({time.Kind})",
            DateOnly or TimeOnly or DateTimeOffset => $"{value:O} ({value.GetType().Name})",
            IEnumerable =>
                $"{NameOf(value.GetType())} [{string.Join(", ", ItemsOf(value)?.Take(5).Select(Describe) ?? ["default"])}]",
            IFormattable number => $"{number.ToString(null, CultureInfo.InvariantCulture)} ({NameOf(value.GetType())})",
            _ => value.GetType().IsPrimitive || value is ITuple ? value.ToString()! : NameOf(value.GetType()),
        };
        return text.Length <= MaximumText ? text : $"{text[..MaximumText]}…";
    }

    public static string NameOf(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(NameOf))}>"
        : type.Name;

    private void Add(string path, string sent, string received) =>
        _differences.Add($"{(path.Length == 0 ? "the message" : path)}: sent {sent}, received {received}");
}
