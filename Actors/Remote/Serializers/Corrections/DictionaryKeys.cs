using System.Collections;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// JSON only has texts as keys, and Newtonsoft takes some of them for its own. Exact JSON replaces such a key by a text that
/// contains the key's exact JSON.
/// </summary>
internal static class DictionaryKeys
{
    private const string Prefix = "$key:";

    public static bool NeedsEncoding(object key, Type declared)
    {
        if (key is not string text)
            return declared == typeof(object);
        return text is "$id" or "$ref" or "$type" or "$values" || text.StartsWith(Prefix, StringComparison.Ordinal);
    }

    public static string Encode(byte[] exact) => Prefix + Convert.ToBase64String(exact);

    /// <summary>Gives a dictionary that was read its real keys, and keeps their order.</summary>
    public static void Decode(IDictionary dictionary, Func<byte[], object> read)
    {
        if (!dictionary.Keys.Cast<object>().Any(IsEncoded))
            return;
        var entries = EntriesOf(dictionary);
        dictionary.Clear();
        foreach (var (key, value) in entries)
            dictionary[IsEncoded(key) ? read(Convert.FromBase64String(((string)key)[Prefix.Length..])) : key] = value;
    }

    /// <summary>In the order in which Newtonsoft writes them.</summary>
    public static List<DictionaryEntry> EntriesOf(object dictionary)
    {
        List<DictionaryEntry> entries = [];
        if (dictionary is IDictionary untyped)
        {
            foreach (DictionaryEntry entry in untyped)
                entries.Add(entry);
            return entries;
        }
        foreach (var pair in (IEnumerable)dictionary)
        {
            var type = pair.GetType();
            if (type.GetProperty(nameof(DictionaryEntry.Key))?.GetValue(pair) is { } key)
                entries.Add(new(key, type.GetProperty(nameof(DictionaryEntry.Value))?.GetValue(pair)));
        }
        return entries;
    }

    private static bool IsEncoded(object key) => key is string text && text.StartsWith(Prefix, StringComparison.Ordinal);
}
