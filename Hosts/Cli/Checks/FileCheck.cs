using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;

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
            return Check(
                path,
                path == StandardInput
                    ? ConfigurationFile.ReadText(System.Console.OpenStandardInput())
                    : ConfigurationFile.ReadText(path));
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
        var usesActorUdp = NodeFile.UsesActorUdp(config);
        var akka = AkkaKeys.Find(config);
        var types = ForeignTypes.Remove(config, path, out var isComplete);
        IReadOnlyList<ConfigurationProblem> keys = [.. akka, .. types];

        // What names the key replaces an error that names only its section.
        bool IsReplaced(ConfigurationProblem other) => other.Severity == ProblemSeverity.Error
            && keys.Any(problem => problem.Severity == ProblemSeverity.Error
                && problem.Key.StartsWith(other.Key, StringComparison.Ordinal));
        List<ConfigurationProblem> problems = [.. general.Where(other => !IsReplaced(other)).Union(keys)];
        if (!config.IsEmpty && !problems.Any(problem => problem.Severity == ProblemSeverity.Error))
            problems.AddRange(TrialNode.Start(config, usesActorUdp, isComplete));
        return problems;
    }

    /// <summary>The file can't be read, or isn't what the command checks.</summary>
    public static ConfigurationProblem Refuse(string path, string message) =>
        new(ProblemSeverity.Error, path, null, message, ProblemKind.Syntax);

    private static IReadOnlyList<ConfigurationProblem> Check(string path, string text)
    {
        if (AppConfig.Recognizes(path, text))
            return AppConfig.Check(path, text);
        if (AppSettings.Recognizes(path, text))
            return AppSettings.Check(path, text);
        if (string.IsNullOrWhiteSpace(text))
        {
            return [new(
                ProblemSeverity.Warning, path, null,
                "the file is empty, so all settings have their defaults", ProblemKind.UnknownKey)];
        }
        return _otherFormats.TryGetValue(Path.GetExtension(path), out var format)
            ? [Refuse(path, $"this is {format}. The command checks HOCON, appsettings.json and App.config")]
            : CheckHocon(path, text);
    }
}
