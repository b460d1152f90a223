using System.Globalization;

namespace ActorUdp.Configuration;

/// <summary>Turns the flat values of .NET's configuration into a section <c>actor-udp</c>.</summary>
/// <param name="keys">The keys, by the names of their properties.</param>
internal sealed class BoundValues(Dictionary<string, SettingKey> keys)
{
    /// <param name="values">The values, by their paths.</param>
    /// <param name="problems">Receives the names that are unknown, or are there in two spellings.</param>
    public Config ToSection(IEnumerable<KeyValuePair<string, string?>> values, List<ConfigurationProblem> problems)
    {
        List<Entry> entries = [];

        // Sections have no value.
        foreach (var (path, value) in values.Where(pair => pair.Value is not null))
        {
            if (Read(path, value!) is { } entry)
                entries.Add(entry);
            else
                problems.Add(Error(path, "is no setting. Pass section.AsEnumerable(makePathsRelative: true), with the names of UdpSettings"));
        }
        List<string> lines = [];
        foreach (var setting in entries.GroupBy(entry => entry.Key))
        {
            if (HoconOf([.. setting]) is { } hocon)
                lines.Add($"{setting.Key.Name} = {hocon}");
            else
                problems.Add(Error(setting.First().Path, $"is also set as {setting.Last().Path}. Use one spelling"));
        }
        return ConfigurationFactory.ParseString(string.Join('\n', lines));
    }

    private Entry? Read(string path, string value)
    {
        var parts = path.Split(':');
        var isItem = int.TryParse(parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var index);
        var name = DotNetSpelling.Simplify(string.Join('.', isItem ? parts[..^1] : parts));
        var key = keys.FirstOrDefault(one => Matches(one.Key) || Matches(one.Value.Name)).Value;
        return key is null ? null : new(key, path, isItem ? index : null, value);

        bool Matches(string known) => DotNetSpelling.Simplify(known) == name;
    }

    /// <returns>Null if the entries contradict each other.</returns>
    private static string? HoconOf(Entry[] entries)
    {
        // An empty list of one file may get its items from another.
        var items = Array.FindAll(entries, entry => entry.Index is not null);
        if (items.Length > 0 && entries.Except(items).All(entry => entry.Value.Length == 0))
            return DotNetSpelling.ToHocon(items.OrderBy(item => item.Index).Select(item => item.Value));
        return entries is [var only] ? DotNetSpelling.ToHocon(only.Key.Kind, only.Value) : null;
    }

    // The value may be a secret.
    private static ConfigurationProblem Error(string path, string message) =>
        new(ProblemSeverity.Error, path, null, message, ProblemKind.UnknownKey);

    /// <summary>A value, or the item of a list at some index.</summary>
    private sealed record Entry(SettingKey Key, string Path, int? Index, string Value);
}
