using System.Linq.Expressions;
using Akka.Util;
using Newtonsoft.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>Writes and reads the objects of one type. Thread-safe.</summary>
/// <param name="type">The type.</param>
/// <param name="name">Its name in messages, with the quotation mark that ends it. Simple values have none.</param>
/// <param name="parts">The declared types of its members or items.</param>
internal abstract class JsonFormat(Type type, byte[]? name = null, params IEnumerable<Type> parts)
{
    private readonly Type[] _types =
        [.. parts.Concat(parts.Select(Nullable.GetUnderlyingType).OfType<Type>()).Prepend(type).Distinct()];

    public Type Type => type;

    /// <summary>The type as a number, which is cheaper to store.</summary>
    public nint Handle { get; } = type.TypeHandle.Value;

    public byte[] Name { get; } = name ?? [];

    /// <summary>Whether an object of this type may say that it equals one of another type.</summary>
    public bool MayEqualOthers { get; } = TrivialCode.MayEqualOtherTypes(type);

    /// <inheritdoc cref="TrivialCode.ComparesChains"/>
    public bool ComparesChains { get; } = TrivialCode.ComparesChains(type);

    /// <summary>Whether a converter takes the type or one of its parts. The answer can change between messages.</summary>
    public bool IsConverted(List<JsonConverter> converters)
    {
        foreach (var converter in converters)
        {
            foreach (var part in _types)
            {
                if (converter.CanConvert(part))
                    return true;
            }
        }
        return false;
    }

    /// <summary>Writes an object.</summary>
    /// <param name="output">The output. It fails if the object contains something that only Newtonsoft can write.</param>
    /// <param name="value">The object.</param>
    /// <param name="hasNumber">Whether the object gets a number, under which it can occur again.</param>
    public abstract void Write(JsonOutput output, object value, bool hasNumber);

    /// <summary>Reads the rest of an object after the name of its type.</summary>
    /// <param name="input">The input. It fails if only Newtonsoft can read the object.</param>
    /// <param name="number">The object's number; 0: none.</param>
    public virtual object? Read(JsonInput input, int number) => input.Fail<object>();

    /// <summary>Writes the beginning of an object, up to the name of its type.</summary>
    protected void WriteHead(JsonOutput output, int number)
    {
        var pen = output.LowerPen();
        pen.WriteHead(number);
        pen.Lift();
        output.WriteRaw(Name);
    }
}

/// <summary>Text, a number or another simple value where any object is allowed.</summary>
internal sealed class SimpleFormat : JsonFormat
{
    private readonly Action<JsonOutput, object> _write;

    public SimpleFormat(JsonFormats formats, Type type)
        : base(type)
    {
        var output = Expression.Parameter(typeof(JsonOutput));
        var value = Expression.Parameter(typeof(object));
        var code = JsonCode.Write(formats, output, Expression.Convert(value, type));
        _write = Expression.Lambda<Action<JsonOutput, object>>(code, output, value).Compile();
    }

    public override void Write(JsonOutput output, object value, bool hasNumber)
    {
        if (!TypedValue.IsNeedless(value))
            output.OnPossibleLoss();
        _write(output, value);
    }
}

/// <summary>An array of bytes.</summary>
internal sealed class BytesFormat(byte[] name) : JsonFormat(typeof(byte[]), name)
{
    // Newtonsoft takes a text of this length for a GUID.
    private const int GuidLength = 36;

    public override void Write(JsonOutput output, object value, bool hasNumber)
    {
        WriteHead(output, 0);
        output.WriteRaw(",\"$value\":"u8);
        output.WriteBase64((byte[])value);
        output.WriteRaw("}"u8);
    }

    public override object? Read(JsonInput input, int number)
    {
        input.Expect(",\"$value\":"u8);
        var text = input.ReadString();
        input.Expect("}"u8);
        return text is null or { Length: GuidLength } || number != 0 ? input.Fail<object>() : Convert.FromBase64String(text);
    }
}

/// <summary>An object that Akka replaces in messages, for example a reference to an actor.</summary>
internal sealed class SurrogatedFormat(JsonFormats formats, Type type) : JsonFormat(type)
{
    private readonly JsonSlot _surrogate = new(formats, typeof(ISurrogate));

    public override void Write(JsonOutput output, object value, bool hasNumber)
    {
        if (output.TryEnter(value, this))
        {
            var replaced = value is IActorRef actor ? ForeignActor.Reachable(output.System, actor) : (ISurrogated)value;
            _surrogate.Write(output, replaced.ToSurrogate(output.System), hasNumber: true);
            output.Leave();
        }
    }
}
