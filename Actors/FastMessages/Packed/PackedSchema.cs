using System.Numerics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using ActorUdp.FastMessages.Contracts;
using MemoryPack;

namespace ActorUdp.FastMessages.Packed;

/// <summary>
/// A hash of all that determines MemoryPack's format of a type: the version of the library, and the members with their order,
/// types and attributes, including those of types inside it. A difference that doesn't matter only makes nodes use another
/// format. Immutable.
/// </summary>
internal sealed class PackedSchema
{
    // Types that refer to others many times would take long.
    private const int MaximumLength = 1 << 20;

    private readonly StringBuilder _text = new();
    private readonly HashSet<Type> _types = [];
    private readonly Stack<Type> _outer = new();

    /// <exception cref="UnfitTypeException">
    /// MemoryPack would carry something else than JSON, or the type can contain itself. MemoryPack doesn't limit how deep
    /// received objects are, so another node could overflow the stack.
    /// </exception>
    public PackedSchema(Type type)
    {
        // The layout of structs in memory depends on the runtime and the processor.
        _text.Append($"{Libraries.VersionOf(typeof(MemoryPackSerializer))} {Environment.Version.Major} {IntPtr.Size} ");
        Add(type);
        Hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(_text.ToString())));
        Types = new(_types);
    }

    public string Hash { get; }

    public ContainedTypes Types { get; }

    /// <summary>Returns the <see cref="Hash"/> of a type.</summary>
    public static string Of(Type type) => new PackedSchema(type).Hash;

    /// <summary>Whether MemoryPack writes a type with its own or generated code. Any other may write anything.</summary>
    private static bool HasKnownFormatter(Type type)
    {
        var find = typeof(PackedSchema).GetMethod(nameof(FormatterOf), BindingFlags.Static | BindingFlags.NonPublic)!;
        var formatter = find.MakeGenericMethod(type).Invoke(null, null)!.GetType();
        if (PackedMembers.IsOfMemoryPack(formatter))
            return true;
        var attribute = type.GetCustomAttribute<MemoryPackableAttribute>(inherit: false);
        var isGenerated = attribute is { GenerateType: not GenerateType.NoGenerate };
        return isGenerated && formatter.DeclaringType?.HasSameMetadataDefinitionAs(type) == true;
    }

    private static IMemoryPackFormatter<T> FormatterOf<T>()
    {
        using var state = MemoryPackReaderOptionalStatePool.Rent(null);
        using var reader = new MemoryPackReader(ReadOnlySpan<byte>.Empty, state);
        return reader.GetFormatter<T>();
    }

    private static IEnumerable<CustomAttributeData> AttributesOf(MemberInfo member) => member.CustomAttributes.Where(
        one => PackedMembers.IsOfMemoryPack(one.AttributeType) || one.AttributeType == typeof(FieldOffsetAttribute));

    private void Add(Type type)
    {
        if (_text.Length > MaximumLength)
            throw new UnfitTypeException("it has too many members");
        _types.Add(type);
        if (type == typeof(IActorRef))
        {
            _text.Append("actor");
            return;
        }
        if (!HasKnownFormatter(type))
            throw new UnfitTypeException($"{type} has a formatter of its own for MemoryPack");
        if (type.IsArray)
        {
            _text.Append($"[{type.GetArrayRank()}]");
            Add(type.GetElementType()!);
        }
        else if (type.IsEnum)
        {
            _text.Append($"{Enum.GetUnderlyingType(type).Name}({EnumValues.Of(type)})");
        }
        else if (Makers.IsOfDotNet(type))
        {
            AddOfDotNet(type);
        }
        else
        {
            AddObject(type);
        }
    }

    private void AddOfDotNet(Type type)
    {
        // MemoryPack writes the unused part of its buffer instead of the number.
        if (type == typeof(BigInteger))
            throw new UnfitTypeException($"MemoryPack changes values of type {type}");
        _text.Append($"{type.Namespace}.{type.Name} {type.Assembly.GetName().Version}");

        // MemoryPack copies the ticks of local times.
        if (type == typeof(DateTime))
            _text.Append(TimeZoneInfo.Local.ToSerializedString());
        foreach (var argument in type.GetGenericArguments())
        {
            _text.Append('<');
            Add(argument);
        }
    }

    private void AddObject(Type type)
    {
        if (_outer.Contains(type))
            throw new UnfitTypeException($"{type} can contain itself");
        PackedMembers.Check(type);
        _outer.Push(type);
        _text.Append('{');
        if (PackedMembers.IsCopied(type))
            AddMemory(type);
        if (type.IsDefined(typeof(MemoryPackableAttribute), inherit: false))
            AddGeneratedCode(type);
        _text.Append('}');
        _outer.Pop();
    }

    private void AddMemory(Type type)
    {
        var layout = type.StructLayoutAttribute!;
        _text.Append($"{layout.Value} {layout.Pack} {layout.Size}");
        foreach (var field in type.GetFields(PackedMembers.Declared).OrderBy(field => field.MetadataToken))
            AddMember(field);
    }

    private void AddGeneratedCode(Type type)
    {
        // The generator has the version of the library that the type was compiled with.
        var library = typeof(MemoryPackSerializer).Assembly.GetName().Name;
        _text.Append(Array.Find(type.Assembly.GetReferencedAssemblies(), assembly => assembly.Name == library)?.Version);
        foreach (var level in PackedMembers.LevelsOf(type))
        {
            // The fields include those of properties, and so give the order of both.
            var fields = level.GetFields(PackedMembers.Declared).OrderBy(field => field.MetadataToken);
            _text.Append('/').AppendJoin(',', AttributesOf(level)).AppendJoin(',', fields.Select(field => field.Name));
        }

        // The cases of a union have the members of their base class.
        if (type.IsAbstract)
        {
            foreach (var @case in PackedMembers.CasesOf(type))
                Add(@case);
            return;
        }
        foreach (var member in PackedMembers.Of(type))
            AddMember(member);
    }

    private void AddMember(MemberInfo member)
    {
        // A property that overrides another one has the position of that one.
        var overrides = member is PropertyInfo { GetMethod: { } getter } && getter.GetBaseDefinition() != getter;
        _text.Append(overrides ? ";override " : ";").Append(member.Name).AppendJoin(',', AttributesOf(member)).Append(':');
        Add(PackedMembers.TypeOf(member));
    }
}
