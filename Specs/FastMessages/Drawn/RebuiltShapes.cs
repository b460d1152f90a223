using System.Collections;
using System.Net.Mail;
using System.Text;
using Akka.Util;
using MemoryPack;

// The methods Draw are found by their name, and belong to each constructed type.
#pragma warning disable CA1000

namespace ActorUdp.Specs.FastMessages.Drawn;

/// <summary>Its constructor changes what it gets, but not in the first messages.</summary>
[MemoryPackable]
public sealed partial class Doubled<T>(T value, int number)
{
    public T Value { get; } = value;

    public int Number { get; } = number * 2;

    public static Doubled<T> Draw(Drawing draw) => new(draw.Next<T>(), draw.OneOf(0, 0, 3));
}

[MemoryPackable]
public sealed partial class Incremented<T>
{
    public T? Value { get; set; }

    public int Number { get; set => field = value + 1; }

    public static Incremented<T> Draw(Drawing draw) => new() { Value = draw.Next<T>(), Number = draw.OneOf(-1, 0, 3) };
}

/// <summary>Akka's reader uses the constructor that doesn't set the value.</summary>
public sealed class Held<T>
{
    public Held()
    {
    }

    private Held(Hidden<T> content) => Content = content;

    public Hidden<T>? Content { get; }

    public static Held<T> Draw(Drawing draw) => new(Hidden<T>.Of(draw.Next<T>()));
}

/// <summary>The parameter of its constructor is no member.</summary>
public sealed class Hidden<T>
{
    private Hidden(Func<T> create) => Value = create();

    public T Value { get; }

    public static Hidden<T> Of(T value) => new(() => value);
}

public sealed record ByTuple<T>(Dictionary<(int, bool), T> Values)
{
    public static ByTuple<T> Draw(Drawing draw) =>
        new(new Dictionary<(int, bool), T> { [(draw.Next<int>(), draw.Next<bool>())] = draw.Next<T>() });
}

/// <summary>Remembers the order in which the items of a set have arrived.</summary>
public sealed class Ordered(SortedSet<int> numbers)
{
    private readonly List<int> _order = [.. numbers];

    public SortedSet<int> Numbers => InOrder(_order);

    public static Ordered Draw(Drawing draw) => new(InOrder(draw.OneOf<List<int>>([], [1, 2], [2, 1], [2, 0, 1])));

    private static SortedSet<int> InOrder(List<int> order) =>
        new(order, Comparer<int>.Create((first, second) => order.IndexOf(first) - order.IndexOf(second)));
}

/// <summary>Has classes of .NET and Akka that Akka's reader can't create, in members without a setter.</summary>
public sealed class OfLibraries
{
    public OfLibraries()
    {
    }

    private OfLibraries(Drawing draw)
    {
        Encoding = draw.OneOf(null, Encoding.UTF8, Encoding.Unicode);
        Comparer = draw.OneOf(null, StringComparer.OrdinalIgnoreCase);
        Address = draw.OneOf(null, new MailAddress("a@example.com", "Ann"));
        Bits = draw.OneOf(null, new BitArray([true, false]));
        Result = draw.OneOf(null, new Try<int>(draw.Next<int>()), new Try<int>(new TimeoutException("late")));
    }

    public Encoding? Encoding { get; } = Encoding.UTF8;

    public StringComparer? Comparer { get; }

    public MailAddress? Address { get; }

    public BitArray? Bits { get; }

    public Try<int>? Result { get; }

    public static OfLibraries Draw(Drawing draw) => new(draw);
}
