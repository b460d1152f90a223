using System.Reflection;
using System.Text.RegularExpressions;
using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;
using Akka.Configuration.Hocon;

namespace ActorUdp.Cli.Checks;

/// <summary>
/// Finds settings with types that don't exist, or that this command doesn't have, such as those of the application.
/// </summary>
internal static partial class ForeignTypes
{
    /// <summary>Checks all types, and removes the settings with types of other assemblies.</summary>
    /// <param name="config">The configuration, which is changed.</param>
    /// <param name="file">Its file. The program may be in the same folder, or below it.</param>
    /// <param name="isComplete">Whether nothing was removed.</param>
    public static IReadOnlyList<ConfigurationProblem> Remove(Config config, string file, out bool isComplete)
    {
        List<ConfigurationProblem> problems = [];

        // Akka doesn't load the class of a transport that isn't enabled, such as that of the legacy section.
        if (!config.IsEmpty && !TransportSections.Names(config).Contains(TransportSections.Legacy))
            config.GetValue(TransportSections.Legacy)?.GetObject()?.Items.Remove("transport-class");
        isComplete = config.IsEmpty || !Remove(config.Root, "", file, problems, seen: []);
        return [.. problems.DistinctBy(problem => problem.Message)];
    }

    private static bool Remove(
        HoconValue section, string path, string file, List<ConfigurationProblem> problems, HashSet<HoconObject> seen)
    {
        if (Substitutions.SectionOf(section) is not { } content || !seen.Add(content))
            return false;
        var hasRemoved = false;
        var items = content.Items;
        foreach ((var key, var value) in items.ToList())
        {
            if (Substitutions.SectionOf(value) is not null)
            {
                hasRemoved |= Remove(value, $"{path}{key}.", file, problems, seen);
                continue;
            }
            foreach (var text in value.IsString()
                ? [value.GetString()]
                : value.GetArray().Where(item => item.IsString()).Select(item => item.GetString()))
            {
                if (text is null || TypePattern().Match(text) is not { Success: true } match || Type.GetType(text) is not null)
                    continue;
                var assembly = match.Groups["assembly"].Value;
                if (Exists(assembly))
                {
                    problems.Add(new(
                        ProblemSeverity.Error, path + key, text,
                        $"the assembly {assembly} has no such type", ProblemKind.WrongValue));
                    continue;
                }
                hasRemoved = true;
                items.Remove(key);
                if (!IsBeside(file, assembly))
                {
                    problems.Add(new(
                        ProblemSeverity.Warning, path + key, text,
                        $"the program needs the assembly {assembly}, which isn't here", ProblemKind.Unverified));
                }
            }
        }
        return hasRemoved;
    }

    private static bool Exists(string assembly)
    {
        try
        {
            return Assembly.Load(assembly) is not null;
        }
        catch (Exception e) when (e is IOException or BadImageFormatException)
        {
            return false;
        }
    }

    private static bool IsBeside(string file, string assembly)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 4, IgnoreInaccessible = true };
        return file != FileCheck.StandardInput
            && Directory.EnumerateFiles(Path.GetDirectoryName(Path.GetFullPath(file))!, $"{assembly}.dll", options).Any();
    }

    [GeneratedRegex(@"^\s*[\w`+]+(\.[\w`+]+)+\s*,\s*(?<assembly>\w[\w.-]*)\s*(,.*)?$")]
    private static partial Regex TypePattern();
}
