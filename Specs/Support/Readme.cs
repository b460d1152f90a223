using System.Text.RegularExpressions;

namespace ActorUdp.Specs;

/// <summary>The code of README.md. Specs run it, so that users can copy it.</summary>
public static partial class Readme
{
    /// <summary>The folder of the repository.</summary>
    public static string Repository { get; } = FindRepository();

    /// <summary>The languages of the code blocks. Blocks without one contain commands.</summary>
    public static IEnumerable<string> Languages => LanguagePattern().Matches(Text).Select(match => match.Groups[1].Value);

    /// <summary>The arguments of each <c>./actorudp</c> command, in code blocks and in sentences.</summary>
    public static IEnumerable<string> Commands => CommandPattern().Matches(Text).Select(match => match.Groups[1].Value.Trim());

    private static string Text { get; } = File.ReadAllText(Path.Combine(Repository, "README.md")).ReplaceLineEndings("\n");

    /// <summary>Returns the code block in a language. Fails if there are several, because no spec would run the others.</summary>
    public static string Block(string language) => Assert.Single(Text.Split($"```{language}\n")[1..]).Split("```")[0];

    private static string FindRepository()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "ActorUdp.sln")))
            folder = Path.GetDirectoryName(folder)!;
        return folder;
    }

    [GeneratedRegex(@"^```(\S+)$", RegexOptions.Multiline)]
    private static partial Regex LanguagePattern();

    [GeneratedRegex(@"\./actorudp\b([^`\n#|]*)")]
    private static partial Regex CommandPattern();
}
