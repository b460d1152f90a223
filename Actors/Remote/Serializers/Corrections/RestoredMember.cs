using System.Collections;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Gives a member without a setter the value that was sent. If the constructor has given it the same value, that object stays: it
/// may be a singleton, or have state that JSON doesn't show. Thread-safe.
/// </summary>
internal sealed class RestoredMember(MemberShape member, ExactReader reader) : ExactMember
{
    /// <summary>Changes the copy of a member's contract.</summary>
    public static void Apply(JsonProperty property, MemberShape member, ExactReader reader)
    {
        property.Writable = true;
        property.Readable = false;
        property.ValueProvider = new RestoredMember(member, reader);

        // A converter would get dates and decimals in another form.
        var type = Nullable.GetUnderlyingType(member.Declared) ?? member.Declared;
        if (member.Converter is not null || !JsonCode.IsSimple(type))
            property.Converter = new Attempt(member.Converter);
    }

    public override void SetValue(object target, object? value)
    {
        if (member.Role == MemberRole.Filled)
        {
            Fill(target, value);
            return;
        }
        member.TryGet(target, out var current);
        if (value is Unreadable unreadable)
            Refuse(current, unreadable);
        else if (!Stays(current, value))
            Store(target, current, value);
    }

    /// <summary>JSON without what only numbers and corrects it.</summary>
    private static JToken Essence(string json)
    {
        using var text = new JsonTextReader(new StringReader(json)) { DateParseHandling = DateParseHandling.None };
        var token = JToken.ReadFrom(text);
        var properties = (token as JContainer)?.Descendants().OfType<JProperty>() ?? [];
        foreach (var property in properties.Where(property => property.Name is "$id" or ['=', ..]).ToList())
            property.Remove();
        return token;
    }

    private void Fill(object target, object? value)
    {
        if (value is IEnumerable items && member.TryGet(target, out var current) && current is not null)
            Items.TryFill(current, items);
    }

    private bool Stays(object? current, object? value)
    {
        if (current is null || value is null)
            return false;
        if (current is string or ValueType)
            return current is string ? current.Equals(value) : RuntimeHelpers.Equals(current, value);
        if (current is ICollection own && value is ICollection sent && own.Count != sent.Count)
            return false;
        return IsTool(current) || (reader.TryWrite(current) is { } json && json == reader.TryWrite(value));
    }

    // A lock, a stopwatch or a stream of the receiver is better than a copy without its private state.
    private bool IsTool(object current) => PlainCode.IsOfDotNet(current.GetType())
        && current is not (IEnumerable or ValueType)
        && reader.ContractOf(current.GetType()) is JsonObjectContract contract
        && !ObjectShape.Of(contract).UsesParameters;

    private void Store(object target, object? current, object? value)
    {
        // A new collection, because others may share the initial one. It keeps the comparer.
        var field = member.Field!;
        var stored = field.GetValue(target);
        var keepsType = !field.FieldType.IsInstanceOfType(value) || current?.GetType() == value.GetType();
        if (keepsType && value is IEnumerable items)
        {
            var collection = Items.Like(stored) ?? Items.New(field.FieldType, value);
            if (collection is not null && Items.TryFill(collection, items))
                value = collection;
        }
        if (value is null || field.FieldType.IsInstanceOfType(value))
            field.SetValue(target, value);
    }

    private void Refuse(object? current, Unreadable unreadable)
    {
        // The application's converter only writes, or the getter only shows private state.
        if (unreadable.IsConverted || !member.Field!.FieldType.IsAssignableTo(member.Declared))
            return;
        if (current is not null && (IsTool(current) || IsSame(current, unreadable.Json)))
            return;
        throw new JsonSerializationException(
            $"{member.FullName} would arrive changed, because its value can't be read. Give its type a constructor for JSON, or "
            + "give the member the attribute [JsonIgnore].",
            unreadable.Cause);
    }

    // If that isn't known, the message is delivered.
    private bool IsSame(object current, string? sent) =>
        sent is null || reader.TryWrite(current) is not { } own || JToken.DeepEquals(Essence(own), Essence(sent));

    /// <summary>A value that the receiver can't create.</summary>
    /// <param name="Json">What was sent; null: unknown.</param>
    /// <param name="IsConverted">Whether a converter of the member has failed.</param>
    /// <param name="Cause">The failure.</param>
    private sealed record Unreadable(string? Json, bool IsConverted, Exception Cause);

    /// <summary>Reads the value. Akka's reader skips it, so nobody has made sure that it can be read.</summary>
    internal sealed class Attempt(JsonConverter? converter) : ReadingConverter
    {
        public bool IsPlain => converter is null;

        public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
        {
            // After a failure, a reader can't continue. So the value gets one of its own.
            var json = (reader as ExactReader.Text)?.TakeValue();
            using var own = json is null ? JToken.ReadFrom(reader).CreateReader() : new ExactReader.Text(json, reader);
            try
            {
                own.Read();
                return converter is { CanRead: true }
                    ? converter.ReadJson(own, objectType, null, serializer)
                    : serializer.Deserialize(own, objectType);
            }
            catch (Exception e)
            {
                return new Unreadable(json, !IsPlain, e);
            }
        }
    }
}
