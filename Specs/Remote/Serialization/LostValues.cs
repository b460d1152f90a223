using System.Buffers;
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Diagnostics;
using System.Numerics;
using System.Runtime.Serialization;
using System.Text;
using Akka.Util;
using Microsoft.Extensions.Primitives;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Linq;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>A message for each kind of value that Akka's JSON changes or can't read.</summary>
public static class LostValues
{
    private static readonly Guid _id = new("8b1c9b0e-5f4e-4c59-9a54-0d5d7f0e3a11");

    public enum Level
    {
        Low,
        High,
    }

    public static Dictionary<string, Func<object>> All { get; } = new()
    {
        ["false over an initial value"] = () => new Options { SendsMail = false },
        ["zero and null over initial values"] = () =>
            new Options { Retries = 0, Name = null, Tags = null, Limit = null, Level = 0 },
        ["a struct's default over an initial value"] = () => new Options { Id = default, Codes = default, Timeout = default },
        ["an initial value beside parameters"] = () => new Booking("a") { IsOpen = false },
        ["an initial value of a nullable struct"] = () => new One<Attempts?>(new() { Limit = 0 }),
        ["Lazy"] = () => new One<Lazy<int>>(new(5)),
        ["an initial value of a base class"] = () => new Rush { SendsMail = false },
        ["an initial value that a method sets"] = () => new Prepared { Size = 0 },
        ["an initial value of a struct"] = () => new One<Attempts[]>([new() { Limit = 0 }, new()]),
        ["an initial value of items"] = () => new One<HashSet<Options>>([new() { SendsMail = false, Tags = null }]),
        ["an initial value inside a converter"] = () => new One<Sealed>(new(new Options { SendsMail = false })),
        ["an initial value inside a surrogate"] = () => new One<object>(new Handle(false)),
        ["the first day in an optional DateOnly"] = () => new Two<DateOnly?, DateOnly?>(DateOnly.MinValue, null),
        ["the seconds of a TimeOnly"] = () => new One<TimeOnly>(new(9, 8, 7, 6)),
        ["Memory"] = () => new Two<Memory<byte>, ReadOnlyMemory<char>?>(new byte[] { 1, 2 }, "*/".ToCharArray()),
        ["Memory of objects"] = () => new One<object>(new ReadOnlyMemory<object>([1, new Options { SendsMail = false }])),
        ["ArraySegment"] = () => new Two<ArraySegment<byte>, IReadOnlyList<int>>(new([1, 2]), new ArraySegment<int>([3])),
        ["ReadOnlySequence"] = () => new One<ReadOnlySequence<byte>>(new([1, 2])),
        ["Range and Rune"] = () => new Two<Range, Rune>(1..^2, new('a')),
        ["stacks"] = () => new Two<Stack<int>, ConcurrentStack<int>>(new([1, 2]), new([1, 2])),
        ["an immutable stack"] = () => new One<IImmutableStack<int>>(ImmutableStack.Create(1, 2)),
        ["a dictionary that can't be changed"] = () =>
            new One<ReadOnlyDictionary<string, int>>(new(new Dictionary<string, int> { ["a"] = 1 })),
        ["properties without setters"] = () => new Happened(),
        ["properties that only another constructor sets"] = () => new Entry("a", 2, new("b", 1, 2)),
        ["zero in a property without a setter"] = () => new Entry(null, 0, null),
        ["a getter that returns a field"] = () => Maybe.Of(5),
        ["collections without setters"] = () => new Basket().With(new("a", 1, 2)),
        ["collections without setters beside parameters"] = () => new Shelf("a") { Tags = { "b" } },
        ["a computed query beside parameters"] = () => new Queried([1, 2]),
        ["the identifiers of a trace"] = () => new One<ActivityContext>(
            new(ActivityTraceId.CreateFromString($"{_id:N}"), ActivitySpanId.CreateFromString("0123456789abcdef"), default)),
        ["StringValues"] = () => new One<StringValues>(new(["a", "b"])),
        ["a union"] = () =>
            new Two<Answer, List<Answer>>(new Line("a", 1, 2), [0, _id, Level.High, "2027-01-02T03:04:05Z", default]),
        ["a union as a message"] = () => (Answer)_id,
        ["a union in a readonly field"] = () => new Held<Answer>(Level.High),
        ["the numbers of .NET 11"] = () => new Two<Two<Decimal32, Decimal64>, Two<Decimal128, BFloat16>>(
            new(Decimal32.Parse("1.5"), Decimal64.Parse("19.99")), new(Decimal128.Parse("1.2345"), (BFloat16)1.5f)),
        ["frozen collections"] = () => new Two<FrozenSet<string>, FrozenDictionary<string, int>>(
            ["a"], new Dictionary<string, int> { ["a"] = 0 }.ToFrozenDictionary()),
        ["an immutable dictionary"] = () =>
            new One<IImmutableDictionary<string, int>>(ImmutableDictionary.CreateRange([KeyValuePair.Create("a", 1)])),
        ["keys that are no texts"] = () =>
            new One<Dictionary<(int, string), Options>>(new() { [(0, "a")] = new() { Retries = 0 } }),
        ["an empty option in a list"] = () => new One<List<Option<int>>>([Option<int>.None, Option<int>.Create(0)]),
    };

    /// <summary>Akka's JSON changes these, too, or can't read them. The rules don't cover them.</summary>
    public static Dictionary<string, Func<object>> LeftToAkka { get; } = new()
    {
        ["null over what a constructor makes of it"] = () => new Limited(5) { Limit = null },
        ["a document of Newtonsoft"] = () => new One<JObject>(new() { ["at"] = new JArray("2027-01-02T03:04:05.0Z", 1.5m, 2f) }),
        ["collections without a type of items"] = () => new Two<ArrayList, Hashtable>([1, _id], new() { [1] = (byte)2 }),
        ["an initial value behind a getter"] = () => new Fallback { Size = 0 },
        ["an initial value of a callback"] = () => new Initialized { Size = 0 },
        ["a struct that only has its initial values"] = () => new One<Attempts>(new()),
        ["DefaultValue"] = () => new Declared { Size = 5, Name = "x", Long = 7 },
        ["DefaultValue of a parameter"] = () => new DeclaredParameter(true),
        ["negative zero"] = () => new Two<double, float>(-0.0, -0.0f),
        ["the scale of zero"] = () => new Amount { Value = 0.00m },
        ["the scale of a nullable decimal"] = () => new One<decimal?[]>([5m, 5.0m, 0m]),
        ["the kind of the first time"] = () => new One<DateTime>(new(0, DateTimeKind.Utc)),
        ["half of a surrogate pair"] = () => new Two<string, char>("a\uFFFD\U0001F600\ud83d*/", '\ude00'),
        ["numbers as objects"] = () => new One<object[]>([(byte)1, (short)2, 3u, 4UL, new BigInteger(5), double.NaN, Level.High]),
        ["texts as objects"] = () =>
            new One<List<object>>([_id, 'c', TimeSpan.FromHours(1), new Uri("akka://a/b"), new Version(1, 2), typeof(int)]),
        ["times as objects"] = () =>
            new Two<object, object>(new DateTimeOffset(2027, 1, 2, 3, 4, 5, new(2, 0, 0)), new DateOnly(2027, 1, 2)),
        ["texts like dates as objects"] = () => new Two<object, object>("2027-01-02T03:04:05Z", "/Date(0)/"),
        ["simple values in interfaces"] = () => new Two<IComparable, Enum>(_id, Level.High),
        ["a pair as an object"] = () => new One<object>(KeyValuePair.Create<string, object>("a", _id)),
        ["a converted value as an object"] = () => new One<object>(Named.Second),
        ["a simple message"] = () => _id,
        ["keys as objects"] = () =>
            new One<Dictionary<object, int>>(new() { [1] = 1, ["1"] = 2, [_id] = 3, [new Line("a", 1, 2)] = 4 }),
        ["keys that Newtonsoft reserves"] = () =>
            new One<Dictionary<string, string>>(new() { ["$id"] = "7", ["$key:"] = "a", ["b"] = "c" }),
        ["a collection with initial items"] = () => new One<Tagged>(["b"]),
        ["a computed collection beside parameters"] = () => new Aliased([1]),
        ["objects that a computed property has first"] = () => new Filtered { Lines = [new("a", 1, 2), new("b", 2, 3)] },
        ["a cycle through a constructor"] = () => Parent.WithChild(),
        ["a view of a list, and a list that is created late"] = () => new Viewed().With(1),
    };

    public union Answer(int, string, Guid, Level, Line);

    public sealed record One<T>(T Value);

    public sealed record Two<T1, T2>(T1 First, T2 Second);

    /// <summary>Akka's reader uses the constructor that doesn't set the value.</summary>
    public sealed class Held<T>
    {
        public Held()
        {
        }

        internal Held(T value) => Value = value;

        public T? Value { get; }
    }

    public record Options
    {
        public bool SendsMail { get; init; } = true;

        public int Retries { get; init; } = 3;

        public string? Name { get; init; } = "none";

        public List<string>? Tags { get; init; } = ["new"];

        public int? Limit { get; init; } = 10;

        [JsonConverter(typeof(StringEnumConverter))]
        public Level Level { get; init; } = Level.High;

        public Guid Id { get; init; } = _id;

        public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

        public Attempts Codes { get; init; } = new() { Limit = 9 };
    }

    public sealed record Rush : Options;

    public sealed record Booking(string Name)
    {
        public bool IsOpen { get; init; } = true;
    }

    public sealed record Limited(int? Limit = null)
    {
        public int? Limit { get; init; } = Limit ?? 10;
    }

    public record struct Attempts()
    {
        public int Limit { get; set; } = 3;
    }

    public sealed class Amount
    {
        public decimal Value { get; set; }
    }

    public sealed class Prepared
    {
        public Prepared() => Prepare();

        public int Size { get; set; }

        private void Prepare() => Size = 4;
    }

    public sealed class Fallback
    {
        private int? _size;

        public int Size
        {
            get => _size ?? 30;
            set => _size = value;
        }
    }

    public sealed class Initialized
    {
        public int Size { get; set; }

        [OnDeserializing]
        private void Prepare(StreamingContext context) => Size = 4;
    }

    public sealed class Declared
    {
        [DefaultValue(5)]
        public int Size { get; set; }

        [DefaultValue("x")]
        public string? Name { get; set; }

        [DefaultValue(7)]
        public long? Long { get; set; }
    }

    public sealed record DeclaredParameter([property: DefaultValue(true)] bool IsOpen = true);

    [JsonConverter(typeof(StringEnumConverter))]
    public enum Named
    {
        First,
        Second,
    }

    [JsonConverter(typeof(SealedConverter))]
    public sealed record Sealed(object? Content);

    public sealed class SealedConverter : JsonConverter<Sealed>
    {
        public override void WriteJson(JsonWriter writer, Sealed? value, JsonSerializer serializer) =>
            serializer.Serialize(writer, value!.Content);

        public override Sealed ReadJson(
            JsonReader reader, Type type, Sealed? existing, bool hasExisting, JsonSerializer serializer) =>
            new(serializer.Deserialize(reader));
    }

    public sealed record Handle(bool IsOpen) : ISurrogated
    {
        public ISurrogate ToSurrogate(ActorSystem system) => new HandleSurrogate { IsOpen = IsOpen };
    }

    public sealed class HandleSurrogate : ISurrogate
    {
        public bool IsOpen { get; set; } = true;

        public ISurrogated FromSurrogate(ActorSystem system) => new Handle(IsOpen);
    }

    public sealed class Tagged : List<string>
    {
        public Tagged() => Add("a");
    }

    public sealed class Happened
    {
        public readonly Guid Key = Guid.NewGuid();

        private readonly Guid _cause = Guid.NewGuid();

        public Guid Id { get; } = Guid.NewGuid();

        public Guid Cause => _cause;
    }

    public sealed class Entry
    {
        public Entry(string? name, int count, Line? line)
        {
            Name = name;
            Count = count;
            Line = line;
        }

        private Entry() => Count = 1;

        public string? Name { get; }

        public int Count { get; }

        public Line? Line { get; }
    }

    public sealed class Maybe
    {
        private readonly int _value;

        public Maybe()
        {
        }

        private Maybe(int value) => _value = value;

        public bool HasValue { get; private set; }

        public int Value => _value;

        public static Maybe Of(int value) => new(value) { HasValue = true };
    }

    public sealed class Basket
    {
        private readonly List<Line> _shown = [];

        public List<Line> Lines { get; } = [];

        public Dictionary<string, int> Counts { get; } = [];

        public IReadOnlyList<Line> Shown => _shown;

        public Basket With(Line line)
        {
            Lines.Add(line);
            Counts[line.Article!] = 1;
            _shown.Add(line);
            return this;
        }
    }

    public sealed class Viewed
    {
        private readonly List<int> _wrapped = [];

        public IReadOnlyList<int> Wrapped => _wrapped.AsReadOnly();

        public List<int> Late => field ??= [];

        public Viewed With(int number)
        {
            _wrapped.Add(number);
            Late.Add(number);
            return this;
        }
    }

    public sealed record Shelf(string Name)
    {
        public List<string> Tags { get; } = ["a"];
    }

    public sealed record Aliased(List<int> Numbers)
    {
        public List<int> Same => Numbers;
    }

    public sealed record Queried(int[] Numbers)
    {
        public IEnumerable<int> Even => Numbers.Where(number => number % 2 == 0);
    }

    public sealed class Filtered
    {
        public Line[] Large => [.. Lines.Where(line => line.Count > 1)];

        public List<Line> Lines { get; init; } = [];
    }

    public sealed class Parent(List<Child> children)
    {
        public List<Child> Children => children;

        public Parent? Self { get; set; }

        public static Parent WithChild()
        {
            var parent = new Parent([new()]);
            parent.Children[0].Parent = parent;
            parent.Self = parent;
            return parent;
        }
    }

    public sealed class Child
    {
        public Parent? Parent { get; set; }

        public ArrayList? Relatives { get; set; }
    }
}
