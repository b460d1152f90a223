using System.Collections.Immutable;
using System.Reflection.Metadata;
using System.Text;
using Akka.Util;

namespace ActorUdp.Json;

/// <summary>
/// The formats of all types. Newtonsoft's contracts decide, so that attributes have their usual effect. Types with a contract
/// that isn't supported have no format: Newtonsoft writes and reads messages that contain them. Thread-safe.
/// </summary>
/// <param name="contracts">Akka's contracts.</param>
/// <param name="plain">The plain data of these contracts.</param>
/// <param name="usesBeforeCompiling">How many messages with a type Newtonsoft handles before code for it is compiled.</param>
/// <param name="compilesAtOnce">Whether a message waits for the compiler. Otherwise, Newtonsoft continues meanwhile.</param>
internal sealed class JsonFormats(
    IContractResolver contracts, PlainData plain, int usesBeforeCompiling, Func<bool> compilesAtOnce)
{
    /// <summary>Compiling takes some ten milliseconds, which a type with fewer messages never gains back.</summary>
    public const int DefaultUsesBeforeCompiling = 200;

    // Other nodes can name any type.
    private const int MaximumTypes = 5_000;
    private const int MaximumNameLength = 1_024;

    private static readonly Type[] _collections =
        [typeof(List<>), typeof(HashSet<>), typeof(ImmutableList<>), typeof(ImmutableHashSet<>)];

    private static readonly ConcurrentDictionary<Type, string> _typeNames = new();

    private readonly ConcurrentDictionary<Type, JsonFormat?> _types = new();
    private readonly ConcurrentDictionary<Type, int> _uses = new();
    private readonly ConcurrentDictionary<string, Type> _names = new();
    private readonly DefaultSerializationBinder _binder = new();

    // For declared types. Akka's resolver must not know them before they occur, because its options may change until then.
    private readonly DefaultContractResolver _declared = new();

    private readonly Lock _gate = new();
    private Task _compiling = Task.CompletedTask;

    public PlainData Plain => plain;

    /// <summary>The name of a type in messages, as Newtonsoft writes it.</summary>
    public static string NameOf(Type type) => _typeNames.GetOrAdd(type, static item =>
    {
        // {"$type":"Line[][], Shop","$values":[]} contains the name of Line. An ordinary array of bytes has another form.
        using var writer = new StringWriter();
        var namer = JsonSerializer.Create(new() { TypeNameHandling = TypeNameHandling.Arrays });
        namer.Serialize(writer, Array.CreateInstance(item.MakeArrayType(), 0));
        var json = writer.ToString();
        var name = json["{\"$type\":\"".Length..json.LastIndexOf("\",\"$values\"", StringComparison.Ordinal)];
        return name.Remove(name.LastIndexOf("[][], ", StringComparison.Ordinal), "[][]".Length);
    });

    /// <summary>Whether values of exactly this type are allowed where it's declared.</summary>
    public bool IsSealed(Type type) => _declared.ResolveContract(type).CreatedType.IsSealed;

    /// <summary>The contract of a declared type; null: it has a converter of its own.</summary>
    public JsonContract? ContractOf(Type type) => Unconverted(_declared.ResolveContract(type));

    /// <summary>Returns null if Newtonsoft must write and read the type, at least for now.</summary>
    public JsonFormat? Of(Type type)
    {
        if (_types.TryGetValue(type, out var format))
            return format;
        if (_uses.Count >= MaximumTypes || _uses.AddOrUpdate(type, 1, static (_, uses) => uses + 1) <= usesBeforeCompiling)
            return null;
        if (compilesAtOnce())
            return _types.GetOrAdd(type, TryCreate);
        if (_types.TryAdd(type, null))
            CompileLater(type);
        return null;
    }

    /// <summary>Reads the name of a type. Returns null if Newtonsoft must read it, or knows why it's wrong.</summary>
    /// <param name="input">The input, at the beginning of the name.</param>
    /// <param name="declared">The name must be that of a subtype.</param>
    public JsonFormat? Named(JsonInput input, Type declared)
    {
        var length = input.Rest.IndexOf((byte)'"');
        if (length is < 1 or > MaximumNameLength || input.Rest[..length].Contains((byte)'\\'))
            return null;
        Span<char> name = stackalloc char[length];
        name = name[..Encoding.UTF8.GetChars(input.Rest[..length], name)];
        if (!_names.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var type))
        {
            type = _names.Count < MaximumTypes ? Resolve(name.ToString()) : null;
            if (type is null)
                return null;
            _names[name.ToString()] = type;
        }
        input.Skip(length + 1);
        return declared.IsAssignableFrom(type) ? Of(type) : null;
    }

    private static JsonContract? Unconverted(JsonContract contract) =>
        contract is { Converter: null, InternalConverter: null } ? contract : null;

    private Type? Resolve(string name)
    {
        try
        {
            return TypeName.TryParse(name, out var parsed) && parsed.AssemblyName is { } assembly
                ? _binder.BindToType(assembly.FullName, parsed.FullName)
                : null;
        }
        catch (JsonSerializationException)
        {
            return null;
        }
    }

    // One type at a time, and not on the thread pool, whose few threads deliver the messages.
    private void CompileLater(Type type)
    {
        lock (_gate)
        {
            _compiling = _compiling.ContinueWith(
                _ => _types[type] = TryCreate(type),
                CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    private JsonFormat? TryCreate(Type type)
    {
        try
        {
            return Create(type);
        }
        catch (Exception)
        {
            // Newtonsoft knows why.
            return null;
        }
    }

    private JsonFormat? Create(Type type)
    {
        if (type == typeof(object) || Unconverted(contracts.ResolveContract(type)) is not { } contract)
            return null;
        if (SimpleTypes.Contain(type))
            return new SimpleFormat(this, type);
        if (typeof(ISurrogated).IsAssignableFrom(type))
            return IsAkkas(type, typeof(ISurrogated)) ? new SurrogatedFormat(this, type) : null;
        if (typeof(ISurrogate).IsAssignableFrom(type) && !IsAkkas(type, typeof(ISurrogate)))
            return null;
        if (TypeTable.Of(contract) is not null || type.IsAssignableTo(typeof(Exception)))
            return null;
        var name = Encoding.UTF8.GetBytes(NameOf(type) + "\"");
        if (contract is JsonObjectContract members)
            return ObjectFormat.Create(this, members, name);
        if (type == typeof(byte[]))
            return new BytesFormat(name);
        var items = type.IsSZArray ? [type.GetElementType()!] : type.GetGenericArguments();
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        var format = type.IsSZArray || _collections.Contains(definition) ? typeof(ItemsFormat<>)
            : definition == typeof(Dictionary<,>) && DictionaryKey.IsSupported(items[0]) ? typeof(DictionaryFormat<,>)
            : null;
        return (JsonFormat?)(format is null ? null : Activator.CreateInstance(format.MakeGenericType(items), this, type, name));
    }

    /// <summary>Whether a method that replaces objects is Akka's. Others can notice how often they are called.</summary>
    private static bool IsAkkas(Type type, Type replacement) =>
        type.GetInterfaceMap(replacement).TargetMethods is [var method] && method.DeclaringType!.Assembly == replacement.Assembly;
}
