using System.Reflection;
using System.Runtime.Loader;
using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;

namespace ActorUdp.Cli.Checks;

/// <summary>
/// Checks settings that name code of a program, if the program is in the folder of its configuration file or below it.
/// </summary>
internal static class ProgramFolder
{
    /// <summary>Checks <c>actor-udp.fast-messages</c> in the same way as the start of a node.</summary>
    /// <param name="file">The path of the configuration file.</param>
    /// <param name="section">Its section <c>actor-udp</c>.</param>
    public static IEnumerable<ConfigurationProblem> CheckFastMessages(string file, Config section)
    {
        var messages = SettingsReader.Read(section, []).FastMessages;
        if (messages.Count == 0)
            return [];
        var value = string.Join(", ", messages);
        var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
        var programs = FindPrograms(folder);
        if (programs.Length == 0)
        {
            return [new(
                ProblemSeverity.Warning, MessageSelection.Key, value,
                $"not checked, because there is no program in {folder}", ProblemKind.Unverified)];
        }
        List<string> problems = [];
        foreach (var program in programs)
        {
            var context = new AssemblyLoadContext(program, isCollectible: true);
            Assembly? Find(AssemblyName name) =>
                Path.Combine(program, $"{name.Name}.dll") is var path && File.Exists(path)
                    ? context.LoadFromAssemblyPath(path)
                    : null;
            context.Resolving += (_, name) => Find(name);
            try
            {
                _ = new MessageSelection(messages, name => Find(name) ?? throw new FileNotFoundException());
                return [];
            }
            catch (ConfigurationException e)
            {
                // The message begins with the key and the value.
                problems.Add(e.Message);
            }
            catch (ReflectionTypeLoadException)
            {
                // Other assemblies of the program are elsewhere.
                return [];
            }
            finally
            {
                context.Unload();
            }
        }
        return [new(
            ProblemSeverity.Error, MessageSelection.Key, null,
            problems[0].Replace($"{MessageSelection.Key} = ", "", StringComparison.Ordinal), ProblemKind.WrongValue)];
    }

    /// <summary>The folders of programs that are built or installed here.</summary>
    private static string[] FindPrograms(string folder)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 4, IgnoreInaccessible = true };
        return [.. Directory.EnumerateFiles(folder, "*.runtimeconfig.json", options)
            .Select(file => Path.GetDirectoryName(file)!).Distinct()];
    }
}
