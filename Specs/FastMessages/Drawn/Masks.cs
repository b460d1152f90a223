using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Specs.FastMessages.Drawn;

/// <summary>A converter that hides a part of the values of one type, while it writes or reads them.</summary>
public class Mask(Type target, bool reads) : JsonConverter
{
    /// <summary>Texts that begin with it are masked.</summary>
    public const string Number = "4111";

    public static Type[] Targets => [typeof(Card), typeof(string), typeof(long), typeof(Level)];

    public Type Target => target;

    public override bool CanRead => reads;

    public override bool CanWrite => !reads;

    public static object? Apply(object? value) => value switch
    {
        Card card => new Card(card.Number[^2..]),
        string text when text.StartsWith(Number, StringComparison.Ordinal) => "****",
        long number => number % 100,
        Level.Secret => Level.High,
        Grade.Secret => Grade.High,
        _ => value,
    };

    public override bool CanConvert(Type objectType) => (Nullable.GetUnderlyingType(objectType) ?? objectType) == target;

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer)
    {
        var masked = Apply(value);
        if (masked is Card card)
            new JObject { ["$type"] = ActorUdp.FastMessages.TypeNames.Of(target), ["Number"] = card.Number }.WriteTo(writer);
        else
            writer.WriteValue(masked);
    }

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        var token = JToken.Load(reader);
        if (token.Type == JTokenType.Null)
            return null;

        // Newtonsoft parses a text that looks like a time before a converter sees it.
        if (token.Type == JTokenType.Date)
            return token.ToString(Formatting.None).Trim('"');
        return Apply(target == typeof(Card) ? new Card((string)token["Number"]!) : token.ToObject(target, new JsonSerializer()));
    }

    public override string ToString() => $"a mask that {(reads ? "reads" : "writes")} {target.Name}";
}

public sealed class CardMask() : Mask(typeof(Card), reads: false);

public sealed class TextMask() : Mask(typeof(string), reads: false);

public sealed class ReadingTextMask() : Mask(typeof(string), reads: true);

public sealed class GradeMask() : Mask(typeof(Grade), reads: false);

/// <summary>Has Akka's contracts, and lets a spec change them.</summary>
public sealed class OwnResolver(Action<JsonContract> change) : DefaultContractResolver
{
    public static OwnResolver With(Mask mask) => new(contract =>
    {
        if (mask.CanConvert(contract.UnderlyingType))
            contract.Converter = mask;
    });

    protected override JsonContract CreateContract(Type objectType)
    {
        var contract = base.CreateContract(objectType);
        change(contract);
        return contract;
    }

    protected override JsonProperty CreateProperty(MemberInfo member, MemberSerialization memberSerialization)
    {
        var property = base.CreateProperty(member, memberSerialization);
        property.Writable |= member is PropertyInfo { CanWrite: true };
        return property;
    }
}
