using System.Linq.Expressions;
using Akka.Util;

namespace ActorUdp.Json;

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

    public override void Write(JsonOutput output, object value, bool hasNumber) => _write(output, value);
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
