using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Compatibility;

/// <summary>A comparison with the last release that allows intended breaks.</summary>
internal enum Check
{
    Api,
    Call,
    Command,
    Name,
    Program,
    Setting,
}

/// <summary>The differences from the last release that we want, each with its step in the changelog (breaks.txt).</summary>
internal sealed partial class IntendedBreaks
{
    private readonly List<Entry> _entries = [];
    private readonly List<string> _steps = [];

    /// <exception cref="FormatException">A line is neither a step, nor an entry below one.</exception>
    public IntendedBreaks(IEnumerable<string> lines)
    {
        foreach (var line in lines.Select(line => line.Trim()).Where(line => line is [not '#', ..]))
        {
            var parts = line.Split(": ", 2, StringSplitOptions.TrimEntries);
            if (parts is ["step", var step])
                _steps.Add(step);
            else
                _entries.Add(ReadEntry(parts) ?? throw Invalid(line));
        }
    }

    public static IntendedBreaks Listed =>
        field ??= new(File.ReadLines(Path.Combine(Readme.Repository, "Specs", "Compatibility", "breaks.txt")));

    /// <summary>Fails unless the differences that a check has found are exactly the intended ones.</summary>
    /// <param name="check">The check.</param>
    /// <param name="differences">All that it has found.</param>
    /// <param name="problem">What a difference means for users.</param>
    public void AssertOnly(Check check, IEnumerable<string> differences, string problem)
    {
        string[] found = [.. differences.Distinct()];
        Entry[] intended = [.. _entries.Where(entry => entry.Check == check)];
        string[] unintended = [.. found.Where(difference => !intended.Any(entry => entry.Matches(difference)))];
        string[] stale = [.. intended.Where(entry => !found.Any(entry.Matches)).Select(entry => entry.Pattern)];
        string[] report =
        [
            .. Describe($"{problem}. Repair that, or add it to breaks.txt with its step:", unintended),
            .. Describe("These entries of breaks.txt match no difference. Remove them:", stale),
        ];
        Assert.True(report.Length == 0, string.Join('\n', report));

        IEnumerable<string> Describe(string title, string[] lines) =>
            lines.Length == 0 ? [] : lines.Select(line => $"  {NameOf(check)}: {line}").Prepend(title);
    }

    /// <summary>
    /// The steps that don't begin exactly one item under "Before you upgrade", in the changelog's first section.
    /// </summary>
    public IEnumerable<string> StepsMissingIn(string changelog)
    {
        var section = changelog.ReplaceLineEndings("\n").Split("\n## ")[1];
        var list = StepList().Match(section).Groups[1].Value;
        string[] items = [.. $"\n{list}".Split("\n- ").Select(WordsOf)];
        return _steps.Where(step => items.Count(item => item.StartsWith(WordsOf(step), StringComparison.Ordinal)) != 1);
    }

    private static string NameOf(Check check) => $"{check}".ToLowerInvariant();

    private static string WordsOf(string markdown) => Spaces().Replace(Markup().Replace(markdown, ""), " ").Trim();

    private static FormatException Invalid(string line) => new(
        $"invalid line '{line}' in breaks.txt; write 'step: WORDS', and below it 'CHECK: PATTERN' with one of "
        + string.Join(", ", Enum.GetValues<Check>().Select(NameOf)));

    private Entry? ReadEntry(string[] parts)
    {
        if (_steps.Count == 0 || parts.Length != 2)
            return null;

        // A pattern without words would hide all later breaks.
        if (!parts[1].Any(char.IsLetter))
            return null;
        var checks = Enum.GetValues<Check>().Where(check => NameOf(check) == parts[0]);
        return checks.Select(check => new Entry(check, parts[1])).SingleOrDefault();
    }

    [GeneratedRegex(@"\nBefore you upgrade:\n\n((?:.+(?:\n|\z))+)")]
    private static partial Regex StepList();

    [GeneratedRegex(@"\*\*|\]\([^)]*\)|[\[\]]")]
    private static partial Regex Markup();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    private sealed record Entry(Check Check, string Pattern)
    {
        private readonly Regex _regex =
            new($@"^{string.Join(".*", Pattern.Split('*').Select(Regex.Escape))}\z", RegexOptions.Singleline);

        public bool Matches(string difference) => _regex.IsMatch(difference.Trim());
    }
}
