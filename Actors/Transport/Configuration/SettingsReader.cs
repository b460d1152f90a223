namespace ActorUdp.Configuration;

/// <summary>Reads the settings from a configuration, and notes what is wrong with them. Thread-safe.</summary>
internal static class SettingsReader
{
    /// <summary>
    /// Reads section <c>actor-udp</c> of a whole configuration. Nodes start with this method, so that they and
    /// <c>actorudp check</c> agree.
    /// </summary>
    /// <param name="root">The configuration.</param>
    /// <param name="problems">Receives what prevents the start.</param>
    /// <param name="defaults">The values of missing keys.</param>
    /// <param name="warnings">Settings that are ignored or probably wrong.</param>
    public static UdpSettings ReadRoot(
        Config root, List<ConfigurationProblem> problems, UdpSettings defaults, out IReadOnlyList<ConfigurationProblem> warnings)
    {
        var section = SettingKeys.SectionOf(root);
        var settings = Read(section, problems, defaults);
        problems.AddRange(MisspeltSecrets.BesideSection(root, () => settings));
        warnings = root.IsEmpty
            ? []
            : [.. Oversights.Find(root).Concat(UnknownKeys.InPlaceOfSection(root))
                .Concat(UnknownKeys.InSection(section)).DistinctBy(problem => problem.Key)];
        return settings;
    }

    /// <summary>Reads a section. Missing and invalid values are replaced by their defaults. Invalid ones are reported.</summary>
    public static UdpSettings Read(Config written, List<ConfigurationProblem> problems, UdpSettings? defaults = null)
    {
        var settings = (defaults ?? new()) with { };
        var section = Choices.In(written);
        if (section.IsEmpty)
            return settings;
        if (!section.Root.IsObject())
        {
            problems.Add(NotASection(SettingKeys.Section, section.Root.GetString()));
            return settings;
        }
        foreach (var name in ReferenceFile.Sections)
        {
            if (section.GetValue(name) is { } value && !value.IsObject())
                problems.Add(NotASection($"{SettingKeys.Section}.{name}", value.GetString()));
        }
        problems.AddRange(FindSecrets(section.Root, SettingKeys.Section, seen: []));
        HashSet<UdpSettingKey> found = [];
        foreach (var key in SettingKeys.All)
        {
            // An Akka node has the address of Akka's transport, and checks that these keys agree.
            if (OwnSection.IsAddress(key.Name) && key.IsChosenIn(settings))
                continue;
            if (key.IsLeftOpen(section))
            {
                key.SetChoice(settings, Choice.Auto);
            }
            else if (key.Read(section, problems) is { } value)
            {
                key.Set(settings, value);
                key.SetChoice(settings, Choice.Value);
                found.Add(key);
            }
            if (section.Hidden.Contains(key.Name))
                key.SetChoice(settings, key.ChoiceIn(settings) | Choice.Hidden);
        }
        foreach (var key in SettingRelations.AdaptDefaults(settings, found.Contains).Where(key => key.IsChosenIn(settings)))
            key.SetChoice(settings, Choice.None);
        problems.AddRange([.. MisspeltSecrets.InSection(section, settings).ExceptBy(problems.Select(KeyOf), KeyOf)]);
        AddRelations(settings, problems);
        return settings;
    }

    /// <summary>Finds invalid and conflicting values.</summary>
    public static List<ConfigurationProblem> Check(UdpSettings settings)
    {
        List<ConfigurationProblem> problems =
            [.. SettingKeys.All.Select(key => key.Check(settings)).OfType<ConfigurationProblem>()];
        AddRelations(settings, problems);
        return problems;
    }

    /// <summary>A node that ignored a secret would run without TLS, and Akka could print it.</summary>
    private static IEnumerable<ConfigurationProblem> FindSecrets(HoconValue value, string path, HashSet<HoconObject> seen)
    {
        const string Message = "a secret doesn't belong here. Save it in a file, and name that file in actor-udp.tls.secret-file";
        if (path == $"{SettingKeys.Section}.tls.secret" || (value.IsString() && SecretText.IsIn(value.GetString())))
            return [new(ProblemSeverity.Error, path, null, Message, ProblemKind.WrongValue)];
        if (Substitutions.SectionOf(value) is not { } section)
            return [];

        // In this section, the name of a key counts, too.
        var isNew = seen.Add(section) || path == $"{SettingKeys.Section}.tls";
        return isNew ? section.Items.SelectMany(item => FindSecrets(item.Value, $"{path}.{item.Key}", seen)) : [];
    }

    private static string KeyOf(ConfigurationProblem problem) => problem.Key;

    /// <summary>Reports a simple value where a section is required.</summary>
    private static ConfigurationProblem NotASection(string path, string? value) =>
        new(ProblemSeverity.Error, path, value is null ? null : SecretText.Mask(value), "must be a section: { … }",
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
