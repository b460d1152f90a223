using System.Collections;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Gives a member without a setter the value that was sent. If the receiver can't create that value, the member must already
/// have it. Otherwise, the message is refused. Thread-safe.
/// </summary>
internal sealed class RestoredMember(MemberShape member, ExactReader reader) : ExactMember
{
    /// <summary>Changes the copy of a member's contract.</summary>
    public static void Apply(JsonProperty property, MemberShape member, ExactReader reader)
    {
        property.Ignored = false;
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
                throw unreadable.Cause;
        }
        catch (Exception) when (target is Exception)
        {
            // A failure must reach the actor that waits for it. Akka's serializer for exceptions also leaves such parts out.
        }
        catch (Exception e)
        {
            throw member.Refusal(e.Message, e);
        }
        finally
        {
            HiddenConstructor.Reading = outer;
        }
    }

    private bool IsLost(Restorer restorer, object target, Unreadable unreadable)
    {
        if (IsOnlyWritten(unreadable.Cause))
            return false;
        if (!member.TryGet(target, out var current) || current is null)
            return true;

        // Such a getter computes a new collection each time.
        if (member.Role == MemberRole.Filled && !ReferenceEquals(current, restorer.OwnValueOf(member)))
            return false;
        return !restorer.IsTool(current) && !new SameJson(reader).Is(current, unreadable.Json);
    }

    /// <summary>Whether the application has a converter for the member that isn't meant to read.</summary>
    private bool IsOnlyWritten(Exception failure)
    {
        var converter = member.Converter ?? reader.ConverterOf(member.Declared);
        return converter is not null && (!converter.CanRead || failure is NotSupportedException or NotImplementedException);
    }

    /// <summary>Only the owner may know how to create the object.</summary>
    private bool TryReadInto(object? own, Unreadable unreadable)
    {
        if (own is null || unreadable.Json is not { } json || TrivialCode.IsOfDotNet(own.GetType()))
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

    /// <summary>A value that the receiver can't create.</summary>
    /// <param name="Json">What was sent; null: unknown.</param>
    /// <param name="Cause">The failure.</param>
    /// <param name="Outer">The reader of the message.</param>
    /// <param name="Serializer">Its serializer.</param>
    private sealed record Unreadable(string? Json, Exception Cause, JsonReader Outer, JsonSerializer Serializer);

    /// <summary>Reads the value. Akka's reader skips it, so nobody has made sure that it can be read.</summary>
    internal sealed class Attempt(MemberShape member) : ReadingConverter
    {
        public bool IsStandard => member.Converter is null;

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
                return new Unreadable(json, e, reader, serializer);
            }
            finally
            {
                HiddenConstructor.Reading = outer;
            }
        }
    }
}
