using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;

namespace ActorUdp.Specs.Remote.Json;

// Enums.
[Flags]
public enum Rights : ulong
{
    None,
    Read = 1,
    Write = 2,
    All = ulong.MaxValue,
}

public enum Tiny : sbyte
{
    Low = -128,
    One = 1,
}

public enum Middle : short
{
    Low = short.MinValue,
}

public enum Port : ushort
{
    High = ushort.MaxValue,
}

public enum Wide : uint
{
    One = 1,
    Last = uint.MaxValue,
}

public enum Long : long
{
    First = long.MinValue,
    Last = long.MaxValue,
}

// Values.
public sealed record MoreEnums(Middle A, Port? B, List<Middle>? C, Port[]? D, object? E, Port F);

public sealed record Enums(
    Rights Rights, Tiny Tiny, Wide Wide, Long Long, Rights? Maybe, List<Tiny>? List,
    Dictionary<Color, int>? Table, object? Any, Wide? MaybeWide, Long? MaybeLong);

public sealed class Values
{
    public char Char { get; set; } = 'x';

    public char? MaybeChar { get; set; } = 'y';

    public DateTime Time { get; set; } = DateTime.UnixEpoch;

    public DateTimeOffset Offset { get; set; }

    public DateOnly Date { get; set; } = DateOnly.MaxValue;

    public TimeOnly TimeOfDay { get; set; }

    public Half Half { get; set; }

    public BigInteger Big { get; set; }

    public byte[]? Bytes { get; set; } = [1];

    public Guid Guid { get; set; } = new(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11]);

    public Exception? Error { get; set; }

    public float Float { get; set; } = 1.5f;

    public double Double { get; set; } = 2.5;

    public decimal Decimal { get; set; } = 1.50m;

    public object? Any { get; set; }
}

public sealed record Numbers(
    sbyte? A, byte? B, short? C, ushort? D, uint? E, ulong? F, float? G, double? H, decimal? I, int? J, bool? K);

public sealed record Dates(
    DateTime A, DateTime? B, DateTimeOffset C, DateTimeOffset? D, object? E, List<DateTime>? F, Dictionary<DateTime, int>? G);

// Collections.
public sealed record Keys(
    Dictionary<int, string?>? Ints, Dictionary<long, int>? Longs, Dictionary<Guid, int>? Guids,
    Dictionary<Color, int>? Colors, Dictionary<bool, int>? Bools,
    Dictionary<double, int>? Doubles, Dictionary<char, int>? Chars,
    Dictionary<(int, int), int>? Pairs, Dictionary<string, Dictionary<string, int>>? Nested);

public sealed record Sets(
    HashSet<int>? A, SortedSet<string>? B, ISet<int>? C, IReadOnlySet<int>? D,
    ImmutableHashSet<Color>? E, ImmutableSortedSet<int>? F, HashSet<Line>? G);

public sealed record ReadOnlys(
    IReadOnlyList<int>? A, IReadOnlyCollection<string?>? B,
    IReadOnlyDictionary<string, int>? C, ReadOnlyCollection<int>? D, ImmutableArray<int> E,
    ImmutableArray<int>? F, ImmutableDictionary<int, string?>? G, ImmutableStack<int>? H,
    ImmutableQueue<int>? I, ReadOnlyDictionary<string, int>? J);

public sealed record Lists(
    Queue<int>? A, Stack<int>? B, LinkedList<int>? C, ICollection<int>? D,
    IList<object?>? E, IEnumerable<object?>? F, System.Collections.IEnumerable? G,
    System.Collections.ArrayList? H, List<List<int>?>? I, int[][]? J, int[,]? K, int[][,]? L, ArraySegment<int> M, List<int?>? N);

public sealed class MyList : List<Line?>;

public sealed class MyTable : Dictionary<string, Line?>;

public sealed record Mine(MyList? List, MyTable? Table, object? Any, IList<Line?>? Interface);

public sealed record Wrapped(
    object? A, IShape? B, Shapeless? C, Person? D, object[]? E, List<object?>? F,
    IComparable? G, ValueType? H, Enum? I, Array? J);
