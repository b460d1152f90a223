using System.Collections;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Gives a member without a setter the value that was sent. If that fails, the message is delivered as Akka's reader delivers
/// it, and the log names the member. Thread-safe.
/// </summary>
internal sealed class RestoredMember(MemberShape member, ExactReader reader) : ExactMember
{
    private static readonly ConditionalWeakTable<MemberShape, object> _reported = [];

    /// <summary>Changes the copy of a member's contract.</summary>
    public static void Apply(JsonProperty property, MemberShape member, ExactReader reader)
    {
        property.Writable = true;
        property.Readable = false;
        property.ValueProvider = new RestoredMember(member, reader);

        // A converter would get dates and decimals in another form.
        var type = Nullable.GetUnderlyingType(member.Declared) ?? member.Declared;
        if (member.Converter is not null || !JsonCode.IsSimple(type))
            property.Converter = new Attempt(member);
    }

    public override void SetValue(object target, object? value)
    {
        var restorer = new Restorer(reader, target, member.Constructors);
        var outer = HiddenConstructor.Reading;
        try
        {
            HiddenConstructor.Reading = member;
            if (value is not Unreadable unreadable)
                restorer.Restore(member, value);
            else if (IsLost(restorer, target, unreadable) && !TryReadInto(restorer.OwnValueOf(member), unreadable))
                Report(unreadable.Cause);
        }
        catch (Exception e)
        {
            // A setter or a handler has refused a value. Akka's reader wouldn't have called it.
            Report(e);
        }
        finally
        {
            HiddenConstructor.Reading = outer;
        }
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

    private bool IsLost(Restorer restorer, object target, Unreadable unreadable)
    {
        // The application's converter only writes.
        if (unreadable.IsConverted)
            return false;
        if (!member.TryGet(target, out var current) || current is null)
            return true;
        return !restorer.IsTool(current) && !IsSame(current, unreadable.Json);
    }

    private bool IsSame(object current, string? sent) =>
        sent is not null && reader.TryWrite(current) is { } own && JToken.DeepEquals(Essence(own), Essence(sent));

    /// <summary>Only the owner may know how to create the object.</summary>
    private bool TryReadInto(object? own, Unreadable unreadable)
    {
        if (own is null || unreadable.Json is not { } json || PlainCode.IsOfDotNet(own.GetType()))
            return false;
        if (JToken.Parse(json) is not JObject sent || (string?)sent["$type"] != JsonFormats.NameOf(own.GetType()))
            return false;
        using var text = new ExactReader.Text(json, unreadable.Outer);
        var contract = reader.ContractOf(own.GetType());
        if (contract is not JsonArrayContract { CollectionItemType: { } item })
        {
            unreadable.Serializer.Populate(text, own);
            return true;
        }
        while (text.TokenType != JsonToken.StartArray)
        {
            if (!text.Read())
                return false;
        }
        return unreadable.Serializer.Deserialize(text, item.MakeArrayType()) is IEnumerable items && Items.TryFill(own, items);
    }

    private void Report(Exception cause)
    {
        if (!_reported.TryAdd(member, member))
            return;
        reader.Log.Warning(
            "{Member} arrives without the value that was sent, because that can't be restored: {Cause} Give its type a "
            + "constructor for JSON, or give the member the attribute [JsonIgnore]. This is logged once.",
            member.FullName,
            cause.Message);
    }

    /// <summary>A value that the receiver can't create.</summary>
    /// <param name="Json">What was sent; null: unknown.</param>
    /// <param name="IsConverted">Whether a converter of the member has failed.</param>
    /// <param name="Cause">The failure.</param>
    /// <param name="Outer">The reader of the message.</param>
    /// <param name="Serializer">Its serializer.</param>
    private sealed record Unreadable(
        string? Json, bool IsConverted, Exception Cause, JsonReader Outer, JsonSerializer Serializer);

    /// <summary>Reads the value. Akka's reader skips it, so nobody has made sure that it can be read.</summary>
    internal sealed class Attempt(MemberShape member) : ReadingConverter
    {
        public bool IsPlain => member.Converter is null;

        public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
        {
            // After a failure, a reader can't continue. So the value gets one of its own.
            var json = (reader as ExactReader.Text)?.TakeValue();
            using var own = json is null ? JToken.ReadFrom(reader).CreateReader() : new ExactReader.Text(json, reader);
            var outer = HiddenConstructor.Reading;
            try
            {
                HiddenConstructor.Reading = member;
                own.Read();
                return member.Converter is { CanRead: true } converter
                    ? converter.ReadJson(own, objectType, null, serializer)
                    : serializer.Deserialize(own, objectType);
            }
            catch (Exception e)
            {
                return new Unreadable(json, !IsPlain, e, reader, serializer);
            }
            finally
            {
                HiddenConstructor.Reading = outer;
            }
        }
    }
}
