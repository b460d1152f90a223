using System.Collections.Frozen;
using System.Collections.Immutable;

namespace ActorUdp.Specs.FastMessages;

/// <summary>The comparison that decides in <see cref="SamplesSpec"/>.</summary>
public sealed class ComparisonSpec
{
    private static readonly DateTime _noon = new(2026, 7, 1, 12, 0, 0, DateTimeKind.Utc);

    /// <summary>Two values, and what differs.</summary>
    public static IEnumerable<object?[]> Different() =>
    [
        [1, 2, "the message: sent 1 (Int32), received 2 (Int32)"],
        [1, 1L, "Int64"],
        [null, "", "sent null, received \"\""],
        [1.0m, 1.00m, "sent 1.0 (Decimal), received 1.00 (Decimal)"],
        [0.0, -0.0, "received -0"],
        [
            _noon,
            DateTime.SpecifyKind(_noon, DateTimeKind.Unspecified),
            "(Utc), received 2026-07-01T12:00:00.0000000 (Unspecified)",
        ],
        [new DateTimeOffset(_noon), new DateTimeOffset(_noon).ToOffset(TimeSpan.FromHours(2)), "+02:00"],
        [new Pair { Public = 1 }, new Pair(), "Public: sent 1"],
        [new Pair("a"), new Pair("b"), "_private: sent \"a\""],
        [new Derived("a"), new Derived("b"), "_private: sent \"a\""],
        [new Pair { Inner = new Pair { Public = 1 } }, new Pair { Inner = new Pair() }, "Inner.Public: sent 1"],
        [new Pair { Inner = new Pair() }, new Pair { Inner = new Derived("") }, "Inner: sent Pair, received Derived"],
        [new List<int> { 1, 2 }, new List<int> { 2, 1 }, "[0]: sent 1"],
        [new List<int> { 1 }, new List<int> { 1, 2 }, "sent List<Int32> [1 (Int32)], received"],
        [new List<int> { 1 }, new int[] { 1 }, "received Int32[]"],
        [new int[2, 1], new int[1, 2], "sent Int32[,]"],
        [new Dictionary<string, int> { ["a"] = 1 }, new Dictionary<string, int> { ["a"] = 2 }, "[0].value: sent 1"],
        [new HashSet<string>(), new HashSet<string>(StringComparer.OrdinalIgnoreCase), "Comparer"],
        [new Items { 1 }, new Items { 2 }, "[0]: sent 1"],
        [new Items { Name = "a" }, new Items(), "Name: sent \"a\""],
        [default(ImmutableArray<int>), ImmutableArray<int>.Empty, "default"],
        [new InvalidOperationException("a"), new InvalidOperationException("b"), "Message: sent \"a\""],
        [Shared(isOne: true), Shared(isOne: false), "[1]: sent the object at '[0]', received an object of its own"],
        [Shared(isOne: false), Shared(isOne: true), "[1]: sent an object of its own, received the object at '[0]'"],
        [Ring(1), Ring(2), "Inner: sent the object at '', received an object of its own"],
    ];

    public static IEnumerable<object?[]> Equal() =>
    [
        [null, null],
        [double.NaN, double.NaN],
        [_noon.ToLocalTime(), _noon.ToLocalTime()],
        [new Uri("https://example.com/#a"), new Uri("https://example.com/#a")],
        [new Pair("a") { Public = 1, Inner = new Pair() }, new Pair("a") { Public = 1, Inner = new Pair() }],
        [Shared(isOne: true), Shared(isOne: true)],
        [Ring(2), Ring(2)],
        [new int[,] { { 1, 2 } }, new int[,] { { 1, 2 } }],
        [new Items { 1 }, new Items { 1 }],
        [new HashSet<string>(), new HashSet<string>(StringComparer.Ordinal)],
        [
            new Dictionary<string, int> { ["a"] = 1, ["b"] = 2 }.ToFrozenDictionary(),
            new Dictionary<string, int> { ["b"] = 2, ["a"] = 1 }.ToFrozenDictionary(),
        ],
        [Enumerable.Range(0, 5).Where(number => number > 2), new List<int> { 3, 4 }],
        [default(ImmutableArray<int>), default(ImmutableArray<int>)],
    ];

    [Theory]
    [MemberData(nameof(Different), DisableDiscoveryEnumeration = true)]
    public void A_difference_is_named_with_both_values(object? sent, object? received, string difference) =>
        Assert.Contains(difference, Comparison.Differences(sent, received), StringComparison.Ordinal);

    [Theory]
    [MemberData(nameof(Equal), DisableDiscoveryEnumeration = true)]
    public void Equal_objects_have_no_differences(object? sent, object? received) =>
        Assert.Equal("", Comparison.Differences(sent, received));

    private static Pair[] Shared(bool isOne)
    {
        var first = new Pair();
        return [first, isOne ? first : new Pair()];
    }

    private static Pair Ring(int length)
    {
        var first = new Pair();
        first.Inner = length == 1 ? first : new Pair { Inner = first };
        return first;
    }

    private class Pair(string? text = null)
    {
        private readonly string? _private = text;

        public int Public { get; set; }

        public Pair? Inner { get; set; }

        public override string ToString() => $"{_private}";
    }

    private sealed class Derived(string text) : Pair(text);

    private sealed class Items : List<int>
    {
        public string? Name { get; set; }
    }
}
