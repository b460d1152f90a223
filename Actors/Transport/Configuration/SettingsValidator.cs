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
        var settings = ReadRoot(config, problems, defaults, out var warnings);
        var explained = problems.Where(problem => problem.Kind == ProblemKind.UnknownKey).Select(KeyOf).ToHashSet();
        problems.AddRange(warnings.Where(one => !explained.Contains(one.Key)).OrderByDescending(problem => problem.Severity));
        problems.AddRange(MachineLimits.Check(settings));
        return problems;
    }

    /// <summary>
    /// Reads section <c>actor-udp</c> of a whole configuration. Nodes start with this method, so that they and <c>actorudp check</c> agree.
    /// </summary>
    /// <param name="root">The configuration.</param>
    /// <param name="problems">Receives what prevents the start.</param>
    /// <param name="defaults">The values of missing keys.</param>
    /// <param name="warnings">Settings that are ignored or probably wrong.</param>
    internal static UdpSettings ReadRoot(
        Config root, List<ConfigurationProblem> problems, UdpSettings defaults, out IReadOnlyList<ConfigurationProblem> warnings)
    {
        var section = SettingKeys.SectionOf(root);
        var settings = Read(section, problems, defaults);
        problems.AddRange(MisspeltSecrets.BesideSection(root, () => settings));
        warnings = root.IsEmpty
            ? []
            : [.. Oversights.Find(root).Concat(UnknownKeys.InPlaceOfSection(root)).Concat(UnknownKeys.InSection(section)).DistinctBy(problem => problem.Key)];
        return settings;
    }

    /// <summary>Checks settings for invalid and conflicting values.</summary>
    /// <param name="settings">The settings.</param>
    /// <returns>All problems, all of them errors.</returns>
    public static IReadOnlyList<ConfigurationProblem> Check(UdpSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        List<ConfigurationProblem> problems = [.. SettingKeys.All.Select(key => key.Check(settings)).OfType<ConfigurationProblem>()];
        AddRelations(settings, problems);
        return problems;
    }

    /// <summary>
    /// Checks whether a file can be read and is HOCON, then its section <c>actor-udp</c>, and then the certificates that it
    /// names.
    /// </summary>
    /// <param name="path">The path of the file.</param>
    /// <returns>All problems, errors first. Empty if there are none.</returns>
    public static IReadOnlyList<ConfigurationProblem> CheckFile(string path) =>
        CheckFile(path, config => OrMissing(CheckNode(config), !SettingKeys.SectionOf(config).IsEmpty));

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
                problems.AddRange(file.Problems.Select(problem => problem.Key == Path.GetFullPath(path) ? problem with { Key = path } : problem));
                include ??= file.FirstInclude;
            });

            if (include is { } line)
                problems.Add(Include(path, line));

            // A problem with a line number needs no second report with the key.
            return isMisleading ? problems : [.. problems, .. check(config).Where(other => !problems.Any(problem => problem.Message.EndsWith($": {other.Message}", StringComparison.Ordinal)))];
        }
        catch (ArgumentException e)
        {
            return [new ConfigurationProblem(ProblemSeverity.Error, path, null, $"is not a path: {e.Message}", ProblemKind.Syntax)];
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
                .. CheckCertificates(() => TlsContext.Create(settings, null, NoLogger.Instance, TimeProvider.System)), .. problems,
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

    /// <summary>Reads a section. Missing and invalid values are replaced by their defaults. Invalid ones are reported.</summary>
    internal static UdpSettings Read(Config section, List<ConfigurationProblem> problems, UdpSettings? defaults = null)
    {
        var settings = (defaults ?? new()) with { };
        if (section.IsEmpty)
            return settings;
        if (!section.Root.IsObject())
        {
            problems.Add(NotASection(SettingKeys.Section, section.Root.GetString()));
            return settings;
        }
        foreach (var name in SettingKeys.Sections)
        {
            if (section.GetValue(name) is { } value && !value.IsObject())
                problems.Add(NotASection($"{SettingKeys.Section}.{name}", value.GetString()));
        }
        problems.AddRange(FindSecrets(section.Root, SettingKeys.Section));
        HashSet<UdpSettingKey> found = [];
        foreach (var key in SettingKeys.All)
        {
            if (key.Read(section, problems) is not { } value)
                continue;
            key.Set(settings, value);
            found.Add(key);
        }
        SettingRelations.AdaptDefaults(settings, found.Contains);
        problems.AddRange([.. MisspeltSecrets.InSection(section, settings).ExceptBy(problems.Select(KeyOf), KeyOf)]);
        AddRelations(settings, problems);
        return settings;
    }

    /// <summary>Loads certificates, and reports what is wrong with them.</summary>
    internal static IEnumerable<ConfigurationProblem> CheckCertificates(Func<TlsContext?> load)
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
            return [new(ProblemSeverity.Error, Section, null, e.Message.Replace($"{Section}.", "", StringComparison.Ordinal), ProblemKind.Certificate)];
        }
    }

    /// <summary>A node that ignored a secret would run without TLS, and Akka could print it.</summary>
    private static IEnumerable<ConfigurationProblem> FindSecrets(HoconValue value, string path)
    {
        const string Message = "a secret doesn't belong here. Save it in a file, and name that file in actor-udp.tls.secret-file";
        return path == $"{SettingKeys.Section}.tls.secret" || (value.IsString() && Secret.IsIn(value.GetString()))
            ? [new(ProblemSeverity.Error, path, null, Message, ProblemKind.WrongValue)]
            : value.GetObject()?.Items.SelectMany(item => FindSecrets(item.Value, $"{path}.{item.Key}")) ?? [];
    }

    private static string KeyOf(ConfigurationProblem problem) => problem.Key;

    private static ConfigurationProblem Include(string path, int line)
    {
        const string Message = "include only works if the program reads this file with ConfigurationFile.Load(path). Otherwise, Akka.NET fails with a NullReferenceException";
        return new(ProblemSeverity.Warning, path, null, $"line {line}: {Message}", ProblemKind.Unverified);
    }

    /// <summary>Reports a simple value where a section is required.</summary>
    private static ConfigurationProblem NotASection(string path, string? value) =>
        new(ProblemSeverity.Error, path, value is null ? null : Secret.Mask(value), "must be a section: { … }",
            ProblemKind.WrongValue);

    // An invalid value was replaced by its default, so its relations are not checked.
    private static void AddRelations(UdpSettings settings, List<ConfigurationProblem> problems)
    {
        HashSet<string> wrong = [.. problems.Select(problem => problem.Key)];
        foreach (var relation in SettingRelations.All)
        {
            if (!relation.Keys.Any(key => wrong.Contains(key.FullName)) && relation.Check(settings) is { } problem)
                problems.Add(problem);
        }
    }
}
