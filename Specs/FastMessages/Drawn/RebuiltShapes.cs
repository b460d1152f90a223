using System.Collections;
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

    public static Doubled<T> Draw(Drawing draw) =>
        new(draw.Next<T>(), draw.OneOf(0, 0, 3) * (draw.HasArrived ? 2 : 1));
}

[MemoryPackable]
public sealed partial class Incremented<T>
{
    public T? Value { get; set; }

    public int Number { get; set => field = value + 1; }

    public static Incremented<T> Draw(Drawing draw)
    {
        var drawn = new Incremented<T> { Value = draw.Next<T>(), Number = draw.OneOf(-1, 0, 3) };

        // The receiver's setter runs, too, unless the value is zero.
        if (draw.HasArrived && drawn.Number != 0)
            drawn.Number = drawn.Number;
        return drawn;
    }
}

/// <summary>Akka's reader uses the constructor that doesn't set the value, which is no plain data.</summary>
public sealed class Held<T>
{
    public Held()
    {
    }

    private Held(Hidden<T> content) => Content = content;

    public Hidden<T>? Content { get; }

    public static Held<T> Draw(Drawing draw)
    {
        var content = Hidden<T>.Of(draw.Next<T>());
        return draw.HasArrived ? new() : new(content);
    }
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

    // The comparer isn't sent.
    public static Ordered Draw(Drawing draw)
    {
        var order = draw.OneOf<List<int>>([], [1, 2], [2, 1], [2, 0, 1]);
        return new(draw.HasArrived ? [.. order] : InOrder(order));
    }

    private static SortedSet<int> InOrder(List<int> order) =>
        new(order, Comparer<int>.Create((first, second) => order.IndexOf(first) - order.IndexOf(second)));
}

/// <summary>Has classes of .NET and Akka that Akka's reader can't create.</summary>
public sealed record OfLibraries(Encoding? Encoding, StringComparer? Comparer, BitArray? Bits, Try<int>? Result)
{
    public static OfLibraries Draw(Drawing draw) => new(
        draw.OneOf(null, Encoding.UTF8, Encoding.Unicode),
        draw.OneOf(null, StringComparer.OrdinalIgnoreCase),
        draw.OneOf(null, new BitArray([true, false])),
        draw.OneOf(null, new Try<int>(draw.Next<int>()), new Try<int>(new TimeoutException("late"))));
}
