using System.Globalization;
using System.Text.RegularExpressions;
using static ActorUdp.Configuration.DotNetSpelling;

namespace ActorUdp.Configuration;

/// <summary>
/// Reads settings from the configuration of .NET. A name is that of a key or of a property, in any spelling:
/// <c>SendQueue:Overflow</c>, <c>send-queue:overflow</c> or <c>OverflowQueue</c>. Problems name keys as they are written there.
/// </summary>
internal sealed partial class SettingsBinder
{
    /// <summary>The problem of one of the <see cref="ProtectionKeys"/> without a value.</summary>
    public const string EmptyProtection =
        "is empty, as an unset variable leaves it. Set a value, or remove the key to run without this protection";

    private const string SecretKey = "Tls:Secret";
    private const string NotASection = "must be a section: { … }";

    private static readonly Dictionary<string, UdpSettingKey> _keys = NameKeys();
    private static readonly HashSet<string> _sections = [.. ReferenceFile.Sections.Select(Simplify)];

    private readonly string _prefix;
    private readonly Dictionary<UdpSettingKey, (string Path, HoconValue Value)> _found = [];
    private readonly List<ConfigurationProblem> _problems = [];
    private readonly List<ConfigurationProblem> _warnings = [];
    private readonly List<(string Path, string Meant)> _misspelt = [];

    /// <param name="section">The path of the section, for problems. It may be empty.</param>
    /// <param name="values">The values, by their paths below the section. A section has no value.</param>
    public SettingsBinder(string section, IEnumerable<KeyValuePair<string, string?>> values)
    {
        _prefix = section.Length == 0 ? "" : $"{section}:";
        var entries = values.Select(pair => new Entry(pair.Key.Split(':'), pair.Value)).ToList();
        ReadSection(entries, depth: 0);
    }

    /// <summary>The path of <c>Tls:Secret</c>, which never becomes HOCON. Null: there is no such key.</summary>
    public string? SecretPath { get; private set; }

    /// <summary>Unknown keys, with suggestions, and doubtful values.</summary>
    public IReadOnlyList<ConfigurationProblem> Warnings => _warnings;

    /// <summary>Whether a path below the section is that of one of the <see cref="ProtectionKeys"/>.</summary>
    public static bool IsProtection(string path) =>
        _keys.TryGetValue(Simplify(path.Replace(':', '.')), out var key) && ProtectionKeys.All.Contains(key.Name);

    /// <summary>Where a key was found; null if it wasn't.</summary>
    public string? PathOf(UdpSettingKey key) => _found.TryGetValue(key, out var found) ? found.Path : null;

    /// <summary>Replaces a value by one from code.</summary>
    /// <param name="key">The setting.</param>
    /// <param name="path">Its name in problems.</param>
    /// <param name="value">The value. Integers are <see cref="long"/>.</param>
    public void Override(UdpSettingKey key, string path, object value) => _found[key] = (path, key.Kind.Write(value));

    /// <summary>The settings, with defaults for those that weren't found.</summary>
    /// <param name="defaults">The defaults.</param>
    /// <param name="problems">Receives what prevents the start.</param>
    public UdpSettings Read(UdpSettings defaults, List<ConfigurationProblem> problems)
    {
        List<ConfigurationProblem> invalid = [];
        var section = SettingText.ToConfig(_found.Select(found => (found.Key.Name, found.Value.Value)));
        var settings = SettingsReader.Read(section, invalid, defaults);
        var inForce = SecretPath is null ? settings : settings with { TlsSecretFile = SecretPath };
        problems.AddRange(_problems);
        problems.AddRange(_misspelt.Where(key => MisspeltSecrets.IsMissing(key.Meant, inForce))
            .Select(key => MisspeltSecrets.Problem(key.Path, _prefix + ToPascalCase(key.Meant))));
        problems.AddRange(invalid.Select(Translate));
        return settings;
    }

    /// <summary>Replaces the names of HOCON.</summary>
    public ConfigurationProblem Translate(ConfigurationProblem problem) => problem with
    {
        Key = NameOf(problem.Key),
        Message = NamePattern().Replace(problem.Message, match => NameOf(match.Value))
            .Replace("on or off", "true or false", StringComparison.Ordinal),
    };

    private static Dictionary<string, UdpSettingKey> NameKeys()
    {
        Dictionary<string, UdpSettingKey> keys = [];
        foreach (var key in SettingKeys.All)
        {
            keys[Simplify(key.Name)] = key;
            keys[Simplify(key.Property.Name)] = key;
        }
        return keys;
    }

    private static HoconValue HoconOf(SettingKind kind, Item item)
    {
        if (item.Children is [] && item.Text is null && !kind.IsList)
            return new([new HoconLiteral { Value = "null" }]);
        if (item.Children is [])
            return ToHocon(kind, item.Text ?? "");
        var depth = item.Parts.Length;
        if (!item.Children.TrueForAll(child => child.Parts.Length == depth + 1 && child.Value is not null && IndexOf(child) >= 0))
            return new([new HoconObject { Items = { ["is-section"] = SettingText.Chosen("on") } }]);
        return SettingText.Chosen(item.Children.OrderBy(IndexOf).Select(child => child.Value!));

        static int IndexOf(Entry entry) =>
            int.TryParse(entry.Parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : -1;
    }

    [GeneratedRegex(@"(?<![\w.-])[a-z]+([.-][a-z]+)+")]
    private static partial Regex NamePattern();

    private void ReadSection(List<Entry> entries, int depth)
    {
        foreach (var group in entries.GroupBy(entry => entry.Parts[depth], StringComparer.OrdinalIgnoreCase))
        {
            var parts = group.First().Parts[..(depth + 1)];
            var text = group.LastOrDefault(entry => entry.Parts.Length == depth + 1)?.Value;
            Read(new(_prefix + string.Join(':', parts), parts, text, [.. group.Where(entry => entry.Parts.Length > depth + 1)]));
        }
    }

    private void Read(Item item)
    {
        var name = Simplify(string.Join('.', item.Parts));
        if (name == "tls.secret")
        {
            SecretPath = item.Path;
        }
        else if (_sections.Contains(name))
        {
            // ReconnectBackoff is the name of a section, and of a property.
            if (item.Text is [_, ..] && _keys.TryGetValue(name, out var namesake))
                ReadValue(namesake, item with { Children = [] });
            else if (item.Text is [_, ..])
                Refuse(item, item.Text, NotASection);
            ReadSection(item.Children, item.Parts.Length);
        }
        else if (SecretText.IsIn(item.Text) || item.Children.Exists(child => SecretText.IsIn(child.Value)))
        {
            Refuse(item, null, $"a secret doesn't belong here. Its key is {_prefix}{SecretKey}");
        }
        else if (_keys.TryGetValue(name, out var key))
        {
            ReadValue(key, item);
        }
        else
        {
            ReadUnknown(item);
        }
    }

    private void ReadValue(UdpSettingKey key, Item item)
    {
        var isEmpty = item.Children is [] && string.IsNullOrWhiteSpace(item.Text);
        if (isEmpty && ProtectionKeys.All.Contains(key.Name))
        {
            Refuse(item, null, EmptyProtection);
        }
        else if (item is { Children: [_, ..], Text: [_, ..] })
        {
            Refuse(item, key.Kind.Masked(item.Text), $"is also set as {_prefix}{string.Join(':', item.Children[0].Parts)}. "
                + "Use one spelling.");
        }
        else if (!_found.TryAdd(key, (item.Path, HoconOf(key.Kind, item))))
        {
            Refuse(item, key.Kind.Masked(item.Text ?? ""), $"is also set as {_found[key].Path}. Use one spelling.");
        }
        else if (MissingUnits.Check(key, item.Path, item.Text) is { } unit)
        {
            _warnings.Add(unit);
        }
    }

    private void ReadUnknown(Item item)
    {
        foreach (var entry in item.Children.Prepend(new(item.Parts, item.Text)).Where(entry => entry.Value is not null))
        {
            if (MisspeltSecrets.Meant(string.Join('.', entry.Parts), entry.Value) is { } meant)
                _misspelt.Add((_prefix + string.Join(':', entry.Parts), meant));
        }
        var unknown = SettingText.ToConfig([(string.Join('.', item.Parts.Select(ToKebabCase)), SettingText.Chosen("0"))]);
        var problem = UnknownKeys.InSection(unknown) is [var first, ..] ? Translate(first) : UnknownKeys.Unknown(item.Path, null);
        _warnings.Add(problem with { Key = item.Path });
    }

    private void Refuse(Item item, string? value, string message) =>
        _problems.Add(new(ProblemSeverity.Error, item.Path, value is null ? null : SecretText.Mask(value), message,
            ProblemKind.WrongValue));

    /// <param name="name">A name of HOCON, with or without the one of the section.</param>
    private string NameOf(string name)
    {
        const string Section = $"{SettingKeys.Section}.";
        var isFull = name.StartsWith(Section, StringComparison.Ordinal);
        var relative = isFull ? name[Section.Length..] : name;
        if (!ReferenceFile.Values.ContainsKey(relative) && !ReferenceFile.Sections.Contains(relative))
            return name;
        if (!isFull)
            return ToPascalCase(name);
        var written = _keys.TryGetValue(Simplify(relative), out var key) ? PathOf(key) : null;
        return written ?? _prefix + ToPascalCase(relative);
    }

    /// <summary>A value of the configuration, with the parts of its path below the section.</summary>
    private sealed record Entry(string[] Parts, string? Value);

    /// <summary>A key or a section, with its own value and all that is below it.</summary>
    private sealed record Item(string Path, string[] Parts, string? Text, List<Entry> Children);
}
