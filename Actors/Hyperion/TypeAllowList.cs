using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Reflection;
using System.Reflection.Metadata;
using System.Text.RegularExpressions;
using Hyperion;

namespace ActorUdp.Hyperion;

/// <summary>The types that may be serialized and deserialized, by name without version. Immutable; thread-safe.</summary>
internal sealed partial class TypeAllowList : ITypeFilter
{
    private static readonly TypeNameParseOptions _options = new() { MaxNodes = 200 };

    private readonly FrozenSet<string> _names;

    private TypeAllowList(IEnumerable<Type> types) =>
        _names = types.SelectMany(NeededFor).Select(type => WithoutVersions(type.AssemblyQualifiedName!))
            .ToFrozenSet(StringComparer.Ordinal);

    /// <param name="types">Assembly-qualified names, with or without versions.</param>
    /// <exception cref="ConfigurationException">A type does not exist.</exception>
    public static TypeAllowList Of(IEnumerable<string> types) => new(types.Select(name =>
        Type.GetType(name, throwOnError: false)
        ?? throw new ConfigurationException(
            $"allowed-types names '{name}', which is no type of this process; write \"Namespace.Type, Assembly\".")));

    /// <inheritdoc/>
    public bool IsAllowed(string typeName)
    {
        var name = WithoutVersions(typeName);
        return _names.Contains(name) || (TypeName.TryParse(name, out var type, _options) && IsAllowed(type));
    }

    private bool IsAllowed(TypeName type)
    {
        if (_names.Contains(type.AssemblyQualifiedName))
            return true;
        if (type.IsArray)
            return IsAllowed(type.GetElementType());
        return type.IsConstructedGenericType
            ? CommonTypes.Contains(type.GetGenericTypeDefinition().FullName) && type.GetGenericArguments().All(IsAllowed)
            : type.IsSimple && CommonTypes.Contains(type.FullName);
    }

    /// <summary>
    /// A listed type, and the enums, interfaces and abstract classes of its members. They are names in other types, or numbers.
    /// </summary>
    private static IEnumerable<Type> NeededFor(Type listed)
    {
        // Hyperion writes its private parts.
        if (listed == typeof(Uri))
            return listed.Assembly.GetTypes().Where(type => type.FullName!.StartsWith("System.Uri", StringComparison.Ordinal));
        var needed = new HashSet<Type> { listed };
        for (var type = listed; type is not null; type = type.BaseType)
        {
            foreach (var field in type.GetFields(
                BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            {
                needed.UnionWith(PartsOf(field.FieldType).Where(part =>
                    part.IsEnum || part.IsInterface || (part.IsAbstract && part.Assembly == listed.Assembly)));
            }
        }
        return needed;
    }

    private static IEnumerable<Type> PartsOf(Type type) =>
        [type, .. (type.HasElementType ? [type.GetElementType()!] : type.GetGenericArguments()).SelectMany(PartsOf)];

    /// <summary>
    /// Hyperion names types in full when it writes and without versions when it reads, with a mark for the core library.
    /// </summary>
    private static string WithoutVersions(string name) => Versions().Replace(name, "");

    [GeneratedRegex(", Version=[^,\\]]*|, Culture=[^,\\]]*|, PublicKeyToken=[^,\\]]*|,%core%", RegexOptions.CultureInvariant)]
    private static partial Regex Versions();
}

/// <summary>
/// Types that messages of all applications contain, and that can't do harm whatever another node puts into them. Generic ones are
/// allowed with allowed arguments.
/// </summary>
/// <remarks>
/// Hyperion sets private members to any value. So types are missing whose code trusts them, for example <see cref="Uri"/> and
/// <see cref="Memory{T}"/>, which access memory without checks, and all that contain delegates.
/// </remarks>
internal static class CommonTypes
{
    private static readonly FrozenSet<string> _names = new[]
    {
        // Values
        typeof(object), typeof(string), typeof(bool), typeof(char), typeof(byte),
        typeof(sbyte), typeof(short), typeof(ushort), typeof(int), typeof(uint),
        typeof(long), typeof(ulong), typeof(Int128), typeof(UInt128), typeof(BigInteger),
        typeof(Half), typeof(float), typeof(double), typeof(decimal),
        typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly),
        typeof(TimeSpan), typeof(Guid), typeof(Version), typeof(Nullable<>),

        // The digits of a BigInteger
        typeof(nuint), typeof(NativeNumber),

        // Pairs and more
        typeof(DictionaryEntry), typeof(KeyValuePair<,>),
        typeof(ValueTuple<>), typeof(ValueTuple<,>), typeof(ValueTuple<,,>),
        typeof(ValueTuple<,,,>), typeof(ValueTuple<,,,,>), typeof(ValueTuple<,,,,,>),
        typeof(ValueTuple<,,,,,,>), typeof(ValueTuple<,,,,,,,>),
        typeof(Tuple<>), typeof(Tuple<,>), typeof(Tuple<,,>), typeof(Tuple<,,,>),
        typeof(Tuple<,,,,>), typeof(Tuple<,,,,,>), typeof(Tuple<,,,,,,>),
        typeof(Tuple<,,,,,,,>),

        // Collections
        typeof(List<>), typeof(LinkedList<>), typeof(Queue<>), typeof(Stack<>), typeof(HashSet<>), typeof(SortedSet<>),
        typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(SortedList<,>),
        typeof(ConcurrentDictionary<,>), typeof(ConcurrentQueue<>),
        typeof(Collection<>), typeof(ReadOnlyCollection<>), typeof(ReadOnlyDictionary<,>),
        typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(ImmutableQueue<>),
        typeof(ImmutableStack<>), typeof(ImmutableHashSet<>),
        typeof(ImmutableSortedSet<>), typeof(ImmutableDictionary<,>), typeof(ImmutableSortedDictionary<,>),

        // Failures
        typeof(Exception), typeof(AggregateException), typeof(ArgumentException),
        typeof(ArgumentNullException), typeof(ArgumentOutOfRangeException),
        typeof(FormatException), typeof(InvalidOperationException), typeof(IOException),
        typeof(KeyNotFoundException), typeof(NotSupportedException),
        typeof(NullReferenceException), typeof(OperationCanceledException),
        typeof(TaskCanceledException), typeof(TimeoutException), typeof(AskTimeoutException),

        // As arguments of others
        typeof(IEnumerable<>), typeof(ICollection<>), typeof(IList<>), typeof(ISet<>), typeof(IDictionary<,>),
        typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>), typeof(IReadOnlySet<>), typeof(IReadOnlyDictionary<,>),

        // Akka writes references to actors and addresses in this form.
        typeof(IActorRef), typeof(ActorRefBase.Surrogate), typeof(Nobody.NobodySurrogate),
        typeof(ActorPath), typeof(ActorPath.Surrogate), typeof(Address), typeof(Address.AddressSurrogate),
    }
    .Select(type => type.FullName!)

    // The compiler's types for collection expressions such as [1, 2].
    .Concat(["<>z__ReadOnlyArray`1", "<>z__ReadOnlyList`1", "<>z__ReadOnlySingleElementList`1"])
    .ToFrozenSet(StringComparer.Ordinal);

    /// <param name="name">The full name without the assembly, which differs between versions of .NET.</param>
    public static bool Contains(string name) => _names.Contains(name);
}
