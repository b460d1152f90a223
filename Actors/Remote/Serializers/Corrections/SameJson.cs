using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Like <see cref="SameValues"/>, for a value that the receiver only has as JSON.</summary>
internal readonly struct SameJson(ExactReader reader)
{
    /// <param name="current">The receiver's object.</param>
    /// <param name="sent">The exact JSON of the sender's; null: unknown.</param>
    public bool Is(object current, string? sent) =>
        sent is not null && reader.TryWrite(current) is { } own && Are(Parse(own), Parse(sent));

    private static JToken Parse(string json)
    {
        using var text = new JsonTextReader(new StringReader(json)) { DateParseHandling = DateParseHandling.None };
        return JToken.ReadFrom(text);
    }

    private static bool IsReference(JToken? json) => json is JObject members && members.ContainsKey("$ref");

    private bool Are(JToken? own, JToken? sent)
    {
        // The object was compared where it first occurred.
        if (IsReference(own) || IsReference(sent))
            return own is not null && sent is not null;
        if (own is JObject ownMembers && sent is JObject sentMembers)
            return HaveSameMembers(ownMembers, sentMembers);
        if (own is not JArray ownItems || sent is not JArray sentItems)
            return JToken.DeepEquals(own, sent);
        var self = this;
        return ownItems.Count == sentItems.Count && ownItems.Zip(sentItems).All(pair => self.Are(pair.First, pair.Second));
    }

    private bool HaveSameMembers(JObject own, JObject sent)
    {
        var type = own["$type"] is JValue { Value: string typeName } ? Type.GetType(typeName) : null;
        var shape = type is not null && reader.ContractOf(type) is JsonObjectContract contract ? ObjectShape.Of(contract) : null;
        if (shape is { IsTool: true })
            return true;
        foreach (var name in own.Properties().Concat(sent.Properties()).Select(property => property.Name).Distinct())
        {
            var isNumberOrZero = name is "$id" or ['=', _, ..];
            if (!isNumberOrZero && shape?.Named(name) is not { IsComputedAnew: true } && !Are(own[name], sent[name]))
                return false;
        }
        return true;
    }
}
