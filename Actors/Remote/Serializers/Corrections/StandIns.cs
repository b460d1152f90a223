using System.Buffers;
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The content of one of .NET's types whose properties only describe it, such as the length of a <c>Memory</c>.
/// </summary>
internal sealed record StandIn(Type Content, Func<object, object> Take, Func<object, object> Create);

/// <summary>
/// The types of .NET that Akka's JSON writes and reads without an error, but not with their content. Thread-safe.
/// </summary>
internal static class StandIns
{
    private static readonly ConcurrentDictionary<Type, StandIn?> _objects = new();
    private static readonly ConcurrentDictionary<Type, Func<IEnumerable, object>?> _collections = new();

    /// <summary>Returns null for other types.</summary>
    public static StandIn? Of(Type type) => _objects.GetOrAdd(type, static own =>
    {
        if (own == typeof(Index))
            return Define((Index index) => index.IsFromEnd ? ~index.Value : index.Value, value => value < 0 ? ^~value : value);
        if (own == typeof(Rune))
            return Define((Rune rune) => rune.Value, value => new Rune(value));
        if (own == typeof(BitVector32))
            return Define((BitVector32 bits) => bits.Data, value => new BitVector32(value));
        if (own == typeof(JsonElement))
            return Define((JsonElement json) => json.GetRawText(), text => JsonElement.Parse(text));
        if (own == typeof(ActivityTraceId))
            return Define((ActivityTraceId id) => id.ToHexString(), TraceOf);
        if (own == typeof(ActivitySpanId))
            return Define((ActivitySpanId id) => id.ToHexString(), SpanOf);
        return GenericOf(own)?.StandInFor(own);
    });

    /// <summary>
    /// Returns what creates a collection from a list of its items; null: Akka's reader does that well. It reverses stacks, and
    /// leaves segments empty.
    /// </summary>
    public static Func<IEnumerable, object>? CreatorOf(Type type) => _collections.GetOrAdd(type, static own =>
    {
        if (own == typeof(NameValueCollection))
            return CreateNamedValues;
        if (own.FullName == "Microsoft.Extensions.Primitives.StringValues")
            return items => own.GetConstructor([typeof(string[])])!.Invoke([items.Cast<string>().ToArray()]);
        return GenericOf(own)?.CreatorFor(own);
    });

    /// <summary>The items of a collection in exact JSON: each value follows its name. Akka's JSON only has the names.</summary>
    public static IEnumerable<string?> ItemsOf(NameValueCollection named) => Enumerable.Range(0, named.Count)
        .SelectMany(i => (named.GetValues(i) ?? new string?[1]).SelectMany(value => new[] { named.GetKey(i), value }));

    private static NameValueCollection CreateNamedValues(IEnumerable items)
    {
        var named = new NameValueCollection();
        foreach (var pair in items.Cast<string?>().Chunk(2))
            named.Add(pair[0], pair.ElementAtOrDefault(1));
        return named;
    }

    // .NET refuses the text of the default.
    private static ActivityTraceId TraceOf(string digits) => IsZero(digits) ? default : ActivityTraceId.CreateFromString(digits);

    private static ActivitySpanId SpanOf(string digits) => IsZero(digits) ? default : ActivitySpanId.CreateFromString(digits);

    private static bool IsZero(string digits) => !digits.AsSpan().ContainsAnyExcept('0');

    private static Generic? GenericOf(Type type)
    {
        if (!PlainCode.IsOfDotNet(type) || type.GenericTypeArguments is not { Length: 1 or 2 } parts)
            return null;
        var definition = parts.Length == 1 ? typeof(Generic<>) : typeof(Generic<,>);
        return (Generic?)Activator.CreateInstance(definition.MakeGenericType(parts));
    }

    private static StandIn Define<T, TContent>(Func<T, TContent> take, Func<TContent, T> create)
        where T : notnull
        where TContent : notnull => new(typeof(TContent), value => take((T)value), content => create((TContent)content));

    private abstract class Generic
    {
        public abstract StandIn? StandInFor(Type type);

        public abstract Func<IEnumerable, object>? CreatorFor(Type type);
    }

    private sealed class Generic<T, TPriority> : Generic
    {
        public override StandIn? StandInFor(Type type) => type != typeof(PriorityQueue<T, TPriority>) ? null : Define(
            (PriorityQueue<T, TPriority> queue) => queue.UnorderedItems.ToArray(),
            items => new PriorityQueue<T, TPriority>(items));

        public override Func<IEnumerable, object>? CreatorFor(Type type) => null;
    }

    private sealed class Generic<T> : Generic
    {
        public override StandIn? StandInFor(Type type)
        {
            if (type == typeof(Memory<T>))
                return Define((Memory<T> memory) => memory.ToArray(), items => new Memory<T>(items));
            if (type == typeof(ReadOnlyMemory<T>))
                return Define((ReadOnlyMemory<T> memory) => memory.ToArray(), items => new ReadOnlyMemory<T>(items));
            if (type == typeof(ReadOnlySequence<T>))
                return Define((ReadOnlySequence<T> sequence) => sequence.ToArray(), items => new ReadOnlySequence<T>(items));
            if (type == typeof(Lazy<T>))
                return Define((Lazy<T> lazy) => new[] { lazy.Value }, items => new Lazy<T>(items[0]));
            return null;
        }

        public override Func<IEnumerable, object>? CreatorFor(Type type)
        {
            if (type == typeof(ArraySegment<T>))
                return items => new ArraySegment<T>([.. items.Cast<T>()]);
            if (type == typeof(Stack<T>))
                return items => new Stack<T>(items.Cast<T>().Reverse());
            if (type == typeof(ConcurrentStack<T>))
                return items => new ConcurrentStack<T>(items.Cast<T>().Reverse());
            if (type == typeof(ImmutableStack<T>))
                return items => ImmutableStack.CreateRange(items.Cast<T>().Reverse());
            return null;
        }
    }
}
