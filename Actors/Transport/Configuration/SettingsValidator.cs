using ActorUdp.Security;

namespace ActorUdp.Configuration;

/// <summary>Checks configurations of the transport. Thread-safe.</summary>
public static class SettingsValidator
{
    /// <summary>
    /// Checks section <c>actor-udp</c> of a configuration for invalid and conflicting values, unknown keys, and limits of this
    /// machine.
    /// </summary>
    /// <param name="config">The whole configuration. Missing keys have their defaults.</param>
    /// <returns>All problems, errors first. Empty if there are none.</returns>
    public static IReadOnlyList<ConfigurationProblem> Check(Config config) => Check(config, new UdpSettings());

    /// <summary>Like the public overload, with other defaults.</summary>
    internal static IReadOnlyList<ConfigurationProblem> Check(Config config, UdpSettings defaults)
    {
        ArgumentNullException.ThrowIfNull(config);
        List<ConfigurationProblem> problems = [];
        var settings = SettingsReader.ReadRoot(config, problems, defaults, out var warnings);
        var explained =
            problems.Where(problem => problem.Kind == ProblemKind.UnknownKey).Select(problem => problem.Key).ToHashSet();
        problems.AddRange(warnings.Where(one => !explained.Contains(one.Key)).OrderByDescending(problem => problem.Severity));
        problems.AddRange(MachineLimits.Check(settings));
        return problems;
    }

    /// <summary>Checks settings for invalid and conflicting values.</summary>
    /// <param name="settings">The settings.</param>
    /// <returns>All problems, all of them errors.</returns>
    public static IReadOnlyList<ConfigurationProblem> Check(UdpSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return SettingsReader.Check(settings);
    }

    /// <summary>
    /// Checks whether a file can be read and is HOCON, then its section <c>actor-udp</c>, and then the certificates that it
    /// names.
    /// </summary>
    /// <param name="path">The path of the file.</param>
    /// <returns>All problems, errors first. Empty if there are none.</returns>
    public static IReadOnlyList<ConfigurationProblem> CheckFile(string path) =>
        CheckFile(path, config => OrMissing(CheckNode(config), !config.IsEmpty && config.HasPath(SettingKeys.Section)));

    /// <summary>Reads a file and checks its content. Problems with the file itself are reported, too.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="check">Checks the content.</param>
    /// <param name="text">Its text. Null: it is read from the file.</param>
    internal static IReadOnlyList<ConfigurationProblem> CheckFile(
        string path, Func<Config, IReadOnlyList<ConfigurationProblem>> check, string? text = null)
    {
        List<ConfigurationProblem> problems = [];
        var isMisleading = false;
        int? include = null;
        try
        {
            var config = ConfigurationFile.Load(path, text, file =>
            {
                isMisleading |= file.IsMisleading;
                problems.AddRange(file.Problems.Select(
                    problem => problem.Key == Path.GetFullPath(path) ? problem with { Key = path } : problem));
                include ??= file.FirstInclude;
            });

            if (include is { } line)
                problems.Add(Include(path, line));

            // A problem with a line number needs no second report with the key.
            return isMisleading
                ? problems
                : [.. problems, .. check(config).Where(other =>
                    !problems.Any(problem => problem.Message.EndsWith($": {other.Message}", StringComparison.Ordinal)))];
        }
        catch (ArgumentException e)
        {
            return [new ConfigurationProblem(
                ProblemSeverity.Error, path, null, $"is not a path: {e.Message}", ProblemKind.Syntax)];
        }
        catch (ConfigurationException e)
        {
            var own = $"{Path.GetFullPath(path)}: ";
            var message = e.Message.StartsWith(own, StringComparison.Ordinal) ? e.Message[own.Length..] : e.Message;
            return problems.Any(problem => message.EndsWith(problem.Message, StringComparison.Ordinal))
                ? problems
                : [.. problems, new ConfigurationProblem(ProblemSeverity.Error, path, null, message, ProblemKind.Syntax)];
        }
    }

    /// <summary>Checks section <c>actor-udp</c> and the certificates that it names.</summary>
    internal static IReadOnlyList<ConfigurationProblem> CheckNode(Config config)
    {
        var problems = Check(config);
        if (!problems.Any(problem => problem.Severity == ProblemSeverity.Error))
        {
            var settings = UdpSettings.CreateFromRoot(config, out _);
            problems =
            [
                .. CheckCertificates(() => TransportTls.Create(settings, null, NoLogger.Instance, TimeProvider.System)),
                .. problems,
            ];
        }
        return problems;
    }

    /// <summary>Adds a problem if a file has no settings to check.</summary>
    internal static IReadOnlyList<ConfigurationProblem> OrMissing(IReadOnlyList<ConfigurationProblem> problems, bool hasSettings)
    {
        const string Message = "the file has no such section at the top level, so nothing was checked";
        return hasSettings || problems.Any(problem => problem.Kind != ProblemKind.MachineLimit)
            ? problems
            : [new(ProblemSeverity.Warning, SettingKeys.Section, null, Message, ProblemKind.UnknownKey), .. problems];
    }

    /// <summary>Loads certificates, and reports what is wrong with them.</summary>
    internal static IEnumerable<ConfigurationProblem> CheckCertificates(Func<TransportTls?> load)
    {
        try
        {
            load()?.Dispose();
            return [];
        }
        catch (ConfigurationException e)
        {
            // The message begins with the key.
            const string Section = $"{SettingKeys.Section}.tls";
            return [new(
                ProblemSeverity.Error, Section, null,
                e.Message.Replace($"{Section}.", "", StringComparison.Ordinal), ProblemKind.Certificate)];
        }
    }

    private static ConfigurationProblem Include(string path, int line)
    {
        const string Message = "include only works if the program reads this file with ConfigurationFile.Load(path). "
            + "Otherwise, Akka.NET fails with a NullReferenceException";
        return new(ProblemSeverity.Warning, path, null, $"line {line}: {Message}", ProblemKind.Unverified);
    }
}
