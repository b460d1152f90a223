using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Collections as members with a setter or a parameter of the constructor.</summary>
internal static class CollectionSamples
{
    public static object[] Create() =>
    [
        new Arrays { Numbers = [1, 0, -1], Texts = ["a", null, ""], Bytes = [1, 2, 255] },
        new Arrays(),
        new Arrays { Numbers = [], Texts = [], Bytes = [] },
        new NestedArrays { Jagged = [[1], [], [2, 3]], Lists = [[1], [2]] }, new NestedArrays(),
        new Matrix { Cells = new int[,] { { 1, 2, 3 }, { 4, 5, 6 } }, Cube = new double[2, 1, 2] }, new Matrix(),
        new Lists([1, 2], ["a", ""], [new Address("s", "c", null)]), new Lists([], [], []), new Lists(null!, null!, null!),
        new ListInterfaces
        {
            Items = new List<int> { 1, 2 },
            All = new List<string> { "a" },
            ReadOnly = new List<double> { 1.5 },
        },
        new ListInterfaces { Items = new int[] { 1, 2 }, All = new string[] { "a" }, ReadOnly = new double[] { 1.5 } },
        new ListInterfaces(),
        new SequenceMember(new List<Guid> { Guid.Empty }),
        new SequenceMember(new Guid[] { Guid.Empty }),
        new SequenceMember(new HashSet<Guid> { Guid.Empty }),
        new CollectionExpression(["a", "b"], [1]), new CollectionExpression([], []),
        new QueryMember(Enumerable.Range(1, 5).Where(number => number % 2 == 1)),
        new QueryMember(Enumerable.Range(1, 3).ToArray()),
        new Texts(new Dictionary<string, string?> { ["a"] = "1", ["$type"] = "x", [""] = null, ["B"] = "" }),
        new Texts([]),
        new Texts(null!),
        new IntegerKeys(new() { [1] = "a", [-5] = "b" }, new() { [long.MaxValue] = 1 }), new IntegerKeys([], []),
        new EnumKeys(new() { [DayOfWeek.Monday] = 1, [DayOfWeek.Sunday] = 0 }), new EnumKeys([]),
        new GuidKeys(new() { [Guid.Empty] = new Address("a", "b", null) }), new GuidKeys([]),
        new TimeKeys(
            new() { [new DateTime(2026, 5, 1, 12, 0, 0, DateTimeKind.Utc)] = 1 }, new() { [new DateOnly(2026, 5, 1)] = 2 }),
        new TimeKeys([], []),
        new RecordKeys(new() { [new Position(1, 2)] = "a" }, new() { [("a", 1)] = 5 }), new RecordKeys([], []),
        new DictionaryInterfaces
        {
            Prices = new Dictionary<string, decimal> { ["tea"] = 1.10m },
            Stock = new Dictionary<string, int> { ["tea"] = 0 },
        },
        new DictionaryInterfaces(),
        new ListsByKey(new() { ["a"] = [1, 2], ["b"] = [] }), new ListsByKey([]),
        new Sets(["b", "a"], new HashSet<int> { 3, 1 }, new HashSet<string> { "x" }),
        new Sets([], new HashSet<int>(), new HashSet<string>()),
        new SetWithComparer(new(StringComparer.OrdinalIgnoreCase) { "A", "b" }), new SetWithComparer([]),
        new DictionaryWithComparer(new(StringComparer.OrdinalIgnoreCase) { ["A"] = 1 }), new DictionaryWithComparer([]),
        new InitialComparer { Headers = { ["Accept"] = "*" } }, new InitialComparer(),
        new SortedCollections(new() { [3] = "c", [1] = "a" }, ["b", "a"], new() { ["k"] = 1 }), new SortedCollections([], [], []),
        new SortedDescending(new(Comparer<int>.Create((a, b) => b.CompareTo(a))) { 1, 2, 3 }), new SortedDescending([]),
        new Queues(new([1, 2, 3]), new([1, 2, 3]), new([1, 2, 3])), new Queues(new(), new(), new()),
        new Priorities(Queue((5, 1), (4, 2))), new Priorities(new()),
        new ImmutableLists([1, 2], ["a"], [1.5]), new ImmutableLists([], [], []), new ImmutableLists(default, null!, null!),
        new ImmutableMaps(
            ImmutableDictionary<string, int>.Empty.Add("a", 1).Add("b", 2),
            ["x", "y"],
            ImmutableSortedDictionary<int, string>.Empty.Add(2, "b").Add(1, "a"),
            [3, 1]),
        new ImmutableMaps(ImmutableDictionary<string, int>.Empty, [], ImmutableSortedDictionary<int, string>.Empty, []),
        new ImmutableInterfaces(
            ImmutableList.Create(1), ImmutableDictionary<string, int>.Empty.Add("a", 1), ImmutableHashSet.Create("s")),
        new ImmutableQueues([1, 2], [1, 2]), new ImmutableQueues([], []),
        new FrozenCollections(
            new Dictionary<string, int> { ["a"] = 1, ["b"] = 2 }.ToFrozenDictionary(), new[] { 1, 2 }.ToFrozenSet()),
        new ReadOnlyCollections(new([1, 2]), new(new Dictionary<string, int> { ["a"] = 1 })),
        new ReadOnlyCollections(new([]), new(new Dictionary<string, int>())),
        new ObservableCollections(["a", "b"], [1]), new ObservableCollections([], []),
        new ConcurrentCollections(new(new Dictionary<string, int> { ["a"] = 1 }), new([1, 2]), [3]),
        new ConcurrentCollections(new(), new(), []),
        new LinkedItems(new([1, 2])), new LinkedItems(new()),
        new OldCollections { List = [1, "a"], Table = new() { ["a"] = 1 } }, new OldCollections(),
        new OwnCollection { Name = "n", Tags = ["a", "b"] }, new OwnCollection(),
        new TagList { "a", "b" }, new TagList(),
        new NamedList { Name = "n", Items = { 1, 2 } }, new NamedList(),
        new LargeMessage([.. Enumerable.Range(0, 2_000)], new string('x', 5_000)), new LargeMessage([], ""),
        new Segments(new ArraySegment<byte>([1, 2, 3, 4], 1, 2), new byte[] { 5, 6 }), new Segments(default, default),
        new ArrayOfStructs([new Position(1, 2), default]), new ArrayOfStructs([]),
        new OptionalItems([1, null, 3], [null, new Position(1, 2)]), new OptionalItems([], []),
        new Lookup([new("a", 1), new("b", 2)]), new Lookup([]),
    ];

    private static PriorityQueue<int, int> Queue(params (int, int)[] items) => new(items);
}

public sealed class Arrays
{
    public int[]? Numbers { get; set; }

    public string?[]? Texts { get; set; }

    public byte[]? Bytes { get; set; }
}

public sealed class NestedArrays
{
    public int[][]? Jagged { get; set; }

    public List<List<int>>? Lists { get; set; }
}

public sealed class Matrix
{
    public int[,]? Cells { get; set; }

    public double[,,]? Cube { get; set; }
}

public sealed record Lists(List<int> Numbers, List<string> Texts, List<Address> Addresses);

public sealed class ListInterfaces
{
    public IList<int>? Items { get; set; }

    public ICollection<string>? All { get; set; }

    public IReadOnlyList<double>? ReadOnly { get; set; }
}

public sealed record SequenceMember(IEnumerable<Guid> Ids);

/// <summary>The compiler chooses the type of the collections.</summary>
public sealed record CollectionExpression(IReadOnlyList<string> Names, IEnumerable<int> Numbers);

public sealed record QueryMember(IEnumerable<int> Numbers);

public sealed record Texts(Dictionary<string, string?> Values);

public sealed record IntegerKeys(Dictionary<int, string> Small, Dictionary<long, int> Large);

public sealed record EnumKeys(Dictionary<DayOfWeek, int> Hours);

public sealed record GuidKeys(Dictionary<Guid, Address> Addresses);

public sealed record TimeKeys(Dictionary<DateTime, int> Times, Dictionary<DateOnly, int> Days);

public sealed record RecordKeys(Dictionary<Position, string> Names, Dictionary<(string, int), int> Counts);

public sealed class DictionaryInterfaces
{
    public IReadOnlyDictionary<string, decimal>? Prices { get; init; }

    public IDictionary<string, int>? Stock { get; init; }
}

public sealed record ListsByKey(Dictionary<string, List<int>> Values);

public sealed record Sets(HashSet<string> Names, ISet<int> Numbers, IReadOnlySet<string> Fixed);

public sealed record SetWithComparer(HashSet<string> Names);

public sealed record DictionaryWithComparer(Dictionary<string, int> Values);

public sealed class InitialComparer
{
    public Dictionary<string, string> Headers { get; set; } = new(StringComparer.OrdinalIgnoreCase);
}

public sealed record SortedCollections(SortedDictionary<int, string> Map, SortedSet<string> Set, SortedList<string, int> List);

public sealed record SortedDescending(SortedSet<int> Numbers);

public sealed record Queues(Queue<int> Queue, Stack<int> Stack, ConcurrentQueue<int> Concurrent);

public sealed record Priorities(PriorityQueue<int, int> Jobs);

public sealed record ImmutableLists(ImmutableArray<int> Numbers, ImmutableList<string> Texts, ImmutableList<double> Values);

public sealed record ImmutableMaps(
    ImmutableDictionary<string, int> Map, ImmutableHashSet<string> Set,
    ImmutableSortedDictionary<int, string> Sorted, ImmutableSortedSet<int> SortedSet);

public sealed record ImmutableInterfaces(
    IImmutableList<int> List, IImmutableDictionary<string, int> Map, IImmutableSet<string> Set);

public sealed record ImmutableQueues(ImmutableQueue<int> Queue, ImmutableStack<int> Stack);

public sealed record FrozenCollections(FrozenDictionary<string, int> Map, FrozenSet<int> Set);

public sealed record ReadOnlyCollections(ReadOnlyCollection<int> List, ReadOnlyDictionary<string, int> Map);

public sealed record ObservableCollections(ObservableCollection<string> Names, Collection<int> Numbers);

public sealed record ConcurrentCollections(
    ConcurrentDictionary<string, int> Map, ConcurrentStack<int> Stack, ConcurrentBag<int> Bag);

public sealed record LinkedItems(LinkedList<int> Items);

public sealed class OldCollections
{
    public System.Collections.ArrayList? List { get; set; }

    public System.Collections.Hashtable? Table { get; set; }
}

public sealed class OwnCollection
{
    public string? Name { get; set; }

    public TagList? Tags { get; set; }
}

public sealed class TagList : List<string>;

/// <summary>A message that is itself enumerable, with a name.</summary>
public sealed class NamedList : System.Collections.IEnumerable
{
    public string? Name { get; set; }

    public List<int> Items { get; set; } = [];

    public System.Collections.IEnumerator GetEnumerator() => Items.GetEnumerator();
}

public sealed record LargeMessage(int[] Numbers, string Text);

public sealed record Segments(ArraySegment<byte> Segment, ReadOnlyMemory<byte> Memory);

public sealed record ArrayOfStructs(Position[] Path);

public sealed record OptionalItems(int?[] Numbers, List<Position?> Positions);

public sealed record Lookup(List<KeyValuePair<string, int>> Entries);
