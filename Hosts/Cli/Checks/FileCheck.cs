using System.Globalization;
using ActorUdp.Configuration;

namespace ActorUdp.Cli.Checks;

/// <summary>Checks a file that has settings, or that somebody takes for one that has.</summary>
internal static class FileCheck
{
    /// <summary>The name of standard input.</summary>
    public const string StandardInput = "-";

    // Programs may read them with other libraries.
    private static readonly Dictionary<string, string> _otherFormats = new(StringComparer.OrdinalIgnoreCase)
    {
        [".yaml"] = "YAML",
        [".yml"] = "YAML",
        [".toml"] = "TOML",
        [".ini"] = "INI",
        [".env"] = "a list of environment variables",
    };

    /// <param name="path">The path of the file, or <see cref="StandardInput"/>.</param>
    /// <returns>All problems. Empty if there are none.</returns>
    public static IReadOnlyList<ConfigurationProblem> Run(string path)
    {
        try
        {
            return Check(path, path == StandardInput ? ConfigurationFile.ReadText(System.Console.OpenStandardInput()) : ConfigurationFile.ReadText(path));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Libraries that read files document few of their exceptions.
            return [Refuse(path, e.Message)];
        }
    }

    /// <summary>Checks HOCON, which may be a part of the file.</summary>
    public static IReadOnlyList<ConfigurationProblem> CheckHocon(string path, string text) =>
        SettingsValidator.CheckFile(path, config => CheckHocon(path, config), text);

    /// <summary>Like the other overload, for text that is already read.</summary>
    public static IReadOnlyList<ConfigurationProblem> CheckHocon(string path, Config config)
    {
        var general = NodeFile.CheckContent(config, path);
        var types = ForeignTypes.Remove(config, path, out var isComplete);
        IReadOnlyList<ConfigurationProblem> keys = [.. AkkaKeys.Find(config), .. types];

        // What names the key replaces what names only its section.
        List<ConfigurationProblem> problems =
            [.. general.Where(other => !keys.Any(problem => problem.Key.StartsWith(other.Key, StringComparison.Ordinal))), .. keys];
        if (!config.IsEmpty && !problems.Any(problem => problem.Severity == ProblemSeverity.Error))
        {
            problems.AddRange(FindMissingUnits(key => (key.FullName, config.GetString(key.FullName))));

            // Without some types, a node may fail for another reason than that of the program.
            problems.AddRange(TrialNode.Start(config).Select(
                problem => isComplete ? problem : problem with { Severity = ProblemSeverity.Warning, Kind = ProblemKind.Unverified }));
        }
        return problems;
    }

    /// <summary>Finds durations without a unit in section <c>actor-udp</c>. They are valid, but few people mean milliseconds.</summary>
    /// <param name="read">Returns the name and value of a key as the file has them.</param>
    public static IEnumerable<ConfigurationProblem> FindMissingUnits(Func<UdpSettingKey, (string? Name, string? Text)> read) =>
        SettingKeys.All.Where(key => key.Kind.Units is ["ms", ..]).Select(read)
            .Where(found => double.TryParse(found.Text, CultureInfo.InvariantCulture, out var number) && number > 0)
            .Select(found => new ConfigurationProblem(
                ProblemSeverity.Warning, found.Name!, found.Text, $"the unit is missing, so it means {found.Text} ms. Add one, such as ms or s", ProblemKind.Unverified));

    /// <summary>The file can't be read, or isn't what the command checks.</summary>
    public static ConfigurationProblem Refuse(string path, string message) => new(ProblemSeverity.Error, path, null, message, ProblemKind.Syntax);

    private static IReadOnlyList<ConfigurationProblem> Check(string path, string text)
    {
        if (AppConfig.Recognizes(path, text))
            return AppConfig.Check(path, text);
        if (AppSettings.Recognizes(path, text))
            return AppSettings.Check(path, text);
        if (string.IsNullOrWhiteSpace(text))
            return [new(ProblemSeverity.Warning, path, null, "the file is empty, so all settings have their defaults", ProblemKind.UnknownKey)];
        return _otherFormats.TryGetValue(Path.GetExtension(path), out var format)
            ? [Refuse(path, $"this is {format}. The command checks HOCON, appsettings.json and App.config")]
            : CheckHocon(path, text);
    }
}
