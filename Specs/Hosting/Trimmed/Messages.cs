using System.Collections.Immutable;
using Akka.Actor;
using MemoryPack;

namespace Shop.Fast
{
    public sealed record Order(string Item, int Count, Details Details, IActorRef Desk);

    [MemoryPackable]
    public sealed partial record Payment(long Cents, DateTimeOffset Time, List<string> Notes, Dictionary<string, int> Parts);

    public sealed record Details(
        Guid Id,
        decimal? Price,
        DateTime Time,
        DateOnly Day,
        TimeSpan Wait,
        DayOfWeek Weekday,
        byte[] Code,
        List<Line> Lines,
        HashSet<string> Tags,
        Dictionary<string, int> Stock,
        SortedDictionary<int, string> Steps,
        IReadOnlyList<long> History,
        ImmutableArray<int> Sizes,
        ImmutableList<string> Notes,
        ImmutableDictionary<string, Line> Extras)
    {
        public static Details Sample { get; } = new(
            Guid.NewGuid(), 1.50m, DateTime.UtcNow, new(2020, 1, 2), TimeSpan.FromSeconds(3), DayOfWeek.Friday, [1, 2],
            [new("a", 1)], ["new"], new() { ["tea"] = 2 }, new() { [1] = "pay" }, new List<long> { 3 }, [4, 5], ["note"],
            ImmutableDictionary<string, Line>.Empty.Add("cup", new("b", 2)));
    }

    public sealed record Line(string Name, int Count);
}

namespace Shop
{
    /// <summary>Stays JSON.</summary>
    public sealed record Report(Fast.Details Details, Half Share, Int128 Total);

    /// <summary>Has values that Akka's JSON loses.</summary>
    public sealed record Options(
        bool SendsMail, Guid Key, Stack<int> Undo, ReadOnlyMemory<byte> Token, Dictionary<(int, int), string> Seats)
    {
        public bool IsOpen { get; init; } = true;

        public Guid Id { get; } = Guid.NewGuid();

        public HashSet<string> Names { get; init; } = new(StringComparer.OrdinalIgnoreCase) { "Ada" };
    }

    /// <summary>Is bound to Hyperion.</summary>
    public sealed record Invoice(Fast.Details Details, System.Numerics.BigInteger Number);
}
