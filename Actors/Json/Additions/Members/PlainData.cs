using System.Runtime.CompilerServices;
using Akka.Util;

namespace ActorUdp.Json;

/// <summary>
/// A value is <i>plain</i> if it has no state that JSON doesn't show, and the application can't notice that it is created.
/// Only such values are stored into fields. This class looks at fields, and calls no getter. Thread-safe.
/// </summary>
internal sealed class PlainData(IContractResolver originals)
{
    // A generic type can contain ever larger ones.
    private const int MaximumTypes = 500;

    private static readonly object _hidden = new();
    private static readonly UnionConverter _unions = new();

    private readonly ConcurrentDictionary<Type, Kind?> _kinds = new();

    /// <summary>The application's contracts.</summary>
    public IContractResolver Originals => originals;

    /// <summary>For an abstract type and <c>object</c>, the answer only says that a value may be plain.</summary>
    public bool IsPlain(Type type) => KindOf(type) is not null;

    /// <summary>Whether a value and all that it contains are plain.</summary>
    public bool IsPlainValue(object? value) => IsLeaf(value) || !Flatten(value).Contains(_hidden);

    /// <summary>Whether storing a value that was read would change nothing that JSON shows.</summary>
    public bool AreSame(object? own, object? read) => IsLeaf(own)
        ? AreSameLeaves(own, read)
        : Flatten(own).SequenceEqual(Flatten(read), EqualityComparer<object?>.Create(AreSameLeaves));

    private static bool AreSameLeaves(object? own, object? read)
    {
        if (own is null || read is null || own == _hidden)
            return own is null && read is null;

        // A Guid in a member of type object is read as a text, which must not replace it.
        if (own.GetType() != read.GetType())
            return own is not (Type or ISurrogated) && !SimpleTypes.KeepsTypeAsObject(own) && SimpleTypes.KeepsTypeAsObject(read);
        if (own is byte[] bytes)
            return bytes.SequenceEqual((byte[])read);
        return own is ValueType ? RuntimeHelpers.Equals(own, read) : own.Equals(read);
    }

    private static Type[]? MembersOf(JsonObjectContract contract)
    {
        var rules = new ObjectRules(contract);
        var isUnnoticed = !rules.HasInitialValues
            || (rules.Constructor is { } constructor && (Makers.IsOfAkka(rules.Type) || TrivialCode.Is(constructor, rules.Type)));
        var hasOtherCode = TrivialCode.HasFinalizer(rules.Type)
            || contract is not { OnDeserializingCallbacks.Count: 0, OnDeserializedCallbacks.Count: 0, ExtensionDataSetter: null }
            || contract is not { ItemConverter: null, ItemTypeNameHandling: null, MissingMemberHandling: null };
        MemberRule[] restored = [.. rules.Members.Where(IsRestored)];
        if (!isUnnoticed || hasOtherCode || !rules.Members.Except(restored).All(IsSkipped) || !rules.IsShownBy(restored))
            return null;
        return [.. restored.Select(member => member.Type)];

        // Akka's reader calls the getter of a dropped collection, and adds items to it.
        bool IsSkipped(MemberRule member) => member.IsDropped && !(rules.UsesParameters && member.IsCollection);

        static bool IsRestored(MemberRule member) => member is { Field: not null, HasPlainJson: true }
            && (member.Parameter >= 0 || member.HasPlainSetter || member.IsReadonlyField);
    }

    private bool IsLeaf(object? value) => value is null || KindOf(value.GetType()) is { Content: null };

    /// <summary>Lists the type of each object, and the simple values in it. An object that occurs again is only a type.</summary>
    private IEnumerable<object?> Flatten(object? root)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        for (Queue<IEnumerable> open = new([new[] { root }]); open.TryDequeue(out var values);)
        {
            foreach (var value in values)
            {
                var kind = value is null ? null : KindOf(value.GetType());
                var content = kind?.Content?.Invoke(value!);
                yield return IsLeaf(value) ? value : content is null ? _hidden : kind!.Name;
                if (content is not null && seen.Add(value!))
                    open.Enqueue(content);
            }

            // It ends each list of values, which may have different lengths.
            yield return typeof(void);
        }
    }

    private Kind? KindOf(Type type) =>
        _kinds.GetOrAdd(type, static (own, self) => self.FindKind(CollectionTable.FrozenOf(own) ?? own), this);

    private Kind? FindKind(Type type)
    {
        List<Type> reached = [type];
        for (var i = 0; i < reached.Count; i++)
        {
            if (i == MaximumTypes || Describe(Nullable.GetUnderlyingType(reached[i]) ?? reached[i]) is not { } kind)
                return null;
            reached.AddRange([.. kind.Parts.Except(reached)]);
        }
        return Describe(Nullable.GetUnderlyingType(type) ?? type);
    }

    /// <summary>Returns null if a type isn't plain itself.</summary>
    private Kind? Describe(Type type)
    {
        var contract = originals.ResolveContract(type);
        var isOfAkka = Makers.IsOfAkka(type) || type.IsAssignableTo(typeof(IActorRef));
        if ((contract.Converter is { } converter && !Makers.IsOfNewtonsoft(converter.GetType())) || _unions.CanConvert(type))
            return null;
        if (IsSimple(type, contract) || (isOfAkka && type.IsAssignableTo(typeof(ISurrogated))))
            return new(type, [], Content: null);
        var parts = type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;
        if (CollectionTable.ItemsOf(type) is { } items)
            return new(CollectionTable.NameOf(contract), parts, items);
        if (TypeTable.Of(contract) is { } substitute)
            return substitute.IsPlain ? new(type, substitute.Parts, substitute.Take) : null;
        if (!isOfAkka && (type.IsAssignableTo(typeof(ISurrogated)) || type.IsAssignableTo(typeof(ISurrogate))))
            return null;
        var members = type.IsAbstract && contract is JsonContainerContract ? [] : null as Type[];
        members ??= contract is JsonObjectContract own ? MembersOf(own) : null;
        FieldInfo[] fields = [.. PlainCode.FieldsOf(type)];
        return members is null ? null : new(type, members, value => Array.ConvertAll(fields, field => field.GetValue(value)));
    }

    private static bool IsSimple(Type type, JsonContract contract)
    {
        if (type.IsEnum || type == typeof(string) || type == typeof(byte[]) || type == typeof(Uri) || type == typeof(Version))
            return true;
        var isValue = type.IsValueType || type.IsAssignableTo(typeof(Type));
        return isValue && Makers.IsOfDotNet(type) && contract is not JsonContainerContract;
    }

    /// <param name="Name">The type that JSON names.</param>
    /// <param name="Parts">The declared types inside it.</param>
    /// <param name="Content">Returns the values in an object, or null if it has hidden state. A simple value has none.</param>
    private sealed record Kind(Type Name, Type[] Parts, Func<object, IEnumerable?>? Content);
}
