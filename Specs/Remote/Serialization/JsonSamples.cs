using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;

namespace ActorUdp.Specs.Remote.Json;

// Types of the kinds that applications send. Newtonsoft treats each of them differently.
public enum Color
{
    Red,
    Green = 7,
    Blue = -1,
}

public enum Size : byte
{
    Small,
    Large = 200,
}

public interface IShape
{
    string? Name { get; }
}

public interface IVisitor;

public sealed record Line(string? Article, int Count, double Price);

public record Order(string? Id, string? Customer, string? Street, long Number, double Total, DateTime At, List<Line?>? Lines);

public record RushOrder(string? Id, TimeSpan Within, Guid Key)
    : Order(Id, "rush", null, -1, double.NaN, DateTime.UnixEpoch, null);

public sealed record Circle(string? Name, float Radius) : IShape;

public sealed record Group(string? Name, IShape?[]? Shapes, IReadOnlyList<IShape?>? Others) : IShape;

public sealed record Envelope(object? Payload, IActorRef? ReplyTo, IActorRef? Other, ActorPath? Path, Address? Node);

public sealed record Generic<T>(T? Value, List<T?>? Values, T?[]? Array, Dictionary<string, T?>? Table);

public sealed record Maps(
    Dictionary<string, string?>? Texts,
    Dictionary<int, Line?>? Numbers,
    IDictionary<string, object?>? Any,
    ImmutableDictionary<string, long>? Immutable,
    SortedDictionary<string, IShape?>? Sorted);

public sealed record Collections(
    IEnumerable<int>? Numbers, ImmutableList<string?>? Immutable, HashSet<string>? Set,
    Queue<long>? Queue, IList<Line?>? Lines, byte[]? Bytes, byte[][]? Blocks, int[,]? Grid);

public sealed record Structs(
    Point Point, Point? Maybe, (int Left, string? Right) Pair, KeyValuePair<string, int> Entry, Money Money, List<Point>? Points);

public record struct Money(decimal Amount, string? Currency);

public readonly record struct Point(int X, double Y);

public sealed class Primitives
{
    public bool Bool { get; set; }

    public char Char { get; set; }

    public sbyte SByte { get; set; }

    public byte Byte { get; set; }

    public short Short { get; set; }

    public ushort UShort { get; set; }

    public int Int { get; set; }

    public uint UInt { get; set; }

    public long Long { get; set; }

    public ulong ULong { get; set; }

    public float Float { get; set; }

    public double Double { get; set; }

    public decimal Decimal { get; set; }

    public string? String { get; set; }

    public DateTime DateTime { get; set; }

    public DateTimeOffset DateTimeOffset { get; set; }

    public TimeSpan TimeSpan { get; set; }

    public Guid Guid { get; set; }

    public Color Color { get; set; }

    public Size Size { get; set; }
}

public sealed class Optionals
{
    public bool? Bool { get; set; }

    public char? Char { get; set; }

    public byte? Byte { get; set; }

    public short? Short { get; set; }

    public int? Int { get; set; }

    public uint? UInt { get; set; }

    public long? Long { get; set; }

    public ulong? ULong { get; set; }

    public float? Float { get; set; }

    public double? Double { get; set; }

    public decimal? Decimal { get; set; }

    public DateTime? DateTime { get; set; }

    public DateTimeOffset? DateTimeOffset { get; set; }

    public TimeSpan? TimeSpan { get; set; }

    public Guid? Guid { get; set; }

    public Color? Color { get; set; }

    public Size? Size { get; set; }

    public Uri? Uri { get; set; }

    public Version? Version { get; set; }

    public Type? Type { get; set; }

    public CultureInfo? Culture { get; set; }
}

/// <summary>A graph with cycles, and objects that occur several times.</summary>
public class Node
{
    public string? Name { get; set; }

    public Node? Next { get; set; }

    public List<Node?>? Children { get; set; }

    public object? Tag { get; set; }
}

/// <summary>A subclass with members that hide others.</summary>
public sealed class SpecialNode : Node
{
    public int Level;

    public new string? Name { get; set; }
}

/// <summary>Newtonsoft compares an object with those that contain it.</summary>
public sealed class Entity(int id, Entity? parent)
{
    public int Id { get; } = id;

    public Entity? Parent { get; } = parent;

    public override bool Equals(object? obj) => obj is Entity other && other.Id == Id;

    public override int GetHashCode() => Id;
}

/// <summary>Members that can't be set, have values from the start, or belong to no constructor parameter.</summary>
public sealed class Account
{
    private string? _note;

    public Account(string owner, long balance)
    {
        Owner = owner ?? "nobody";
        Balance = balance;
    }

    public string Owner { get; }

    public long Balance { get; private set; }

    public string Title => $"{Owner} {Balance}";

    public List<string> Tags { get; } = ["new"];

    public int Version { get; set; } = 5;

    public Line Last => new(Owner, 1, 2);

    public string? Note
    {
        get => _note;
        init => _note = value;
    }
}

/// <summary>Created without a public constructor.</summary>
public sealed class Hidden
{
    public static readonly Hidden Instance = new();

    public int Level = 3;

    public readonly int Fixed = 4;

    private Hidden()
    {
    }

    public string? Text { get; private set; }

    public Line? Line { get; internal set; }

    public static Hidden With(string? text, Line? line, int level) => new() { Text = text, Line = line, Level = level };
}

public sealed class Attributed
{
    [JsonProperty("renamed")]
    public string? Original { get; set; }

    [JsonIgnore]
    public string? Ignored { get; set; }

    [JsonProperty(DefaultValueHandling = DefaultValueHandling.Include)]
    public int Always { get; set; }

    [JsonConverter(typeof(StringEnumConverter))]
    public Color Color { get; set; }

    [JsonProperty(TypeNameHandling = TypeNameHandling.None, IsReference = false)]
    public Line? Plain { get; set; }

    [JsonProperty]
    private string? Secret { get; set; }

    public Attributed With(string? secret)
    {
        Secret = secret;
        return this;
    }
}

[DataContract]
public sealed class Contract
{
    [DataMember(Name = "second", Order = 2)]
    public string? Second { get; set; }

    [DataMember(Order = 1)]
    public long First { get; set; }

    public string? NotSent { get; set; }
}

public sealed class Chosen
{
    public Chosen(string text)
        : this(text, 1)
    {
    }

    [JsonConstructor]
    public Chosen(string text, long number)
    {
        Text = text;
        Number = number;
    }

    public string Text { get; }

    public long Number { get; }
}

/// <summary>Calls its own methods before and after, and decides what is written.</summary>
public sealed class Callbacks
{
    public string? Text { get; set; }

    public long Count { get; set; }

    public bool ShouldSerializeCount() => Count % 2 == 0;

    [OnSerializing]
    internal void Before(StreamingContext context) => Text += "!";

    [OnDeserialized]
    internal void After(StreamingContext context) => Text += "?";
}

public sealed class Extensible
{
    public string? Known { get; set; }

    [JsonExtensionData]
    public Dictionary<string, Newtonsoft.Json.Linq.JToken>? Others { get; set; }
}

[JsonObject]
public sealed class Sequence : List<int>
{
    public string? Title { get; set; }
}

public sealed class Texts : List<string?>
{
    public string? Lost { get; set; }
}

/// <summary>Has no constructor that Newtonsoft can call.</summary>
public sealed class Closed
{
    public Closed(string text) => Text = text;

    public Closed(long number) => Text = number.ToString(CultureInfo.InvariantCulture);

    public string Text { get; }
}

public sealed class Throwing
{
    public string? Text { get; set; }

    public string Value => Text is null ? throw new InvalidOperationException("no text") : Text;
}

public sealed class Picky
{
    public Picky(string text) => Text = text.Length > 3 ? text : throw new ArgumentException("too short");

    public string Text { get; }
}
