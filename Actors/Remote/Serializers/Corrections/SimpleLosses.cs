using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace ActorUdp.Remote.Serializers;

/// <summary>The part of <see cref="LossFinder"/>'s work that needs no contracts.</summary>
internal static class SimpleLosses
{
    public static void CheckSimple(CorrectedText target, JsonElement json, object value, Type declared)
    {
        if (value is string or char)
        {
            CheckText(target, JsonMarshal.GetRawUtf8Value(json), value.ToString());
        }
        else if (value is decimal { Scale: 0 } number && declared == typeof(decimal?))
        {
            // Newtonsoft adds a digit behind the point.
            target.Replace(json, number.ToString(CultureInfo.InvariantCulture));
        }
        else if (value is TimeOnly time && json.ValueKind == JsonValueKind.String)
        {
            // Newtonsoft 13.0.1 leaves the seconds out.
            if (!TimeOnly.TryParse(json.GetString(), CultureInfo.InvariantCulture, out var read) || read != time)
                target.Replace(json, $"\"{time:O}\"");
        }
        else if (value is DateOnly day && json.ValueKind == JsonValueKind.String && json.ValueEquals(""))
        {
            // Newtonsoft 13.0.1 writes the first day as an empty text, which an optional member reads as null.
            target.Replace(json, $"\"{day:O}\"");
        }
    }

    /// <summary>Keeps a text from becoming a date, and a marked number from becoming an object.</summary>
    /// <param name="target">Gets the corrections.</param>
    /// <param name="json">The JSON.</param>
    /// <param name="token">A part of a document that the application has as Newtonsoft's objects.</param>
    /// <param name="keepsMarks">Whether Akka's reader restores the numbers that its converter has marked.</param>
    public static void CheckToken(CorrectedText target, JsonElement json, JToken token, bool keepsMarks)
    {
        if (token is JObject members && json.ValueKind == JsonValueKind.Object)
        {
            foreach (var (property, member) in json.EnumerateObject().Zip(members.PropertyValues()))
                CheckToken(target, property.Value, member, keepsMarks);
        }
        else if (token is JArray items && json.ValueKind == JsonValueKind.Array)
        {
            foreach (var (element, item) in json.EnumerateArray().Zip(items))
                CheckToken(target, element, item, keepsMarks);
        }
        else if (token is JValue { Type: JTokenType.String, Value: string text } && !TypedValue.IsNeedless(text))
        {
            if (json.ValueKind == JsonValueKind.String && json.ValueEquals(text))
                target.Replace(json, ExactReader.Text.Verbatim(text));
        }
        else if (token is JValue { Value: int or float or decimal } && !keepsMarks && JsonHeads.Of(json, "$"u8) is not null)
        {
            target.Replace(json, token.ToString(Formatting.None));
        }
    }

    // UTF-8 has the replacement character for half of a surrogate pair.
    public static void CheckText(CorrectedText target, ReadOnlySpan<byte> json, ReadOnlySpan<char> text)
    {
        var replacement = "\uFFFD"u8;
        for (var at = json.IndexOf(replacement); at >= 0 && !text.IsEmpty;)
        {
            Rune.DecodeFromUtf16(text, out var rune, out var length);
            if (rune == Rune.ReplacementChar)
            {
                if (char.IsSurrogate(text[0]))
                    target.Replace(json.Slice(at, replacement.Length), JsonCorrections.Encode(text[0]));
                json = json[(at + replacement.Length)..];
                at = json.IndexOf(replacement);
            }
            text = text[length..];
        }
    }
}
