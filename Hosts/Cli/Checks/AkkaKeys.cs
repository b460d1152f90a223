using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using ActorUdp.Configuration;
using Akka.Configuration.Hocon;

namespace ActorUdp.Cli.Checks;

/// <summary>
/// Finds settings of Akka that a node ignores or can't read, by comparing them with Akka's own configurations. Plugins may have any other key, so only
/// those are reported that resemble a known one.
/// </summary>
internal static partial class AkkaKeys
{
    private const string Akka = "akka";

    // An old name, which many examples still have.
    private const string Helios = "akka.remote.helios";

    private static readonly string[] _levels = ["akka.loglevel", "akka.stdout-loglevel"];

    // The trial node replaces these switches, so its start doesn't show wrong values.
    private static readonly string[] _switches =
        ["akka.coordinated-shutdown.exit-clr", "akka.coordinated-shutdown.run-by-clr-shutdown-hook"];

    /// <summary>All keys and sections, and their defaults.</summary>
    private static readonly Lazy<Dictionary<string, HoconValue>> _known = new(Load);

    /// <summary>The names in each section.</summary>
    private static readonly Lazy<ILookup<string, string>> _names = new(() => _known.Value.Keys
        .Where(key => key.Contains('.', StringComparison.Ordinal))
        .ToLookup(key => key[..key.LastIndexOf('.')], key => key[(key.LastIndexOf('.') + 1)..]));

    /// <summary>Words that have a meaning for some settings, in place of a number.</summary>
    private static readonly string[] _words = ["", "on", "off", "infinite", "unlimited", "undefined", "default", "auto", "none"];

    /// <summary>Whether a key or a section of Akka has this name.</summary>
    public static bool IsName(string name) => _names.Value.Any(names => names.Contains(name, StringComparer.OrdinalIgnoreCase));

    public static IReadOnlyList<ConfigurationProblem> Find(Config file)
    {
        List<ConfigurationProblem> problems = [];
        foreach ((var key, var value) in file.IsEmpty ? [] : file.Root.GetObject()?.Items ?? [])
        {
            if (key == Akka)
            {
                Find(value, Akka, problems);
            }
            else if (key != SettingKeys.Section && FindSection(key, value) is { } section
                && !file.Substitutions.Any(other => other.Path.StartsWith(key, StringComparison.Ordinal)))
            {
                problems.Add(Unknown(key, section));
            }
        }
        return problems;
    }

    private static void Find(HoconValue section, string path, List<ConfigurationProblem> problems)
    {
        foreach ((var key, var value) in section.GetObject()?.Items ?? [])
        {
            var name = $"{path}.{key}";
            if (!_known.Value.TryGetValue(name, out var known))
            {
                if (Suggest(path, key, value) is { } other)
                    problems.Add(Unknown(name, other));
            }
            else if (value.IsObject())
            {
                // Other sections are free.
                if (_names.Value.Contains(name))
                    Find(value, name, problems);
                else if (known.IsString() && known.GetString() is { Length: > 0 } example)
                    problems.Add(new(ProblemSeverity.Error, name, null, $"is a section, but must be a value such as {example}", ProblemKind.WrongValue));
            }
            else if (CheckValue(name, value, known) is { } problem)
            {
                problems.Add(problem);
            }
        }
    }

    /// <summary>Finds the section of Akka that a top-level key is meant to be.</summary>
    private static string? FindSection(string key, HoconValue value) =>
        EditDistance.Between(key.ToLowerInvariant(), Akka) <= 1 && HasKnown(Akka, value) ? Akka
        : HasKnown($"{Akka}.{key}", value) || _levels.Contains($"{Akka}.{key}") ? $"{Akka}.{key}"
        : null;

    private static bool HasKnown(string path, HoconValue section) => section.GetObject() is { } items && items.Items.Keys.Any(key => _known.Value.ContainsKey($"{path}.{key}"));

    /// <summary>Finds the key that was probably meant: a similar one of the same section, or the same one of another section.</summary>
    private static string? Suggest(string path, string key, HoconValue value)
    {
        if ($"{path}.{key}" == Helios)
            return "akka.remote.dot-netty";
        var isSection = value.IsObject();
        if (EditDistance.Nearest(key.ToLowerInvariant(), _names.Value[path]) is { } near && (!isSection || HasKnown($"{path}.{near}", value)))
            return $"{path}.{near}";
        var others = _known.Value.Keys.Where(known => known.EndsWith($".{key}", StringComparison.Ordinal) && (!isSection || HasKnown(known, value))).ToList();
        var inside = others.Where(known => known.StartsWith($"{path}.", StringComparison.Ordinal)).ToList();
        return inside is [var single] ? single
            : others is [var only] ? only
            : !isSection && others.Count == 0 && key.Contains('-', StringComparison.Ordinal) && SettingKeys.Names.Contains(key) ? $"{SettingKeys.Section}.{key}"
            : null;
    }

    private static ConfigurationProblem? CheckValue(string key, HoconValue value, HoconValue known)
    {
        if (!value.IsString())
        {
            return value.IsArray() && known.IsString() && known.GetString() is { Length: > 0 } usual
                ? new(ProblemSeverity.Error, key, null, $"is a list, but must be a value such as {usual}", ProblemKind.WrongValue)
                : null;
        }
        var text = value.GetString() ?? "";
        if (_levels.Contains(key))
            return Fails(() => Logging.LogLevelFor(text)) ? Wrong(key, text, "must be DEBUG, INFO, WARNING, ERROR or OFF") : null;
        if (known.IsObject())
        {
            // A dispatcher may be the name of another one.
            return text.Length == 0 || key.EndsWith("dispatcher", StringComparison.Ordinal) ? null : Wrong(key, text, "must be a section: { … }");
        }

        // .NET reads an empty list in JSON as an empty text.
        if (!known.IsString())
            return text.Length == 0 ? null : Wrong(key, text, "must be a list such as [\"a\", \"b\"]");
        var example = known.GetString() ?? "";
        if (example is "on" or "off" or "true" or "false")
        {
            // Some switches also allow other words.
            var isSwitch = _switches.Contains(key)
                || text.ToLowerInvariant() is "yes" or "no" or "on" or "off" or "true" or "false";
            return isSwitch && Fails(() => value.GetBoolean()) ? Wrong(key, text, "must be on or off") : null;
        }
        if (_words.Contains(text.ToLowerInvariant()))
            return null;
        var isNumber = decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
        if (DurationPattern().IsMatch(example))
        {
            return Fails(() => value.GetTimeSpan()) ? Wrong(key, text, $"must be a duration such as {example}. Units are ms, s, m, h and d")
                : isNumber && number > 0 ? new(ProblemSeverity.Warning, key, text, $"the unit is missing, so it means {text} ms. The default is {example}", ProblemKind.Unverified)
                : null;
        }
        if (SizePattern().IsMatch(example))
            return Fails(() => value.GetByteSize()) ? Wrong(key, text, "must be a size. Units are B, kB, MB, KiB and MiB") : null;
        return !isNumber && decimal.TryParse(example, NumberStyles.Float, CultureInfo.InvariantCulture, out _) ? Wrong(key, text, $"must be a number such as {example}") : null;
    }

    private static bool Fails(Func<object?> read)
    {
        try
        {
            _ = read();
            return false;
        }
        catch (Exception e) when (e is FormatException or ArgumentException or NotSupportedException or OverflowException)
        {
            return true;
        }
    }

    private static Dictionary<string, HoconValue> Load()
    {
        Dictionary<string, HoconValue> known = new(StringComparer.Ordinal);
        foreach (var file in Directory.EnumerateFiles(AppContext.BaseDirectory, "Akka*.dll"))
        {
            var assembly = Assembly.Load(Path.GetFileNameWithoutExtension(file));
            foreach (var resource in assembly.GetManifestResourceNames().Where(name => name.EndsWith(".conf", StringComparison.Ordinal)))
            {
                foreach ((var path, _, var value) in Oversights.Settings(ConfigurationFactory.FromResource(resource, assembly).Root, ""))
                    known.TryAdd(path, value);
            }
        }
        return known;
    }

    private static ConfigurationProblem Unknown(string key, string other) =>
        new(ProblemSeverity.Warning, key, null, $"unknown key, ignored. Did you mean {other}?", ProblemKind.UnknownKey);

    private static ConfigurationProblem Wrong(string key, string value, string message) => new(ProblemSeverity.Error, key, value, message, ProblemKind.WrongValue);

    [GeneratedRegex(@"^\d+(\.\d+)?\s*(ms|s|m|h|d|(milli)?seconds?|minutes?|hours?|days?)$")]
    private static partial Regex DurationPattern();

    [GeneratedRegex("^[0-9]+ *([kKMG]i?)?[bB]$")]
    private static partial Regex SizePattern();
}
