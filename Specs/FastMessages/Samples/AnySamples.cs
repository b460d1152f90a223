using System.Collections.Immutable;
using ActorUdp.Specs.FastMessages.Unselected;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Members whose type doesn't tell what they contain.</summary>
internal static class AnySamples
{
    public static object[] Create() =>
    [
        .. Values().Select(value => new Envelope("id", value)),
        .. RareValues().Select(value => new EnvelopeOfRareValue(value)),
        new EnvelopeOfNothing { Payload = "text" }, new EnvelopeOfNothing { Payload = 0 },
        new EnvelopeOfNothing { Payload = null }, new EnvelopeOfNothing(),
        new OfInterface(new MoveTo(1, 2)), new OfInterface(new Stop()), new OfInterface(null),
        new OfAbstractRecord(new OrderCreated("7", 1, "ann")), new OfAbstractRecord(null),
        new OfBaseClass(new HasKind { Kind = "a" }), new OfBaseClass(new SealedProperty { Kind = "b" }), new OfBaseClass(null),
        new OfUnselectedInterface(new Marker(5)), new OfUnselectedInterface(null),
        new OfUnselectedBase(new Circle("c", 1.5)), new OfUnselectedBase(null),
        new OfUnselected(new Note("n", 0), new DisplaySettings { IsOn = false }), new OfUnselected(null, new DisplaySettings()),
        new OfComparable(5), new OfComparable("text"), new OfComparable(null),
        new OfValueType(5), new OfValueType(DayOfWeek.Friday), new OfValueType(new Position(1, 2)), new OfValueType(null),
        new Batch([new MoveTo(1, 2), new Stop(), new MoveTo(0, 0)]), new Batch([]),
        new Arguments([1, "a", 2.5, null, true, DayOfWeek.Monday]), new Arguments([]),
        new ListOfObjects([1, "a", new Position(1, 2), new List<int> { 1 }]), new ListOfObjects([]),
        new Properties(new()
        {
            ["int"] = 1,
            ["text"] = "a",
            ["none"] = null,
            ["date"] = "2026-05-01T12:00:00Z",
            ["list"] = new List<string> { "a" },
        }),
        new Properties([]),
        new ShapesByName(new() { ["a"] = new Circle("c", 1), ["b"] = new Circle("d", 0) }), new ShapesByName([]),
        new Nested(new Nested(new Nested(null, "c"), "b"), "a"), new Nested(null, null),
        new Dynamic { Value = 5, Other = "x" }, new Dynamic(),
        new Result<Position>(new Position(1, 2), null), new Result<Position>(default, "error"),
        new Result<object>("text", null), new Result<string?>(null, ""),
        new Wrapped<MoveTo>(new MoveTo(1, 1)), new Wrapped<IStep>(new MoveTo(1, 1)), new Wrapped<IStep>(null!),
        new HoldsGeneric(new Paged<int>([1], 1), new Wrapped<string>("a")), new HoldsGeneric(null, null),
    ];

    private static IEnumerable<object?> Values() =>
    [
        null, new MoveTo(1, 2), new Switches { IsEnabled = false }, new Note("n", 1),
        new StructMessage { Id = 1 }, new Position(1, 2),
        Priority.High, Color.Blue, DayOfWeek.Friday, Access.Read | Access.Write,
        true, false, (sbyte)-1, (byte)1, (short)2, (ushort)3, 0, 4, 5u, 6L, 7ul, 'c', '\0', 1.5f, 2f, 2.5, 3.0, 1.10m, double.NaN,
        "", "text", "2026-05-01T12:00:00Z", "2026-05-01", "2026-05-01T12:00:00+02:00",
        "11111111-2222-3333-4444-555555555555", "/Date(1)/", "$id",
        new DateTime(2026, 5, 1, 12, 0, 0, DateTimeKind.Utc), new DateTime(2026, 5, 1, 12, 0, 0, DateTimeKind.Unspecified),
        new DateTime(2026, 5, 1, 12, 0, 0, DateTimeKind.Utc).ToLocalTime(),
        new DateTimeOffset(2026, 5, 1, 12, 0, 0, TimeSpan.FromHours(5)),
        new DateOnly(2026, 5, 1), new TimeOnly(12, 30), TimeSpan.FromMinutes(90),
        Guid.Empty, new Guid("11111111-2222-3333-4444-555555555555"),
        new Uri("https://example.com/"), new Version(1, 2), new System.Numerics.BigInteger(5),
        new byte[] { 1, 2 }, new int[] { 1, 2 }, new string[] { "a" }, new object?[] { 1, "a", null }, new MoveTo[] { new(1, 2) },
        new List<int> { 1 }, new List<object> { 1, "a" }, new List<MoveTo> { new(1, 2) },
        new Dictionary<string, int> { ["a"] = 1 },
        new Dictionary<int, MoveTo> { [1] = new(1, 2) }, new HashSet<string> { "a" },
        ImmutableList.Create(1, 2), ImmutableArray.Create("a"),
        (1, "a"), Tuple.Create(1, "a"), new KeyValuePair<string, int>("a", 1), new Paged<int>([1], 2), new Envelope("inner", 5),
    ];

    private static IEnumerable<object> RareValues() =>
    [
        new { Name = "anonymous", Value = 1 }, typeof(MoveTo),
        new InvalidOperationException("failed"), Enumerable.Range(1, 3).Where(number => number > 1),
        new int[,] { { 1, 2 } }, new object(), Array.Empty<int>(),
        System.Net.IPAddress.Loopback, new Email("a"), new Percent(50), Status.Open,
    ];
}

public sealed record Envelope(string Id, object? Payload);

public sealed record EnvelopeOfRareValue(object Payload);

public sealed class EnvelopeOfNothing
{
    public object? Payload { get; set; } = "initial";
}

public interface IStep;

public sealed record MoveTo(int X, int Y) : IStep;

public sealed record Stop : IStep;

public sealed record OfInterface(IStep? Step);

public sealed record OfAbstractRecord(OrderEvent? Event);

public sealed record OfBaseClass(HasKind? Value);

public sealed record OfUnselectedInterface(IMarker? Marker);

public sealed record OfUnselectedBase(Shape? Shape);

public sealed record OfUnselected(Note? Note, DisplaySettings DisplaySettings);

public sealed record OfComparable(IComparable? Value);

public sealed record OfValueType(ValueType? Value);

public sealed record Batch(List<IStep> Steps);

public sealed record Arguments(object?[] Values);

public sealed record ListOfObjects(List<object> Values);

public sealed record Properties(Dictionary<string, object?> Values);

public sealed record ShapesByName(Dictionary<string, Shape> Shapes);

public sealed record Nested(object? Inner, string? Name);

public sealed class Dynamic
{
    public dynamic? Value { get; set; }

    public dynamic? Other { get; set; }
}

public sealed record Result<T>(T Value, string? Error);

public sealed record Wrapped<T>(T Content);

public sealed record HoldsGeneric(Paged<int>? Page, Wrapped<string>? Text);

public enum Priority
{
    Low = -1,
    Normal,
    High,
}

[Flags]
public enum Access : long
{
    None = 0,
    Read = 1,
    Write = 1L << 40,
}
