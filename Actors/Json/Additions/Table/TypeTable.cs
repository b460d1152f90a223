using System.Buffers;
using System.Collections.Specialized;
using System.Diagnostics;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using System.Text;
using System.Text.Json;
using Akka.IO;
using Akka.Util;

namespace ActorUdp.Json;

/// <summary>
/// The closed list of the types of .NET, C#, F# and Akka that get a <see cref="Substitute"/>. Stored events contain their parts,
/// so an entry never changes. Thread-safe.
/// </summary>
internal static class TypeTable
{
    private static readonly ConcurrentDictionary<Type, Substitute?> _found = new();

    private static readonly Dictionary<Type, Substitute> _fixed = new()
    {
        [typeof(Index)] = Substitute.Of<Index, int>(
            index => index.IsFromEnd ? ~index.Value : index.Value, value => value < 0 ? ^~value : value),
        [typeof(Rune)] = Substitute.Of<Rune, int>(rune => rune.Value, value => new(value)),
        [typeof(BitVector32)] = Substitute.Of<BitVector32, int>(bits => bits.Data, value => new(value)),
        [typeof(BitArray)] = Substitute.Of<BitArray, bool[]>(bits => [.. bits.Cast<bool>()], bits => new(bits)),
        [typeof(Decimal32)] = AsText<Decimal32>(),
        [typeof(Decimal64)] = AsText<Decimal64>(),
        [typeof(Decimal128)] = AsText<Decimal128>(),
        [typeof(BFloat16)] = AsText<BFloat16>(),
        [typeof(StringBuilder)] = Substitute.Of<StringBuilder, string>(text => text.ToString(), text => new(text)),
        [typeof(JsonElement)] = Substitute.Of<JsonElement, string?>(
            json => json.ValueKind == JsonValueKind.Undefined ? null : json.GetRawText(),
            text => text is null ? default : JsonElement.Parse(text)),
        [typeof(ActivityTraceId)] = Substitute.Of<ActivityTraceId, string>(
            id => id.ToHexString(), digits => IsZero(digits) ? default : ActivityTraceId.CreateFromString(digits)),
        [typeof(ActivitySpanId)] = Substitute.Of<ActivitySpanId, string>(
            id => id.ToHexString(), digits => IsZero(digits) ? default : ActivitySpanId.CreateFromString(digits)),
        [typeof(ByteString)] = Substitute.Of<ByteString, byte[]>(bytes => bytes.ToArray(), ByteString.FromBytes),
        [typeof(NameValueCollection)] = Substitute.Of<NameValueCollection, string?[]>(PairsOf, NamedValuesOf, isPlain: false),
        [typeof(ClaimsIdentity)] =
            Substitute.Of<ClaimsIdentity, string?[][]>(RowsOf, IdentityOf, isPlain: false) with { KeepsMembers = true },
        [typeof(Status.Failure)] = new(
            [typeof(Exception), typeof(object)],
            failure => [((Status.Failure)failure).Cause, ((Status.Failure)failure).State],
            parts => new Status.Failure((Exception?)parts[0], parts[1]),
            IsPlain: false),
    };

    /// <summary>Returns null for other types, and for one that has a converter of its own.</summary>
    public static Substitute? Of(JsonContract contract) => contract.Converter is null
        ? _found.GetOrAdd(ObjectRules.TypeOf(contract), (type, own) => Find(type) ?? CollectionTable.SubstituteOf(own), contract)
        : null;

    /// <summary>Calls the private static method that takes a type's arguments as its own. Null: there is none.</summary>
    public static T? Call<T>(Type owner, string method, Type generic)
        where T : class => Array.Exists(generic.GenericTypeArguments, argument => argument.IsByRefLike) ? null : (T?)owner
            .GetMethod(method, generic.GenericTypeArguments.Length, BindingFlags.Static | BindingFlags.NonPublic, [typeof(Type)])?
            .MakeGenericMethod(generic.GenericTypeArguments)
            .Invoke(null, [generic]);

    private static Substitute? Find(Type type)
    {
        if (type.IsDefined(typeof(UnionAttribute), inherit: false))
            return OfUnion(type);
        if (type.FullName == "Google.Protobuf.ByteString")
        {
            var create = type.GetMethod("CopyFrom", [typeof(byte[])])!;
            return new([typeof(byte[])], bytes => [((IEnumerable<byte>)bytes).ToArray()], parts => create.Invoke(null, parts)!);
        }
        if (!Makers.IsOfDotNet(type) && !Makers.IsOfAkka(type))
            return null;
        if (type.IsSubclassOf(typeof(Encoding)))
            return Substitute.Of<Encoding, (int, bool, string?, string?)>(Describe, EncodingOf, isPlain: false);
        if (type.IsSubclassOf(typeof(StringComparer)))
            return Substitute.Of<StringComparer, (string?, CompareOptions)>(Describe, ComparerOf, isPlain: false);
        return _fixed.GetValueOrDefault(type) ?? Call<Substitute>(typeof(TypeTable), nameof(OfGeneric), type);
    }

    /// <summary>Each case is a part, so that a simple value is read with its type.</summary>
    private static Substitute? OfUnion(Type union)
    {
        var constructors = Array.FindAll(union.GetConstructors(), constructor => constructor.GetParameters().Length == 1);
        if (constructors is [] || union.GetProperty(nameof(IUnion.Value)) is not { } content)
            return null;
        Type[] cases = [.. constructors.Select(constructor => Plain(constructor.GetParameters()[0].ParameterType))];
        return new(cases, Take, Create, constructors.All(own => own.IsDefined(typeof(CompilerGeneratedAttribute))))
        {
            Names = [.. cases.Select(type => Array.Find(cases, Is(ShortNameOf(type))) == type ? ShortNameOf(type) : $"${type}")],
            KeepsMembers = true,
        };

        // Stored events stay readable if a case moves to another namespace.
        static string ShortNameOf(Type type) => $"${type.Name}{string.Concat(type.GenericTypeArguments.Select(ShortNameOf))}";

        static Predicate<Type> Is(string name) => type => ShortNameOf(type) == name;

        static Type Plain(Type type) => type.IsByRef ? Plain(type.GetElementType()!) : Nullable.GetUnderlyingType(type) ?? type;

        object?[] Take(object value)
        {
            var parts = new object?[cases.Length];
            if (content.GetValue(value) is not { } found)
                return parts;
            var exact = Array.IndexOf(cases, found.GetType());
            parts[exact >= 0 ? exact : Array.FindIndex(cases, type => type.IsInstanceOfType(found))] = found;
            return parts;
        }

        object Create(object?[] parts)
        {
            var found = Array.FindIndex(parts, part => part is not null);
            return found < 0
                ? Activator.CreateInstance(union, nonPublic: true)!
                : constructors[found].Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [parts[found]], culture: null);
        }
    }

    private static Substitute? OfGeneric<T>(Type type)
    {
        if (type == typeof(Memory<T>))
            return Substitute.Of<Memory<T>, T[]>(memory => memory.ToArray(), items => items);
        if (type == typeof(ReadOnlyMemory<T>))
            return Substitute.Of<ReadOnlyMemory<T>, T[]>(memory => memory.ToArray(), items => items);
        if (type == typeof(ReadOnlySequence<T>))
            return Substitute.Of<ReadOnlySequence<T>, T[]>(sequence => sequence.ToArray(), items => new(items));
        if (type == typeof(Lazy<T>))
            return Substitute.Of<Lazy<T>, T[]>(lazy => [lazy.Value], items => new(items[0]), isPlain: false);
        if (type != typeof(Try<T>))
            return null;
        return new([typeof(T[]), typeof(Exception)], Take, Create, IsPlain: false);

        static object?[] Take(object result) => (Try<T>)result is { IsSuccess: true } success
            ? [new[] { success.Success.Value }, null]
            : [null, ((Try<T>)result).Failure.GetOrElse(null!)];

        static object Create(object?[] parts) => parts[0] is T[] items ? new Try<T>(items[0]) : new Try<T>((Exception)parts[1]!);
    }

    private static Substitute? OfGeneric<T1, T2>(Type type)
    {
        if (type == typeof(PriorityQueue<T1, T2>))
            return Substitute.Of<PriorityQueue<T1, T2>, (T1, T2)[]>(queue => [.. queue.UnorderedItems], all => new(all), false);
        if (type.IsAssignableTo(typeof(ILookup<T1, T2>)))
            return Substitute.Of<ILookup<T1, T2>, (T1, T2[])[]>(lookup => [.. lookup.Select(Take)], LookupOf, isPlain: false);
        if (type.IsAssignableTo(typeof(IGrouping<T1, T2>)))
            return Substitute.Of<IGrouping<T1, T2>, (T1, T2[])>(Take, group => LookupOf([group]).Single(), isPlain: false);
        return null;

        static (T1, T2[]) Take(IGrouping<T1, T2> group) => (group.Key, [.. group]);

        static ILookup<T1, T2> LookupOf((T1 Key, T2[] Items)[] groups) => groups
            .SelectMany(group => group.Items, (group, item) => (group.Key, Item: item))
            .ToLookup(pair => pair.Key, pair => pair.Item);
    }

    private static Substitute AsText<T>()
        where T : IFormattable, IParsable<T> => Substitute.Of<T, string>(
            number => number.ToString(null, CultureInfo.InvariantCulture), text => T.Parse(text, CultureInfo.InvariantCulture));

    // .NET refuses the text of the default.
    private static bool IsZero(string digits) => !digits.AsSpan().ContainsAnyExcept('0');

    // Each value follows its name.
    private static string?[] PairsOf(NameValueCollection named) =>
        [.. named.AllKeys.SelectMany((name, i) => (named.GetValues(i) ?? new string?[1]).SelectMany(own => new[] { name, own }))];

    private static NameValueCollection NamedValuesOf(string?[] pairs)
    {
        var named = new NameValueCollection();
        foreach (var pair in pairs.Chunk(2))
            named.Add(pair[0], pair[1]);
        return named;
    }

    // The first row is the identity. Each other one is a claim, followed by the names and values of its properties.
    private static string?[][] RowsOf(ClaimsIdentity identity) =>
    [
        [identity.AuthenticationType, identity.NameClaimType, identity.RoleClaimType],
        .. identity.Claims.Select(claim => (string?[])
        [
            claim.Type, claim.Value, claim.ValueType, claim.Issuer, claim.OriginalIssuer,
            .. claim.Properties.SelectMany(property => new[] { property.Key, property.Value }),
        ]),
    ];

    private static ClaimsIdentity IdentityOf(string?[][] rows)
    {
        var identity = new ClaimsIdentity(rows[0][0], rows[0][1], rows[0][2]);
        foreach (var row in rows.Skip(1))
        {
            var claim = new Claim(row[0]!, row[1]!, row[2], row[3], row[4], identity);
            foreach (var property in row.Skip(5).Chunk(2))
                claim.Properties[property[0]!] = property[1]!;
            identity.AddClaim(claim);
        }
        return identity;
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
            usual.CodePage,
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
}
