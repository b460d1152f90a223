namespace ActorUdp.Configuration;

/// <summary>
/// Finds settings that are ignored, or have another value than it looks. A node starts with them and logs warnings, and
/// <c>actorudp check</c> reports errors.
/// </summary>
internal static class Oversights
{
    // A transport of Akka with this name provides the address of a node without TCP.
    private const string AkkaTransport = $"akka.remote.{OwnSection.Name}";

    private static readonly string[] _addressKeys = ["hostname", "port", "public-hostname", "public-port"];

    /// <param name="root">The whole configuration.</param>
    public static List<ConfigurationProblem> Find(Config root)
    {
        List<ConfigurationProblem> problems = [];
        if (root.IsEmpty)
            return problems;
        var hasSection = root.HasPath(OwnSection.Name);
        Visit(root.Root, "", (path, key, value) =>
        {
            var isOfAkka = path.StartsWith("akka.", StringComparison.Ordinal);

            // An application may have a configuration for each of its environments, and choose one.
            if (path == $"{OwnSection.Name}.akka"
                || (key == OwnSection.Name && path != key && value.IsObject()
                    && (isOfAkka || !hasSection) && !IsTransport(path, value)))
            {
                var parent = path[..^(key.Length + 1)];
                var advice = $"is ignored, because section {key} belongs at the top level, not in {parent}. "
                    + "Check whether a } is missing before it";
                problems.Add(Problem(path, advice, ProblemKind.UnknownKey));
            }
            else if (path.StartsWith($"\"{OwnSection.Name}.", StringComparison.Ordinal)
                || path.StartsWith("\"akka.", StringComparison.Ordinal))
            {
                const string Advice = "is ignored, because a path must not be in quotes. Remove them";
                problems.Add(Problem(path, Advice, ProblemKind.UnknownKey));
            }
            else if (IsChecked(path) && (Typography.FindIn(key) ?? FindCharacter(key, value)) is { } advice)
            {
                // The value may be a secret.
                problems.Add(Problem(path, advice, ProblemKind.WrongValue));
            }
        });
        return problems;
    }

    /// <summary>Finds a setting of TLS at a node with another provider, and without Akka's TLS.</summary>
    /// <param name="root">The whole configuration.</param>
    public static ConfigurationProblem? FindTlsBesideAkka(Config root)
    {
        string[] keys = ["tls.secret-file", "tls.mode", "tls.enabled"];
        var section = OwnSection.In(root);
        bool IsOn(string key) => section.GetString(key, "") is not (null or "" or "auto" or "off" or "false" or "no");
        return !section.IsEmpty && keys.FirstOrDefault(IsOn) is { } found
            ? ConfigurationProblem.Warning(
                $"{OwnSection.Name}.{found}", null,
                "Akka's messages aren't encrypted at all, because only ActorUdp's provider applies this setting to them")
            : null;
    }

    /// <summary>All settings and sections, without following substitutions, which may refer to themselves.</summary>
    internal static IEnumerable<(string Path, string Key, HoconValue Value)> Settings(HoconValue section, string prefix)
    {
        List<(string, string, HoconValue)> settings = [];
        Visit(section, prefix, (path, key, value) => settings.Add((path, key, value)));
        return settings;
    }

    private static void Visit(HoconValue section, string prefix, Action<string, string, HoconValue> visit)
    {
        foreach (var element in section.Values)
        {
            if (element is not HoconObject part)
                continue;
            foreach ((var key, var value) in part.Items)
            {
                var path = prefix + (key.Contains('.', StringComparison.Ordinal) ? $"\"{key}\"" : key);
                visit(path, key, value);
                Visit(value, $"{path}.", visit);
            }
        }
    }

    // Other sections belong to the application and to plugins, whose texts may begin with any character.
    private static bool IsChecked(string path) => path.StartsWith($"{OwnSection.Name}.", StringComparison.Ordinal)
        || path.StartsWith("akka.remote.", StringComparison.Ordinal)
        || path.StartsWith("akka.cluster.", StringComparison.Ordinal)
        || path.StartsWith("akka.actor.provider", StringComparison.Ordinal);

    private static string? FindCharacter(string key, HoconValue value)
    {
        var isHost = key.EndsWith("hostname", StringComparison.Ordinal);
        foreach (var element in value.Values)
        {
            var advice = element switch
            {
                HoconArray array => array.Select(item => FindCharacter(key, item)).FirstOrDefault(found => found is not null),
                HoconLiteral { Value: { } text } => isHost ? Typography.FindIn(text) : Typography.FindAround(text),
                _ => null,
            };
            if (advice is not null)
                return advice;
        }
        return null;
    }

    private static bool IsTransport(string path, HoconValue section) =>
        path == AkkaTransport && section.GetObject().Items.Keys is var keys
        && (keys.Contains("transport-class") || keys.All(_addressKeys.Contains));

    private static ConfigurationProblem Problem(string key, string message, ProblemKind kind) =>
        new(ProblemSeverity.Error, key, null, message, kind);
}
