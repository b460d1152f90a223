using System.Globalization;
using System.Text.RegularExpressions;
using ActorUdp.Configuration;
using Akka.Configuration.Hocon;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Finds settings of Akka that a node ignores or can't read, by comparing them with Akka's own configurations. Plugins may have
/// any other key, so only those are reported that resemble a known one.
/// </summary>
internal static partial class AkkaKeys
{
    private const string Akka = "akka";

    private const string Helios = "akka.remote.helios", DotNetty = "akka.remote.dot-netty";

    // The application chooses the names in these sections.
    private static readonly string[] _free =
    [
        "akka.actor.serializers", "akka.actor.serialization-bindings", "akka.actor.serialization-identifiers",
        "akka.actor.serialization-settings", "akka.actor.deployment", "akka.actor.mailbox.requirements", "akka.remote.adapters",
    ];

    private static readonly string[] _levels = ["akka.loglevel", "akka.stdout-loglevel"];

    // The trial node of `actorudp check` replaces these switches, so its start doesn't show wrong values.
    private static readonly string[] _switches =
        ["akka.coordinated-shutdown.exit-clr", "akka.coordinated-shutdown.run-by-clr-shutdown-hook"];

    /// <summary>Words that have a meaning for some settings, in place of a number.</summary>
    private static readonly string[] _words = ["", "on", "off", "infinite", "unlimited", "undefined", "default", "auto", "none"];

    /// <summary>Whether a key or a section of Akka has this name.</summary>
    public static bool IsName(string name) =>
        AkkaReference.All.Names.Any(names => names.Contains(name, StringComparer.OrdinalIgnoreCase));

    /// <param name="file">A configuration, with or without Akka's defaults.</param>
    /// <param name="isHosted">Whether it may contain the options of Akka.Hosting, which writes durations without a unit.</param>
    public static IReadOnlyList<ConfigurationProblem> Find(Config file, bool isHosted = false)
    {
        List<ConfigurationProblem> problems = [];
        foreach ((var key, var value) in file.IsEmpty ? [] : file.Root.GetObject()?.Items ?? [])
        {
            if (key == Akka)
            {
                Find(value, Akka, Akka, isHosted, problems);
            }
            else if (key != SettingKeys.Section && FindSection(key, value) is { } section
                && file.Substitutions?.Any(other => other.Path.StartsWith(key, StringComparison.Ordinal)) != true)
            {
                problems.Add(Unknown(key, section));
            }
        }
        return problems;
    }

    /// <param name="section">The section.</param>
    /// <param name="path">The path of the section whose keys it has.</param>
    /// <param name="written">Its own path.</param>
    /// <param name="isHosted">As in the other overload.</param>
    /// <param name="problems">Receives the problems.</param>
    private static void Find(HoconValue section, string path, string written, bool isHosted, List<ConfigurationProblem> problems)
    {
        foreach ((var key, var value) in section.GetObject()?.Items ?? [])
        {
            var name = $"{written}.{key}";
            var usual = $"{path}.{key}" switch
            {
                Helios => DotNetty,
                $"{DotNetty}.udp" => TransportSections.Default,
                var other => other,
            };
            var reference = AkkaReference.Core.Defaults.ContainsKey(usual) || _free.Contains(path)
                ? AkkaReference.Core
                : AkkaReference.All;
            if (!reference.Defaults.TryGetValue(usual, out var known))
            {
                if (!_free.Contains(path) && Suggest(path, key, value) is { } other)
                    problems.Add(Unknown(name, other.Replace($"{path}.", $"{written}.", StringComparison.Ordinal)));
            }
            else if (value.IsObject())
            {
                // Other sections are free, and so are those that copy another one.
                if (reference.Names.Contains(usual) && !known.Values.Any(element => element is HoconSubstitution))
                {
                    Find(value, usual, name, isHosted, problems);
                }
                else if (known.IsString() && known.GetString() is { Length: > 0 } example)
                {
                    problems.Add(new(
                        ProblemSeverity.Error, name, null,
                        $"is a section, but must be a value such as {example}", ProblemKind.WrongValue));
                }
            }
            else if (AkkaReference.TextOf(value) != AkkaReference.TextOf(known) && !(isHosted && IsUsualDuration(value, known))
                && CheckValue(name, value, known) is { } problem)
            {
                problems.Add(problem);
            }
        }
    }

    /// <summary>Whether a duration can be meant as it is read. Seconds without a unit are far below the default.</summary>
    private static bool IsUsualDuration(HoconValue value, HoconValue known) =>
        DurationPattern().IsMatch(AkkaReference.TextOf(known) ?? "")
        && double.TryParse(AkkaReference.TextOf(value), CultureInfo.InvariantCulture, out var milliseconds)
        && (milliseconds >= 1000 || milliseconds * 10 >= AkkaReference.DurationOf(known)?.TotalMilliseconds);

    /// <summary>Finds the section of Akka that a top-level key is meant to be.</summary>
    private static string? FindSection(string key, HoconValue value) =>
        EditDistance.Between(key.ToLowerInvariant(), Akka) <= 1 && HasKnown(Akka, value) ? Akka
        : _levels.Contains($"{Akka}.{key}") || (!RemoteDefaults.Fallback.HasPath(key) && HasKnown($"{Akka}.{key}", value))
            ? $"{Akka}.{key}"
        : null;

    private static bool HasKnown(string path, HoconValue section) =>
        Substitutions.SectionOf(section) is { } items
        && items.Items.Keys.Any(key => AkkaReference.All.Defaults.ContainsKey($"{path}.{key}"));

    /// <summary>
    /// Finds the key that was probably meant: a similar one of the same section, or the same one of another section.
    /// </summary>
    private static string? Suggest(string path, string key, HoconValue value)
    {
        var isSection = value.IsObject();

        // A section with a class or a type defines a transport, a plugin or a dispatcher of the application.
        if (isSection
            && value.GetObject().Items.Keys.Any(name => name is "transport-class" or "class" or "type" or "mailbox-type"))
        {
            return null;
        }
        var others = AkkaReference.All.Defaults.Keys
            .Where(known => known.EndsWith($".{key}", StringComparison.Ordinal) && (!isSection || HasKnown(known, value)))
            .ToList();
        if (others.Any(other => Inherits(path, other[..^(key.Length + 1)])))
            return null;
        if (EditDistance.Nearest(key.ToLowerInvariant(), AkkaReference.All.Names[path]) is { } near
            && (!isSection || HasKnown($"{path}.{near}", value)))
        {
            return $"{path}.{near}";
        }
        var inside = others.Where(known => known.StartsWith($"{path}.", StringComparison.Ordinal)).ToList();
        return inside is [var single] ? single
            : others is [var only] ? only
            : !isSection && others.Count == 0 && key.Contains('-', StringComparison.Ordinal)
                && ReferenceFile.Values.ContainsKey(key) ? $"{SettingKeys.Section}.{key}"
            : null;
    }

    /// <summary>Whether a section also takes the keys of another one: one of the same kind, or the fallback of plugins.</summary>
    private static bool Inherits(string section, string other) =>
        (other.Contains("-plugin-fallback", StringComparison.Ordinal)
            && section.StartsWith("akka.persistence.", StringComparison.Ordinal))
        || ((string[])["dispatcher", "executor", "failure-detector", "distributed-data"]).Any(
            kind => section.EndsWith(kind, StringComparison.Ordinal) && other.EndsWith(kind, StringComparison.Ordinal));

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
            return text.Length == 0 || key.EndsWith("dispatcher", StringComparison.Ordinal)
                ? null
                : Wrong(key, text, "must be a section: { … }");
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
            return Fails(() => value.GetTimeSpan())
                ? Wrong(key, text, $"must be a duration such as {example}. Units are ms, s, m, h and d")
                : isNumber && number > 0
                    ? new(
                        ProblemSeverity.Warning, key, text,
                        $"the unit is missing, so it means {text} ms. The default is {example}", ProblemKind.Unverified)
                : null;
        }
        if (SizePattern().IsMatch(example))
            return Fails(() => value.GetByteSize()) ? Wrong(key, text, "must be a size. Units are B, kB, MB, KiB and MiB") : null;
        return !isNumber && decimal.TryParse(example, NumberStyles.Float, CultureInfo.InvariantCulture, out _)
            ? Wrong(key, text, $"must be a number such as {example}")
            : null;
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

    private static ConfigurationProblem Unknown(string key, string other) =>
        new(ProblemSeverity.Warning, key, null, $"unknown key, ignored. Did you mean {other}?", ProblemKind.UnknownKey);

    private static ConfigurationProblem Wrong(string key, string value, string message) =>
        new(ProblemSeverity.Error, key, value, message, ProblemKind.WrongValue);

    [GeneratedRegex(@"^\d+(\.\d+)?\s*(ms|s|m|h|d|(milli)?seconds?|minutes?|hours?|days?)$")]
    private static partial Regex DurationPattern();

    [GeneratedRegex("^[0-9]+ *([kKMG]i?)?[bB]$")]
    private static partial Regex SizePattern();
}
