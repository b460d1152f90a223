using System.Runtime.CompilerServices;
using Google.Protobuf.WellKnownTypes;

namespace ActorUdp.Specs.FastMessages.Depth;

/// <summary>The message. Its type selects the format.</summary>
public sealed class Tangle
{
    public object? Content { get; set; }
}

public sealed class Knot
{
    public Knot? Next { get; set; }

    public object? Other { get; set; }
}

/// <summary>Its hash code and its equality follow its members.</summary>
public sealed record Pearl
{
    public object? Next { get; set; }

    public object? Other { get; set; }
}

/// <summary>A struct that contains itself without a class of the application, or a member of an open type.</summary>
public record struct Strand(List<Strand>? Strands, object?[]? Others);

/// <summary>Builds and compares messages of any depth, without recursion.</summary>
internal static class Tangles
{
    public static Tangle Chain(int knots, object? last = null)
    {
        var first = new Knot { Other = last };
        for (var i = 1; i < knots; i++)
            first = new() { Next = first };
        return new() { Content = first };
    }

    /// <summary>Lists that each contain the next one twice.</summary>
    public static Tangle Doubling(int lists)
    {
        List<object> first = [new string('x', 100)];
        for (var i = 1; i < lists; i++)
            first = [first, first];
        return new() { Content = first };
    }

    /// <summary>Draws containers that each contain the next one. Some also refer to an earlier or a later one.</summary>
    /// <param name="random">Draws them.</param>
    /// <param name="length">The number of containers.</param>
    /// <param name="cycles">How many refer to themselves, or to an earlier one.</param>
    /// <param name="shared">How many refer to a later one.</param>
    /// <param name="isProtobuf">Whether the containers are those of Protobuf.</param>
    public static object Draw(Random random, int length, int cycles, int shared, bool isProtobuf)
    {
        var kinds = Enumerable.Range(0, random.Next(1, 5)).Select(_ => random.Next(6)).ToArray();
        var all = Enumerable.Range(0, length).Select(_ => Create(kinds[random.Next(kinds.Length)], isProtobuf)).ToArray();
        for (var i = 1; i < length; i++)
            SetNext(all[i - 1], all[i]);
        for (var i = 0; i < cycles + shared; i++)
        {
            var from = random.Next(length);
            if (i < cycles)
                SetOther(all[from], all[random.Next(from + 1)]);
            else if (from + 1 < length)
                SetOther(all[from], all[random.Next(from + 1, length)]);
        }
        return isProtobuf ? all[0] : new Tangle { Content = all[0] };
    }

    /// <summary>Whether each way through both messages finds the same types and texts. A shared object may be copied.</summary>
    public static bool AreAlike(object? first, object? second)
    {
        HashSet<Pair> seen = [];
        Stack<Pair> open = new([new(first, second)]);
        while (open.TryPop(out var pair))
        {
            if (pair.First?.GetType() != pair.Second?.GetType() || (pair.First is string && !pair.First.Equals(pair.Second)))
                return false;
            if (!seen.Add(pair))
                continue;
            var parts = PartsOf(pair.First);
            var others = PartsOf(pair.Second);
            if (parts.Length != others.Length)
                return false;
            foreach (var (part, other) in parts.Zip(others))
                open.Push(new(part, other));
        }
        return true;
    }

    /// <summary>Whether a cycle only passes records. Akka's serializers would follow it without an end.</summary>
    public static bool HasCycleOfRecords(object message)
    {
        HashSet<object?> seen = new(ReferenceEqualityComparer.Instance);
        Stack<object?> open = new([message]);
        while (open.TryPop(out var next))
        {
            foreach (var part in PartsOf(next).Where(seen.Add))
                open.Push(part);
        }

        // What remains when the records that lead to no other one are removed, again and again.
        seen.RemoveWhere(part => part is not Pearl);
        int removed;
        do
            removed = seen.RemoveWhere(pearl => !PartsOf(pearl).Any(seen.Contains));
        while (removed > 0);
        return seen.Count > 0;
    }

    /// <summary>Runs one of Akka's serializers, which has no limit.</summary>
    public static Task<T> OnLargeStack<T>(Func<T> work)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() => result.SetResult(work()), maxStackSize: 256 << 20).Start();
        return result.Task;
    }

    private static object Create(int kind, bool isProtobuf) => kind switch
    {
        _ when isProtobuf => kind % 2 == 0 ? new Value { ListValue = new() } : new Value { StructValue = new() },
        0 => new Knot(),
        1 => new List<object?> { null, "text" },
        2 => new object?[] { null, "text" },
        3 => new Dictionary<string, object?> { ["next"] = null, ["other"] = "text" },
        4 => new Pearl(),
        _ => new Strand([], [null, "text"]),
    };

    private static void SetNext(object container, object next)
    {
        if (container is Knot knot && next is Knot other)
            knot.Next = other;
        else
            Set(container, 0, next);
    }

    private static void SetOther(object container, object other) => Set(container, 1, other);

    private static void Set(object container, int place, object value)
    {
        var name = place == 0 ? "next" : "other";
        switch (container)
        {
            case Knot knot when knot.Other is null:
                knot.Other = value;
                break;
            case Knot knot:
                knot.Other = new[] { knot.Other, value };
                break;
            case Pearl pearl when place == 0:
                pearl.Next = value;
                break;
            case Pearl pearl:
                pearl.Other = value;
                break;
            case Strand strand when value is Strand other:
                strand.Strands!.Add(other);
                break;
            case Strand strand:
                strand.Others![place] = value;
                break;
            case IList<object?> list:
                list[place] = value;
                break;
            case Dictionary<string, object?> dictionary:
                dictionary[dictionary.Keys.ElementAt(place)] = value;
                break;
            case Value { ListValue: { } list }:
                list.Values.Add((Value)value);
                break;
            case Value { StructValue: { } fields }:
                fields.Fields[name] = (Value)value;
                break;
        }
    }

    private static object?[] PartsOf(object? container) => container switch
    {
        Tangle tangle => [tangle.Content],
        Knot knot => [knot.Next, knot.Other],
        Pearl pearl => [pearl.Next, pearl.Other],
        Strand strand => [strand.Strands, strand.Others],
        System.Collections.IList list => [.. list.Cast<object?>()],
        Dictionary<string, object?> dictionary => [.. dictionary.Values],
        Value { ListValue: { } list } => [.. list.Values],
        Value { StructValue: { } fields } => [.. fields.Fields.Values],
        _ => [],
    };

    private readonly record struct Pair(object? First, object? Second)
    {
        public bool Equals(Pair other) => ReferenceEquals(First, other.First) && ReferenceEquals(Second, other.Second);

        public override int GetHashCode() =>
            HashCode.Combine(RuntimeHelpers.GetHashCode(First), RuntimeHelpers.GetHashCode(Second));
    }
}
