namespace ActorUdp.Configuration;

/// <summary>Finds keys that no code reads.</summary>
internal static class UnknownKeys
{
    /// <summary>Keys of the section that no code reads.</summary>
    public static IReadOnlyList<ConfigurationProblem> InSection(Config section)
    {
        List<ConfigurationProblem> problems = [];
        if (!section.IsEmpty)
            AddUnknown(section.Root.GetObject(), "", problems);
        return problems;
    }

    /// <summary>Keys at the root that look like the misspelt name of the section.</summary>
    public static IEnumerable<ConfigurationProblem> InPlaceOfSection(Config config) => config.AsEnumerable()
        .Where(item => item.Key != OwnSection.Name
            && EditDistance.Nearest(item.Key.ToLowerInvariant(), [OwnSection.Name]) is not null)
        .Select(item => Unknown(item.Key, OwnSection.Name));

    private static void AddUnknown(HoconObject? found, string prefix, List<ConfigurationProblem> problems)
    {
        if (found is null)
            return;
        foreach ((var key, var value) in found.Items)
        {
            var name = prefix + key;
            if (key.Contains('.'))
            {
                // A quoted key with dots is not a path.
                problems.Add(Unknown($"{OwnSection.Name}.{prefix}\"{key}\"", $"{OwnSection.Name}.{name}, without quotes"));
            }
            else if (ReferenceFile.Sections.Contains(name))
            {
                AddUnknown(value.GetObject(), $"{name}.", problems);
            }
            else if (!ReferenceFile.Values.ContainsKey(name))
            {
                problems.Add(Unknown($"{OwnSection.Name}.{name}", Nearest(name)));
            }
        }
    }

    private static string? Nearest(string name)
    {
        var names = ReferenceFile.Values.Keys;
        var nearest = EditDistance.Nearest(name, names.Concat(ReferenceFile.Sections));
        if (nearest is not null)
            return $"{OwnSection.Name}.{nearest}";

        // The edit distance doesn't find abbreviations and keys in the wrong section.
        var last = name[(name.LastIndexOf('.') + 1)..];
        var other = names.Where(candidate => candidate.StartsWith(name, StringComparison.Ordinal)).MinBy(candidate =>
            candidate.Length)
            ?? names.FirstOrDefault(candidate => candidate == last || candidate.EndsWith($".{last}", StringComparison.Ordinal));
        return other is null ? null : $"{OwnSection.Name}.{other}";
    }

    public static ConfigurationProblem Unknown(string key, string? nearest) => new(
        ProblemSeverity.Warning,
        Shortened(key),
        null,
        nearest is null ? "unknown key, ignored" : $"unknown key, ignored. Did you mean {nearest}?",
        ProblemKind.UnknownKey);

    // Without an equals sign, the parser treats the value as a part of the key. It may be a secret.
    public static string Shortened(string key)
    {
        var end = key.AsSpan().IndexOfAny(" \t\r\n");
        key = end < 0 ? key : key[..end] + " …";
        return key.Length <= 200 ? key : key[..200] + "…";
    }
}
