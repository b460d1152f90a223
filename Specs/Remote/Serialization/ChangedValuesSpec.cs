using System.Collections.Immutable;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>What constructors, setters and comparers have done to a value at the sender isn't done again, or undone.</summary>
public sealed class ChangedValuesSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    private static readonly Comparer<string> _byLength = Comparer<string>.Create((a, b) => a.Length - b.Length);

    [Fact]
    public void A_constructor_does_not_change_its_arguments_again()
    {
        CheckAllFields(new Doubled(2, "a", [1, 2]));
        CheckAllFields(new Inherited("a"));
        CheckAllFields(new One<Next>(new(1)));
        CheckAllFields(new One<Next>(new(-1)));
    }

    [Fact]
    public void A_setter_does_not_change_its_value_again()
    {
        CheckAllFields(new Incremented { Number = 1, Name = "a" });
        CheckAllFields(new Incremented { Number = -1 });
    }

    [Fact]
    public void A_copy_that_the_constructor_makes_stays() =>
        Check(new Copying(new Dictionary<string, int> { ["a"] = 1, ["b"] = 2 }), copy => Assert.Equal(1, copy.Counts["A"]));

    [Fact]
    public void A_getter_that_changes_the_stored_value_is_refused() => CheckRefused(new Titled("a"), "Titled.Name");

    [Fact]
    public void A_getter_that_computes_its_value_is_not() => Check(new Stamped { Id = 1 }, copy => Assert.Equal(1, copy.Id));

    [Fact]
    public void Neither_is_one_that_converts_its_unit() => Assert.All(
        Enumerable.Range(1, 50),
        degrees => Check(Angle.Of(degrees / 7.0), copy => Assert.Equal(degrees / 7.0 * 180 / Math.PI, copy.Degrees, 9)));

    [Fact]
    public void Checks_copies_and_harmless_comparers_need_no_corrections()
    {
        object[] messages =
        [
            new Validated("a", [1]),
            new One<Dictionary<string, int>>(new(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 }),
            new One<SortedSet<string>>(new(["a", "bb"], _byLength)),
        ];

        foreach (var json in Both)
            Assert.All(messages, message => Assert.Equal(Akkas.ToBinary(message), json.ToCorrectedBinary(message)));
    }

    [Fact]
    public void Sorted_collections_keep_their_order()
    {
        string[] keys = ["c", "aa", "bbb"];
        var counts = keys.ToDictionary(key => key, key => key.Length);

        CheckItems(new SortedSet<string>(keys, _byLength));
        CheckItems(keys.ToImmutableSortedSet(_byLength));
        CheckItems(new SortedSet<string>(["B", "a"], StringComparer.Ordinal));
        CheckItems(new SortedDictionary<string, int>(counts, _byLength));
        CheckItems(new SortedList<string, int>(counts, _byLength));
        CheckItems(counts.ToImmutableSortedDictionary(_byLength));
        CheckItems(new SortedSet<Line>([new("a", 2, 0), new("b", 1, 0)], Comparer<Line>.Create((a, b) => a.Count - b.Count)));
    }

    [Fact]
    public void A_descending_set_stays_one() => Check(
        new SortedSet<int>([1, 3], Comparer<int>.Create((a, b) => b - a)),
        copy => Assert.Equal([3, 2, 1], new SortedSet<int>(copy.Append(2), copy.Comparer).ToArray()));

    [Fact]
    public void Items_that_only_the_comparer_tells_apart_stay_apart()
    {
        Line[] lines = [new("a", 1, 2), new("a", 1, 2)];
        string[] texts = [new('a', 2), new('a', 2)];
        var identity = ReferenceEqualityComparer.Instance;

        CheckItems(new HashSet<Line>(lines, identity));
        CheckItems(lines.ToImmutableHashSet<Line>(identity));
        CheckItems(texts.ToDictionary<string, string, int>(text => text, _ => 1, identity));
    }

    private void CheckItems<T>(IEnumerable<T> collection) => Check(new One<IEnumerable<T>>(collection), copy =>
    {
        Assert.IsType(collection.GetType(), copy.Value);
        Assert.Equal(collection.ToArray(), copy.Value.ToArray());
    });

    public sealed class Doubled(int number, string name, List<int> items)
    {
        public int Number { get; } = number * 2;

        public string Name { get; init; } = $"Dr. {name}";

        public List<int> Items { get; } = [.. items, 0];
    }

    public record Named(string Name);

    public sealed record Inherited(string Name) : Named($"{Name}!");

    public readonly struct Next(int number)
    {
        public int Number { get; } = number + 1;
    }

    public sealed class Incremented
    {
        public int Number { get; set => field = value + 1; }

        public string? Name { get; set => field = $"Dr. {value}"; }
    }

    public sealed class Copying(IReadOnlyDictionary<string, int> counts)
    {
        public IReadOnlyDictionary<string, int> Counts { get; } = counts.ToImmutableDictionary(StringComparer.OrdinalIgnoreCase);
    }

    public sealed class Titled(string name)
    {
        public string Name => $"Dr. {name}";
    }

    public sealed class Stamped
    {
        private int _reads;

        public int Id { get; set; }

        public DateTime Now { get => DateTime.UtcNow; set => _reads = value.Day; }

        public int Reads { get => ++_reads; set => _reads = value; }
    }

    public sealed class Angle
    {
        private double _radians;

        public double Degrees { get => _radians * 180 / Math.PI; set => _radians = value / 180 * Math.PI; }

        public static Angle Of(double radians) => new() { _radians = radians };
    }

    public sealed class Validated(string name, IReadOnlyList<int> items)
    {
        public string Name { get; } = name ?? throw new ArgumentNullException(nameof(name));

        public IReadOnlyList<int> Items { get; } = items.ToImmutableList();
    }
}
