using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using Newtonsoft.Json;

namespace ActorUdp.Specs.FastMessages.Drawn;

/// <summary>
/// Draws a value. Two drawings with the same seed give the value that is sent, and the one that must arrive. No serializer
/// of ours takes part in that.
/// </summary>
/// <param name="seed">Determines the value.</param>
/// <param name="stage">Which of them to draw.</param>
/// <param name="mask">The converter in the settings of a node; null: none.</param>
public sealed class Drawing(int seed, Stage stage, Mask? mask = null)
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly DateTime _time = new(2027, 1, 5, 9, 8, 7, 654, 321);

    private static readonly Dictionary<Type, Func<Drawing, object?>> _simple = new()
    {
        [typeof(bool)] = draw => draw.OneOf(false, true),
        [typeof(byte)] = draw => draw.OneOf<byte>(0, 7, 255),
        [typeof(int)] = draw => draw.OneOf(0, 0, 3, 7, int.MinValue),
        [typeof(long)] = draw => draw.OneOf(0, 1234, long.MaxValue),
        [typeof(ulong)] = draw => draw.OneOf(0UL, 5UL, ulong.MaxValue),
        [typeof(char)] = draw => draw.OneOf('\0', 'a', 'ß'),
        [typeof(float)] = draw => draw.OneOf(0f, 0.1f, float.MaxValue, float.NegativeInfinity),
        [typeof(double)] = draw => draw.OneOf(0, 0.1, 2, double.Epsilon, double.NaN),
        [typeof(decimal)] = draw => draw.OneOf(0m, 1.10m, decimal.MinValue),
        [typeof(string)] = draw => draw.OneOf(null, "", "initial", $"{Mask.Number} 1111", "Ännchen 😀", "2027-01-05T09:08:07Z"),
        [typeof(Guid)] = draw => draw.OneOf(Guid.Empty, Guid.AllBitsSet),
        [typeof(DateTime)] = draw => draw.OneOf(default, _time, DateTime.SpecifyKind(_time, DateTimeKind.Utc)),
        [typeof(DateTimeOffset)] = draw => draw.OneOf(default, new DateTimeOffset(_time, TimeSpan.FromHours(-5))),
        [typeof(DateOnly)] = draw => draw.OneOf(default, DateOnly.FromDateTime(_time)),
        [typeof(TimeOnly)] = draw => draw.OneOf(default, TimeOnly.FromDateTime(_time)),
        [typeof(TimeSpan)] = draw => draw.OneOf(default, TimeSpan.FromTicks(-12345)),
        [typeof(BigInteger)] = draw => draw.OneOf(0, 5, -BigInteger.Pow(10, 40)),
        [typeof(Uri)] = draw => draw.OneOf(null, new Uri("https://example.com/a%20b"), new Uri("a/b", UriKind.Relative)),
        [typeof(Version)] = draw => draw.OneOf(null, new Version(1, 2), new Version(1, 2, 3, 4)),
        [typeof(byte[])] = draw => draw.OneOf<byte[]?>(null, [], [1, 200]),
        [typeof(List<byte>)] = draw => draw.OneOf<List<byte>?>(null, [], [1, 200]),
        [typeof(HashSet<string>)] = draw => draw.OneOf<HashSet<string>?>(null, [], ["b", "a"]),
        [typeof(Level)] = draw => draw.OneOf(Level.Low, Level.Secret, (Level)9),
        [typeof(Grade)] = draw => draw.Masked(draw.OneOf(Grade.Low, Grade.Secret)),
    };

    private static readonly Dictionary<Type, string> _collections = new()
    {
        [typeof(List<>)] = nameof(List),
        [typeof(IReadOnlyList<>)] = nameof(AnyList),
        [typeof(IEnumerable<>)] = nameof(AnyItems),
        [typeof(Queue<>)] = nameof(Queue),
        [typeof(ImmutableArray<>)] = nameof(Immutable),
        [typeof(Dictionary<,>)] = nameof(Dictionary),
        [typeof(ValueTuple<,>)] = nameof(Tuple),
    };

    private readonly Random _random = new(seed);

    /// <summary>The types of .NET and the enums that can be drawn.</summary>
    public static IEnumerable<Type> SimpleTypes => _simple.Keys;

    public Stage Stage => stage;

    /// <summary>Whether the JSON contract has been applied.</summary>
    public bool HasArrived => stage == Stage.Arrived;

    /// <summary>For state outside the contract. The receiver has the initial value.</summary>
    public string Secret => HasArrived ? "initial" : "secret";

    /// <summary>For a member that has a mask of its own.</summary>
    public string MaskedText => Masked($"{Mask.Number} 2222");

    public T OneOf<T>(params T[] values) => values[_random.Next(values.Length)];

    public T Next<T>() => (T)Next(typeof(T), isDeclared: true)!;

    /// <param name="type">The type.</param>
    /// <param name="isDeclared">Whether the member has that type, and not <see cref="object"/>.</param>
    public object? Next(Type type, bool isDeclared)
    {
        var value = Unmasked(type, isDeclared);
        var own = mask?.Target == type ? mask : null;
        if (own is not null && (own.CanWrite || isDeclared))
            value = Masked(value);
        return HasArrived && !isDeclared ? AsObject(value) : value;
    }

    /// <summary>A simple value in a member of type <see cref="object"/> has the type that Akka's JSON gives it.</summary>
    private static object? AsObject(object? value) => value switch
    {
        Enum or byte => Convert.ToInt64(value, CultureInfo.InvariantCulture),
        ulong or BigInteger => JsonConvert.DeserializeObject($"{value}"),
        DateTimeOffset time => time.LocalDateTime,
        TimeOnly { Second: not 0 } or TimeOnly { Ticks: 0 } or DateOnly { DayNumber: 0 } => $"{value:O}",
        string or char or double or Guid or TimeSpan or TimeOnly or DateOnly or Uri or Version =>
            JsonConvert.DeserializeObject(JsonConvert.SerializeObject(value)),
        _ => value,
    };

    private T Masked<T>(T value) => HasArrived ? (T)Mask.Apply(value)! : value;

    private object? Unmasked(Type type, bool isDeclared)
    {
        if (_simple.TryGetValue(type, out var draw))
            return draw(this);
        if (type.IsArray)
            return Call(nameof(Items), [type.GetElementType()!]);
        if (Nullable.GetUnderlyingType(type) is { } underlying)
            return OneOf(false, true) ? Next(underlying, isDeclared) : null;
        if (type.IsGenericType && _collections.TryGetValue(type.GetGenericTypeDefinition(), out var method))
            return Call(method, type.GetGenericArguments());
        return type.GetMethod("Draw")!.Invoke(null, [this]);
    }

    private object? Call(string method, Type[] arguments) =>
        typeof(Drawing).GetMethod(method, Own)!.MakeGenericMethod(arguments).Invoke(this, null);

    private T[] Items<T>() => [.. Enumerable.Range(0, _random.Next(3)).Select(_ => Next<T>())];

    private List<T>? List<T>() => _random.Next(8) switch
    {
        0 => null,
        1 => new OwnList<T>(Items<T>()),
        _ => [.. Items<T>()],
    };

    private IReadOnlyList<T>? AnyList<T>() => OneOf<IReadOnlyList<T>?>(List<T>(), Items<T>(), Items<T>().ToImmutableList());

    private IEnumerable<T>? AnyItems<T>() => OneOf<IEnumerable<T>?>(AnyList<T>(), Items<T>(), new LinkedList<T>(Items<T>()));

    private Queue<T> Queue<T>() => new(Items<T>());

    private ImmutableArray<T> Immutable<T>() => [.. Items<T>()];

    private Dictionary<TKey, T> Dictionary<TKey, T>()
        where TKey : notnull
    {
        // Converters don't apply to keys.
        object[] keys = typeof(TKey) == typeof(string) ? [$"{Mask.Number} 3333", "Key"] : [Level.Secret, Level.Low];
        return Items<T>().Index().ToDictionary(item => (TKey)keys[item.Index], item => item.Item);
    }

    private (T1, T2) Tuple<T1, T2>() => (Next<T1>(), Next<T2>());
}

public enum Stage
{
    Sent,

    /// <summary>The members of the JSON contract, after its converters.</summary>
    Arrived,

    /// <summary>All fields, which is Hyperion's contract.</summary>
    ArrivedByHyperion,
}

/// <summary>Draws the types of messages, by putting generic types inside each other.</summary>
internal static class TypeDrawing
{
    private const int MaximumDepth = 3;

    private static readonly Type[] _own =
    [
        typeof(Card), typeof(IPet), typeof(Pin), typeof(Buffers), typeof(Bound), typeof(Masked), typeof(Ordered),
        typeof(OfLibraries),
    ];

    // The binary formats can carry these. They are drawn more often, because one other type makes the whole message JSON.
    private static readonly Type[] _ordinary =
    [
        typeof(Positional<>), typeof(Initial<>), typeof(Fields<>), typeof(PrivateSetter<>), typeof(Renamed<>), typeof(Value<>),
        typeof(Base<>), typeof(List<>), typeof(IReadOnlyList<>), typeof(IEnumerable<>), typeof(Queue<>), typeof(ImmutableArray<>),
    ];

    private static readonly Type[] _unusual =
    [
        typeof(Any<>), typeof(Ignored<>), typeof(IgnoredByBoth<>), typeof(IgnoredByMemoryPack<>), typeof(IgnoredGetter<>),
        typeof(PrivateState<>), typeof(PrivateGetter<>), typeof(PrivateMember<>), typeof(OptIn<>), typeof(Conditional<>),
        typeof(MaskedMember<>), typeof(MaskedItems<>), typeof(MaskedParameter<>), typeof(Callback<>), typeof(Surrogated<>),
        typeof(TwoConstructors<>), typeof(Defaulted<>), typeof(Doubled<>), typeof(Incremented<>), typeof(Held<>),
        typeof(ByTuple<>),
    ];

    public static Type Next(Random random)
    {
        var type = OneOf(random, OneOf(random, [[.. Drawing.SimpleTypes], [.. Drawing.SimpleTypes], _own, Mask.Targets]));
        for (var depth = random.Next(MaximumDepth + 1); depth > 0; depth--)
            type = Around(type, random);
        return type;
    }

    /// <summary>Each type of the application once, around a type that a converter may match.</summary>
    public static IEnumerable<Type> EachOnce(Random random) =>
        [.. _own, .. _ordinary.Concat(_unusual).Select(shape => shape.MakeGenericType(OneOf(random, Mask.Targets)))];

    private static Type Around(Type inner, Random random) => random.Next(12) switch
    {
        0 => inner.MakeArrayType(),
        1 => typeof(Dictionary<,>).MakeGenericType(OneOf(random, [typeof(string), typeof(Level)]), inner),
        2 => typeof(ValueTuple<,>).MakeGenericType(inner, typeof(int)),
        3 when inner.IsValueType && Nullable.GetUnderlyingType(inner) is null => typeof(Nullable<>).MakeGenericType(inner),
        4 => typeof(Any<>).MakeGenericType(inner),
        5 or 6 => OneOf(random, _unusual).MakeGenericType(inner),
        _ => OneOf(random, _ordinary).MakeGenericType(inner),
    };

    private static T OneOf<T>(Random random, T[] values) => values[random.Next(values.Length)];
}
