using System.Text.Json;

namespace ActorUdp.Remote.Serializers;

/// <summary>What Newtonsoft writes at the beginning of an object.</summary>
internal static class JsonHeads
{
    /// <summary>The value of <c>$id</c>, <c>$ref</c>, <c>$type</c> or <c>$values</c>, which precede the members.</summary>
    public static JsonElement? Of(JsonElement json, ReadOnlySpan<byte> name)
    {
        if (json.ValueKind != JsonValueKind.Object)
            return null;
        foreach (var property in json.EnumerateObject())
        {
            if (property.NameEquals(name))
                return property.Value;
            if (!IsHead(property))
                break;
        }
        return null;
    }

    public static bool IsHead(JsonProperty property) => property.NameEquals("$id"u8) || property.NameEquals("$type"u8);

    /// <summary>The number of the object that a reference stands for; null: the JSON is no reference.</summary>
    public static string? NumberIn(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object || json.GetPropertyCount() != 1)
            return null;
        return Of(json, "$ref"u8)?.ToString();
    }
}
