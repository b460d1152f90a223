using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Compatibility;

/// <summary>The verbs of the <c>actorudp</c> command, their arguments, options, and allowed values.</summary>
public partial class CommandsSpec
{
    [Fact]
    public async Task Commands_of_the_last_release_still_exist()
    {
        var release = await Builds.Last;

        var missing = (await Words(release)).Except(await Words(await Builds.Today));

        IntendedBreaks.Listed.AssertOnly(Check.Command, missing, $"Scripts for {release} use commands that don't exist any more");
    }

    private static async Task<List<string>> Words(Build build)
    {
        var help = await Builds.RunAsync("dotnet", build.Command, "--help");
        List<string> words = [.. Section(help, "Options").SelectMany(Options)];
        foreach (var verb in Section(help, "Commands").Select(line => line.Split(' ')[0]))
        {
            var detail = await Builds.RunAsync("dotnet", build.Command, verb, "--help");
            words.Add(verb);
            words.AddRange(Section(detail, "Options").SelectMany(Options).Select(option => $"{verb} {option}"));
            words.AddRange(Section(detail, "Arguments").Select((_, index) => $"{verb}: argument {index + 1}"));
        }

        // Verbs of the repository's script.
        var script = await File.ReadAllTextAsync(Path.Combine(build.Source, "actorudp"));
        words.AddRange(ScriptVerbs().Match(script).Value.Split('\n').Where(
            line => line.StartsWith("  ", StringComparison.Ordinal) && line[2] != ' ')
            .SelectMany(line => line[2..].Split("  ")[0].Split(", ")).Select(verb => $"./actorudp {verb}"));
        return words;
    }

    /// <summary>The lines of a section of the help.</summary>
    private static IEnumerable<string> Section(string help, string title) =>
        help.Split('\n').SkipWhile(line => line.Trim() != $"{title}:").Skip(1).TakeWhile(line =>
            line.StartsWith("  ", StringComparison.Ordinal))
            .Where(line => line[2] != ' ').Select(line => line.Trim());

    /// <summary>The names of an option, each with each of its allowed values.</summary>
    private static IEnumerable<string> Options(string line)
    {
        var declaration = line.Split("  ")[0];
        var values = AllowedValues().Match(declaration).Groups[1].Value.Split('|');
        return OptionName().Matches(declaration).SelectMany(option => values.Select(value => $"{option.Value} {value}".Trim()));
    }

    [GeneratedRegex(@"(?<=<<'HELP'\n).*?(?=\nHELP)", RegexOptions.Singleline)]
    private static partial Regex ScriptVerbs();

    [GeneratedRegex(@"<([^>]*\|[^>]*)>")]
    private static partial Regex AllowedValues();

    [GeneratedRegex(@"(?<![\w-])-{1,2}[\w?-]+")]
    private static partial Regex OptionName();
}
