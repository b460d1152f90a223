using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;
using Newtonsoft.Json.Linq;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>
/// Creates random messages. All their fields have random values, whatever the constructors do.
/// The same seed creates the same message.
/// </summary>
internal sealed class JsonGenerator
{
    private const BindingFlags Fields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly string[] _texts =
    [
        "", " ", "x", "Ada Lovelace", "$id", "$type", "$ref", "2026-12-21T10:11:12Z",
        "2026-12-21T10:11:12.5+02:00", "/Date(1234)/", "I5", "null",
        "\"quoted\" \\ and 'single' </script>", "\t\r\n\b\f\0\u001f\u007f\u0085\u2028\u2029",
        "äöü ß €", "😀 𝄞", "\ud83d", "\ude00 and \ud83d", "[1,2]", "{}",
        "12", "1.5", "true", "Green", new('a', 300), new('é', 3_000),
    ];

    private static readonly long[] _numbers =
        [
            0, 1, -1, 9, 10, 255, -128, short.MaxValue, int.MinValue, int.MaxValue,
            uint.MaxValue, long.MinValue, long.MaxValue, 1_234_567_890_123,
        ];

    private static readonly double[] _doubles =
    [
        0, -0.0, 1, -1.5, 0.1, 1e15, 1e16, 1e21, 1.5e-7, 1e-17, 123456789.123, double.NaN,
        double.PositiveInfinity, double.NegativeInfinity, double.MaxValue,
        double.MinValue, double.Epsilon, float.MaxValue, 2.2250738585072014E-308, Math.PI,
    ];

    private static readonly decimal[] _decimals =
        [
            0, 0.00m, 1, 1.50m, -3, decimal.MaxValue, decimal.MinValue,
            0.0000000000000000000000000001m, 79228162514264337593543950.335m, 100,
        ];

    // For members of type object, and for open generic types.
    private static readonly Type[] _simple =
    [
        typeof(string), typeof(int), typeof(long), typeof(double), typeof(float),
        typeof(decimal), typeof(bool), typeof(DateTime), typeof(Guid), typeof(Color),
        typeof(byte), typeof(char), typeof(TimeSpan), typeof(IActorRef), typeof(byte[]),
        typeof(Point), typeof(Retry), typeof(Line), typeof(object),
    ];

    private static readonly Type[] _samples =
    [
        .. typeof(Line).Assembly.GetExportedTypes().Where(type =>
            type.Namespace == typeof(Line).Namespace && !type.IsNested && !type.Name.EndsWith("Spec"))
            .SelectMany(type => type.IsGenericTypeDefinition ? _simple.Select(item => type.MakeGenericType(item)) : [type])
            .Where(type => !type.IsAbstract && !type.IsEnum),
    ];

    private static readonly Type[] _messages =
    [
        .. _samples, .. _simple, typeof(List<object>), typeof(object[]), typeof(Line[][]),
        typeof(Dictionary<string, object>), typeof(Tuple<string, long, Line>),
        typeof((int, string, Point?)),
        typeof(KeyValuePair<string, Line>),
        new { Id = "", Number = 1, At = default(DateTime), Lines = new List<Line>() }.GetType(),
        typeof(HashSet<Color>), typeof(Queue<Line>), typeof(Lazy<int>), typeof(Func<int>),
        typeof(Exception), typeof(FSharpOption<string>),
        typeof(FSharpList<int>), typeof(FSharpRef<Line>), typeof(FSharpResult<int, string>),
    ];

    private readonly int _seed;
    private readonly Random _random;
    private readonly IActorRef[] _actors;
    private readonly Dictionary<Type, Func<object>> _creators;
    private readonly List<object> _known = [];
    private int _left = 60;

    public JsonGenerator(int seed, IActorRef[] actors)
    {
        _seed = seed;
        _random = new Random(seed);
        _actors = actors;
        _creators = new Dictionary<Type, Func<object>>
        {
            [typeof(string)] = Text,
            [typeof(bool)] = () => Often,
            [typeof(char)] = () => (char)_random.Next(Often ? 0x80 : 0x2100),
            [typeof(sbyte)] = () => (sbyte)Long(),
            [typeof(byte)] = () => (byte)Long(),
            [typeof(short)] = () => (short)Long(),
            [typeof(ushort)] = () => (ushort)Long(),
            [typeof(int)] = () => Often ? _random.Next(-1_000, 1_000) : (int)Long(),
            [typeof(uint)] = () => (uint)Long(),
            [typeof(long)] = () => Long(),
            [typeof(ulong)] = () => (ulong)Long(),
            [typeof(float)] = () => (float)Double(),
            [typeof(double)] = () => Double(),
            [typeof(decimal)] = () => Often ? Decimal() : Pick(_decimals),
            [typeof(Half)] = () => (Half)Double(),
            [typeof(BigInteger)] = () => new BigInteger(Long()) * Long(),
            [typeof(DateTime)] = () => Time(),
            [typeof(DateTimeOffset)] = () => new DateTimeOffset(
                new DateTime(Time().Ticks / 2) + TimeSpan.FromDays(1), TimeSpan.FromMinutes(_random.Next(-800, 800))),
            [typeof(DateOnly)] = () => DateOnly.FromDateTime(Time()),
            [typeof(TimeOnly)] = () => TimeOnly.FromDateTime(Time()),
            [typeof(TimeSpan)] = () => Often ? TimeSpan.FromMilliseconds(_random.Next()) : new TimeSpan(Long()),
            [typeof(Guid)] = () => Often ? new Guid(_random.Next(), 1, 2, [3, 4, 5, 6, 7, 8, 9, 10]) : default,
            [typeof(IActorRef)] = () => Pick(_actors),
            [typeof(ActorPath)] = () => Pick(_actors).Path,
            [typeof(Address)] = () => new Address("akka.tcp", "s", "host", _random.Next(1, 9_999)),
            [typeof(Props)] = () => Props.Create<RemoteNode.EchoActor>(),
            [typeof(Uri)] = () => Often ? new Uri("http://localhost/?a=b c&ä") : new Uri("a/b?c=ä", UriKind.Relative),
            [typeof(Version)] = () => Often ? new Version(1, 2, 3, 4) : new Version(1, 2),
            [typeof(Type)] = () => typeof(List<Line>),
            [typeof(CultureInfo)] = () => CultureInfo.InvariantCulture,
            [typeof(Exception)] = () => new InvalidOperationException((string)Text(), new ArgumentException("inner")),
            [typeof(Lazy<int>)] = () => new Lazy<int>(() => 5),
            [typeof(Array)] = () => new[] { 1, 2 },
            [typeof(Enum)] = () => Color.Green,
            [typeof(ValueType)] = () => new Point(1, 2),
            [typeof(JToken)] = () => new JValue(Text()),
            [typeof(Func<int>)] = () => new Func<int>(() => 5),
        };
    }

    private bool Often => _random.Next(4) != 0;

    /// <summary>A message. Some can't be serialized or deserialized. Consecutive seeds create all types in turn.</summary>
    public object Message() => Create(_messages[_seed % _messages.Length]) ?? "none";

    private object? Create(Type type)
    {
        if ((!type.IsValueType || Nullable.GetUnderlyingType(type) is not null) && _random.Next(6) == 0)
            return null;
        if (type.IsSubclassOf(typeof(Delegate)))
            return _creators.GetValueOrDefault(type)?.Invoke();
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (_creators.TryGetValue(type, out var create))
            return create();
        if (type.IsEnum)
            return Enum.ToObject(type, _random.Next(-1, 9));
        if (type == typeof(object))
            return Create(Pick(_left-- > 0 && Often ? _messages : _simple[..11]));

        // Objects that occur several times in a message are written once.
        object[] known = [.. _known.Where(type.IsInstanceOfType)];
        if (!type.IsValueType && known.Length > 0 && _random.Next(4) == 0)
            return Pick(known);
        if (_left-- < 0 && !type.IsValueType)
            return null;
        if (type.IsArray)
            return CreateArray(type);
        if (typeof(IEnumerable).IsAssignableFrom(type))
            return type.Assembly == GetType().Assembly ? FillCollection(Activator.CreateInstance(type)!) : CreateCollection(type);
        if (type.IsAbstract)
            return _samples.Where(type.IsAssignableFrom).ToArray() is [_, ..] found ? Create(Pick(found)) : null;
        var value = RuntimeHelpers.GetUninitializedObject(type);
        if (!type.IsValueType)
            _known.Add(value);
        for (var level = type; level is not null && level != typeof(object); level = level.BaseType)
        {
            foreach (var field in level.GetFields(Fields))
            {
                if (!field.FieldType.IsPointer)
                    field.SetValue(value, Create(field.FieldType));
            }
        }
        return value;
    }

    private Array CreateArray(Type type)
    {
        var item = type.GetElementType()!;
        var array = Array.CreateInstance(item, [.. Enumerable.Range(0, type.GetArrayRank()).Select(_ => _random.Next(4))]);
        var indices = new int[array.Rank];
        if (array.Length > 0)
            array.SetValue(Create(item), indices);
        if (array.Rank == 1)
        {
            for (var i = 1; i < array.Length; i++)
                array.SetValue(Create(item), i);
        }
        return array;
    }

    private object FillCollection(object collection)
    {
        if (collection is MyTable table)
            table["key"] = (Line?)Create(typeof(Line));
        else if (collection is IList list)
            list.Add(Create(list.GetType().BaseType!.GetGenericArguments()[0]));
        return collection;
    }

    /// <summary>Creates a collection of the framework from an array or a dictionary.</summary>
    private object? CreateCollection(Type type)
    {
        var items = type.GetGenericArguments();
        if (items.Length == 0)
            return type.IsAssignableFrom(typeof(ArrayList)) ? new ArrayList(CreateArray(typeof(object[]))) : null;
        object source;
        if (items.Length == 2)
        {
            var table = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(items))!;
            for (var i = _random.Next(4); i > 0; i--)
            {
                if (Create(items[0]) is { } key)
                    table[key] = Create(items[1]);
            }
            source = table;
        }
        else
        {
            source = CreateArray(items[0].MakeArrayType());
        }
        if (type.IsInstanceOfType(source) && (items.Length == 2 || Often))
            return source;
        if (type.IsInterface)
            type = (type.Name.Contains("Set") ? typeof(HashSet<>) : typeof(List<>)).MakeGenericType(items);
        if (type.GetConstructors().FirstOrDefault(c =>
            c.GetParameters() is [var only] && only.ParameterType.IsInstanceOfType(source)) is { } constructor)
        {
            return constructor.Invoke([source]);
        }
        var factory = type.Namespace == typeof(FSharpList<>).Namespace
            ? type.Assembly.GetType($"{type.Namespace}.{type.Name[6..^2]}Module")!.GetMethod("OfSeq")
            : type.Assembly.GetType($"{type.Namespace}.{type.Name[..^2]}")?.GetMethods()
                .FirstOrDefault(m => m.Name == "CreateRange" && m.GetParameters() is [{ ParameterType.Name: "IEnumerable`1" }]);
        return factory?.MakeGenericMethod(items).Invoke(null, [source]);
    }

    private object Text() => _random.Next(8) switch
    {
        0 or 1 or 2 => Pick(_texts),
        3 => new string([.. Enumerable.Range(0, _random.Next(40)).Select(_ => (char)_random.Next(0x10000))]),
        _ => new string([.. Enumerable.Range(0, _random.Next(40)).Select(_ => (char)_random.Next(' ', '~'))]),
    };

    private long Long() => Often ? _random.NextInt64(-1L << _random.Next(63), 1L << _random.Next(62)) : Pick(_numbers);

    // Those with few digits have code of their own.
    private decimal Decimal() => Often
        ? new(_random.Next(1 << _random.Next(31)), 0, 0, !Often, (byte)_random.Next(10))
        : new(_random.Next(), _random.Next(), _random.Next(2), Often, (byte)_random.Next(29));

    private double Double() => _random.Next(3) switch
    {
        0 => Pick(_doubles),
        1 => BitConverter.Int64BitsToDouble(_random.NextInt64()),
        _ => _random.Next(100_000) / 100.0,
    };

    private DateTime Time()
    {
        var ticks = _random.NextInt64(DateTime.MaxValue.Ticks);
        return _random.Next(6) switch
        {
            0 => DateTime.MinValue,
            1 => DateTime.MaxValue,
            _ => new DateTime(
                ticks - (ticks % Pick([1L, 10, 1_000, 10_000, 1_000_000, TimeSpan.TicksPerSecond])),
                (DateTimeKind)_random.Next(3)),
        };
    }

    private T Pick<T>(T[] values) => values[_random.Next(values.Length)];
}
