using System.Buffers;
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Diagnostics;
using System.Globalization;
using System.Security.Claims;
using System.Text;
using System.Text.Json;
using Akka.Util;
using AkkaBytes = Akka.IO.ByteString;
using ProtobufBytes = Google.Protobuf.ByteString;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// The content of an object whose JSON only describes it, such as the length of a <c>Memory</c>.
/// </summary>
internal sealed record Substitute(Type Content, Func<object, object> Take, Func<object, object> Create);

/// <summary>
/// The types of .NET, Akka and Protobuf whose content no constructor can get from their JSON. Thread-safe.
/// </summary>
internal static class Substitutes
{
    private static readonly ConcurrentDictionary<Type, Substitute?> _objects = new();
    private static readonly ConcurrentDictionary<Type, Func<IEnumerable, object>?> _collections = new();

    /// <summary>Returns null for other types.</summary>
    public static Substitute? Of(Type type) => _objects.GetOrAdd(type, static own =>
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
        if (own == typeof(BitArray))
            return Define((BitArray bits) => bits.Cast<bool>().ToArray(), bits => new BitArray(bits));
        if (own == typeof(AkkaBytes))
            return Define((AkkaBytes bytes) => bytes.ToArray(), bytes => AkkaBytes.FromBytes(bytes));
        if (own == typeof(ProtobufBytes))
            return Define((ProtobufBytes bytes) => bytes.ToByteArray(), bytes => ProtobufBytes.CopyFrom(bytes));
        if (own == typeof(ClaimsIdentity))
            return Define<ClaimsIdentity, IdentityContent>(IdentityContent.Of, content => content.ToIdentity());
        if (own.IsSubclassOf(typeof(Encoding)) && TrivialCode.IsOfDotNet(own))
            return Define<Encoding, (int, bool, string?, string?)>(Describe, EncodingOf);
        if (own.IsSubclassOf(typeof(StringComparer)) && TrivialCode.IsOfDotNet(own))
            return Define<StringComparer, (string?, CompareOptions)>(Describe, ComparerOf);
        return GenericOf(own)?.SubstituteFor(own);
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

    // An encoding without a replacement for invalid input throws.
    private static (int CodePage, bool HasMark, string? InBytes, string? InText) Describe(Encoding encoding) => (
        encoding.CodePage,
        !encoding.Preamble.IsEmpty,
        (encoding.EncoderFallback as EncoderReplacementFallback)?.DefaultString,
        (encoding.DecoderFallback as DecoderReplacementFallback)?.DefaultString);

    private static Encoding EncodingOf((int CodePage, bool HasMark, string? InBytes, string? InText) sent)
    {
        var usual = Encoding.GetEncoding(sent.CodePage);
        var isStrict = sent.InText is null;
        var isBigEndian = usual.WebName.EndsWith("BE", StringComparison.OrdinalIgnoreCase);
        Encoding[] candidates =
        [
            usual,
            new UTF8Encoding(sent.HasMark, isStrict),
            new UnicodeEncoding(isBigEndian, sent.HasMark, isStrict),
            new UTF32Encoding(isBigEndian, sent.HasMark, isStrict),
        ];
        return Array.Find(candidates, candidate => Describe(candidate) == sent) ?? Encoding.GetEncoding(
            sent.CodePage,
            sent.InBytes is null ? EncoderFallback.ExceptionFallback : new EncoderReplacementFallback(sent.InBytes),
            sent.InText is null ? DecoderFallback.ExceptionFallback : new DecoderReplacementFallback(sent.InText));
    }

    private static (string? Culture, CompareOptions Options) Describe(StringComparer comparer)
    {
        if (StringComparer.IsWellKnownCultureAwareComparer(comparer, out var culture, out var options))
            return (culture.Name, options);
        StringComparer.IsWellKnownOrdinalComparer(comparer, out var ignoresCase);
        return (null, ignoresCase ? CompareOptions.OrdinalIgnoreCase : CompareOptions.Ordinal);
    }

    private static StringComparer ComparerOf((string? Culture, CompareOptions Options) sent) => sent switch
    {
        (null, CompareOptions.OrdinalIgnoreCase) => StringComparer.OrdinalIgnoreCase,
        (null, _) => StringComparer.Ordinal,
        _ => StringComparer.Create(new CultureInfo(sent.Culture), sent.Options),
    };

    // .NET refuses the text of the default.
    private static ActivityTraceId TraceOf(string digits) => IsZero(digits) ? default : ActivityTraceId.CreateFromString(digits);

    private static ActivitySpanId SpanOf(string digits) => IsZero(digits) ? default : ActivitySpanId.CreateFromString(digits);

    private static bool IsZero(string digits) => !digits.AsSpan().ContainsAnyExcept('0');

    private static Generic? GenericOf(Type type)
    {
        var isOfLibrary = TrivialCode.IsOfDotNet(type) || ActorInternals.IsOfAkka(type);
        if (!isOfLibrary || type.GenericTypeArguments is not { Length: 1 or 2 } parts)
            return null;
        var definition = parts.Length == 1 ? typeof(Generic<>) : typeof(Generic<,>);
        return (Generic?)Activator.CreateInstance(definition.MakeGenericType(parts));
    }

    private static Substitute Define<T, TContent>(Func<T, TContent> take, Func<TContent, T> create)
        where T : notnull
        where TContent : notnull => new(typeof(TContent), value => take((T)value), content => create((TContent)content));

    private abstract class Generic
    {
        public abstract Substitute? SubstituteFor(Type type);

        public abstract Func<IEnumerable, object>? CreatorFor(Type type);
    }

    private sealed class Generic<T1, T2> : Generic
    {
        public override Substitute? SubstituteFor(Type type)
        {
            if (type == typeof(PriorityQueue<T1, T2>))
                return Define<PriorityQueue<T1, T2>, (T1, T2)[]>(queue => [.. queue.UnorderedItems], items => new(items));
            if (type.IsAssignableTo(typeof(ILookup<T1, T2>)))
                return Define((ILookup<T1, T2> lookup) => lookup.Select(Take).ToArray(), LookupOf);
            if (type.IsAssignableTo(typeof(IGrouping<T1, T2>)))
                return Define<IGrouping<T1, T2>, (T1, T2[])>(Take, group => LookupOf([group]).Single());
            return null;
        }

        public override Func<IEnumerable, object>? CreatorFor(Type type) => null;

        private static (T1 Key, T2[] Items) Take(IGrouping<T1, T2> group) => (group.Key, [.. group]);

        private static ILookup<T1, T2> LookupOf((T1 Key, T2[] Items)[] groups) => groups
            .SelectMany(group => group.Items, (group, item) => (group.Key, Item: item))
            .ToLookup(pair => pair.Key, pair => pair.Item, KeyComparers.EqualityFor([.. groups.Select(group => group.Key)]));
    }

    private sealed class Generic<T> : Generic
    {
        public override Substitute? SubstituteFor(Type type)
        {
            if (type == typeof(Memory<T>))
                return Define((Memory<T> memory) => memory.ToArray(), items => new Memory<T>(items));
            if (type == typeof(ReadOnlyMemory<T>))
                return Define((ReadOnlyMemory<T> memory) => memory.ToArray(), items => new ReadOnlyMemory<T>(items));
            if (type == typeof(ReadOnlySequence<T>))
                return Define((ReadOnlySequence<T> sequence) => sequence.ToArray(), items => new ReadOnlySequence<T>(items));
            if (type == typeof(Lazy<T>))
                return Define((Lazy<T> lazy) => new[] { lazy.Value }, items => new Lazy<T>(items[0]));
            if (type == typeof(Try<T>))
                return Define<Try<T>, (T[], Exception?)>(Take, TryOf);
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

        private static (T[] Success, Exception? Failure) Take(Try<T> result) =>
            result.IsSuccess ? ([result.Success.Value], null) : ([], result.Failure.GetOrElse(null!));

        private static Try<T> TryOf((T[] Success, Exception? Failure) sent) =>
            sent.Success is [var success] ? new Try<T>(success) : new Try<T>(sent.Failure!);
    }
}
