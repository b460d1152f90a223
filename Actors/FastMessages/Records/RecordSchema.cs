using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Runtime.CompilerServices;
using ActorUdp.FastMessages.Contracts;
using MessagePack;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// All members of a type of message, including those inside others, and the kinds of their values. Two versions of a type
/// understand each other if the members that both have are of the same kinds, and if both nodes have the same version of
/// MessagePack. Immutable.
/// </summary>
internal sealed class RecordSchema
{
    /// <summary>A computed property. It isn't written, because this version of the type can't read it.</summary>
    private const string Unwritten = "-";

    /// <summary>The first line. Release 0.2.0 has another format for objects, and none.</summary>
    private const string Version = "2\n";

    /// <summary>Begins the names of lines that describe no member. No member's name has such a character.</summary>
    private const char Remark = '\u0001';

    private const int MaximumMembers = 1_000;

    private static readonly Dictionary<Type, string> _values = new()
    {
        [typeof(bool)] = "bool",
        [typeof(sbyte)] = "integer",
        [typeof(byte)] = "integer",
        [typeof(short)] = "integer",
        [typeof(ushort)] = "integer",
        [typeof(int)] = "integer",
        [typeof(uint)] = "integer",
        [typeof(long)] = "integer",
        [typeof(ulong)] = "integer",
        [typeof(char)] = "char",
        [typeof(float)] = "number",
        [typeof(double)] = "number",
        [typeof(decimal)] = "decimal",
        [typeof(string)] = "text",
        [typeof(DateTime)] = "time",
        [typeof(DateTimeOffset)] = "time with offset",
        [typeof(DateOnly)] = "date",
        [typeof(TimeOnly)] = "time of day",
        [typeof(TimeSpan)] = "duration",
        [typeof(Guid)] = "guid",
        [typeof(BigInteger)] = "large integer",
        [typeof(Uri)] = "uri",
        [typeof(Version)] = "version",
        [typeof(byte[])] = "bytes",
        [typeof(IActorRef)] = "actor",
    };

    // The positions of collections without keys, of those that are sets, and of those with keys are in messages: CollectionsOf.
    private static readonly Type[] _lists =
        [typeof(List<>), typeof(Queue<>), typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(ReadOnlyCollection<>)];
    private static readonly Type[] _sets = [typeof(HashSet<>), typeof(ImmutableHashSet<>)];
    private static readonly Type[] _maps = [typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(ImmutableDictionary<,>)];

    private static readonly HashSet<Type> _openCollections =
    [
        typeof(IEnumerable<>), typeof(ICollection<>), typeof(IReadOnlyCollection<>),
        typeof(IList<>), typeof(IReadOnlyList<>), typeof(IImmutableList<>),
        typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>),
        typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(IImmutableDictionary<,>),
    ];

    // The names of members, with those that contain them, and their kinds.
    private readonly Dictionary<string, string> _kinds = new(StringComparer.Ordinal);
    private readonly Stack<(Type Type, string Name)> _outer = new();
    private readonly HashSet<Type> _types = [];

    /// <exception cref="UnfitTypeException">
    /// Messages of the type may contain something that can't be sent without a loss.
    /// </exception>
    public RecordSchema(Type type)
    {
        Add(type, "");
        _kinds.Add($"{Remark}MessagePack", Libraries.VersionOf(typeof(MessagePackWriter)));
        Types = new(_types);
        Text = Version + string.Join('\n', _kinds.Select(member => $"{member.Key}\t{member.Value}"));
    }

    /// <summary>For other nodes.</summary>
    public string Text { get; }

    public ContainedTypes Types { get; }

    /// <summary>The types with a <see cref="RecordShape"/>.</summary>
    public HashSet<Type> Objects { get; } = [];

    /// <summary>Whether messages contain sets or dictionaries.</summary>
    public bool HasKeyedMembers => _kinds.Values.Any(
        kind => kind.EndsWith("set", StringComparison.Ordinal) || kind.EndsWith("map", StringComparison.Ordinal));

    /// <summary>Whether the type of a member's objects is only known at run time.</summary>
    public static bool IsOpen(Type type) =>
        type == typeof(object) || ((type.IsInterface || type.IsAbstract) && type != typeof(IActorRef));

    /// <summary>Whether a member is declared as an interface of collections.</summary>
    public static bool IsOpenCollection(Type type) =>
        type.IsInterface && type.IsGenericType && _openCollections.Contains(type.GetGenericTypeDefinition());

    /// <summary>Whether a type is a value, or a collection whatever it contains, of .NET or Akka.</summary>
    public static bool IsCommon(Type type) => type == typeof(object)
        || _values.ContainsKey(type)
        || type.IsSZArray
        || (type.IsEnum && IsOfFramework(type))
        || IsOpenCollection(type)
        || (type.IsGenericType && (KindOf(type) is not null || IsTuple(type)));

    /// <summary>Whether a type is a set or dictionary.</summary>
    public static bool HasKeys(Type type) => type.IsGenericType && !type.IsInterface && KindOf(type) is "set" or "map";

    /// <summary>Whether a common type is a collection or a tuple with other items than simple values.</summary>
    public static bool MayNest(Type type)
    {
        var items = type.IsSZArray ? [type.GetElementType()!] : type.GetGenericArguments();
        var areSimple = Array.TrueForAll(items, item => item.IsEnum || _values.ContainsKey(item));
        return !areSimple && Nullable.GetUnderlyingType(type) is null;
    }

    /// <summary>The types of collections that can be in a member of an interface. Those that can't are null.</summary>
    public static Type?[] CollectionsOf(Type declared)
    {
        var arguments = declared.GetGenericArguments();
        return arguments.Length == 2
            ? [.. _maps.Select(Make)]
            : [.. _lists.Select(Make), .. _sets.Select(
                definition => IsSafeKey(arguments[0]) ? Make(definition) : null), Fitting(arguments[0].MakeArrayType())];

        Type? Make(Type definition) => Fitting(definition.MakeGenericType(arguments));

        Type? Fitting(Type type) => declared.IsAssignableFrom(type) ? type : null;
    }

    /// <summary>Whether this node can read messages with a schema. Accepts any text.</summary>
    public bool Understands(string schema)
    {
        if (!schema.StartsWith(Version, StringComparison.Ordinal))
            return false;
        foreach (var line in schema.AsSpan(Version.Length).EnumerateLines())
        {
            var end = line.LastIndexOf('\t');
            if (end < 0)
                return false;
            var written = line[(end + 1)..];
            if (!_kinds.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(line[..end], out var kind))
            {
                // Objects have numbers, so a node can't skip any.
                if (written is "object" or "any" or "set" or "map" or "any set" or "any map")
                    return false;
            }
            else if (kind != Unwritten && !written.SequenceEqual(kind))
            {
                return false;
            }
        }
        return true;
    }

    private void Add(Type type, string name)
    {
        if (_kinds.Count >= MaximumMembers)
            throw new UnfitTypeException($"it has more than {MaximumMembers} members");
        _types.Add(type);
        if (_values.TryGetValue(type, out var value))
        {
            _kinds.Add(name, value);
        }
        else if (type.IsEnum)
        {
            _kinds.Add(name, "integer");
        }
        else if (type.IsSZArray)
        {
            _kinds.Add(name, "list");
            Add(type.GetElementType()!, $"{name}[]");
        }
        else if (type.IsGenericType && KindOf(type) is { } kind)
        {
            AddCollection(type, kind, name);
        }
        else
        {
            AddObject(type, name);
        }
    }

    private void AddCollection(Type type, string kind, string name)
    {
        var arguments = type.GetGenericArguments();
        if ((kind.EndsWith("set", StringComparison.Ordinal) || kind.EndsWith("map", StringComparison.Ordinal))
            && !IsSafeKey(arguments[0]))
        {
            throw new UnfitTypeException(
                $"{NameOf(name)} has keys of type {arguments[0]}, for which there is no hash code that other nodes can't attack");
        }
        _kinds.Add(name, kind);
        for (var i = 0; i < arguments.Length; i++)
            Add(arguments[i], $"{name}[{(arguments.Length == 1 ? "" : i)}]");
        var collections = IsOpenCollection(type) ? CollectionsOf(type) : [type];
        _types.UnionWith(collections.OfType<Type>());

        // MessagePack 3.0.3 to 3.1.1 writes this list in another way, and a node with release 0.9.0 doesn't name its version.
        if (collections.Contains(typeof(List<byte>)))
            _kinds[$"{name}[]"] = "byte";

        // JSON has the names of keys, so it survives a change of their numbers.
        if (kind.EndsWith("map", StringComparison.Ordinal) && arguments[0].IsEnum)
            _kinds.Add($"{Remark}{name}[0]", EnumValues.Of(arguments[0]));
    }

    private void AddObject(Type type, string name)
    {
        if (IsOpen(type))
        {
            _kinds.Add(name, "any");
            return;
        }
        if (_outer.FirstOrDefault(outer => outer.Type == type) is { Type: not null } same)
        {
            _kinds.Add(name, $"like {NameOf(same.Name)}");
            return;
        }
        if (IsOfFramework(type) || type.IsPointer || type.IsByRefLike || type.IsArray || type.IsAssignableTo(typeof(Delegate)))
            throw new UnfitTypeException($"{NameOf(name)} is of type {type}");
        var shape = RecordShape.Of(type);
        _kinds.Add(name, type.IsValueType ? "struct" : "object");
        Objects.Add(type);
        _outer.Push((type, name));
        foreach (var member in shape.Members)
        {
            var inner = name.Length == 0 ? member.Name : $"{name}.{member.Name}";
            if (member.IsWritten)
                Add(member.Type, inner);
            else
                _kinds.Add(inner, Unwritten);
        }
        _outer.Pop();
    }

    private static string? KindOf(Type type)
    {
        var definition = type.GetGenericTypeDefinition();
        return definition == typeof(Nullable<>) ? "optional"
            : definition == typeof(KeyValuePair<,>) ? "pair"
            : Array.IndexOf(_lists, definition) >= 0 ? "list"
            : Array.IndexOf(_sets, definition) >= 0 ? "set"
            : Array.IndexOf(_maps, definition) >= 0 ? "map"
            : IsTuple(type) ? $"tuple of {type.GetGenericArguments().Length}"
            : !IsOpenCollection(type) ? null
            : definition.GetGenericArguments().Length == 2 ? "any map"
            : CollectionsOf(type)[0] is null ? "any set"
            : "any list";
    }

    private static bool IsTuple(Type type) =>
        type.IsAssignableTo(typeof(ITuple)) && type.GetGenericArguments().Length < 8 && IsOfFramework(type);

    private static bool IsOfFramework(Type type) => Makers.IsOfDotNet(type) || Makers.IsOfAkka(type);

    private static string NameOf(string name) => name.Length == 0 ? "it" : name;

    // Those for which MessagePack has a hash code with a secret.
    private static bool IsSafeKey(Type type) => type.IsEnum
        || type.IsPrimitive || type == typeof(string) || type == typeof(Guid)
        || type == typeof(DateTime) || type == typeof(DateTimeOffset);
}
