using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Documents;

/// <summary>Each link to a file or a heading of this repository works. Links to web sites aren't checked.</summary>
public sealed partial class LinkSpec
{
    private static readonly string[] _folders = [".ci", ".github", "Actors", "docs", "Hosts", "Protocol", "Specs"];

    /// <summary>The files of the repository, without what builds and tools write.</summary>
    private static readonly string[] _files =
    [
        .. Directory.GetFiles(Readme.Repository),
        .. _folders.SelectMany(
            folder => Directory.GetFiles(Path.Combine(Readme.Repository, folder), "*", SearchOption.AllDirectories)),
    ];

    private static readonly string[] _documents = [.. _files.Where(file => Path.GetExtension(file) == ".md")];

    [Fact]
    public void Links_in_documents_work() => AssertFound(_documents.SelectMany(LinksOf));

    /// <summary>Log lines, exceptions, alerts, settings and comments name a document by its path in the repository.</summary>
    [Fact]
    public void Paths_in_all_files_work() => AssertFound(
        from file in _files
        from match in PathPattern().Matches(File.ReadAllText(file))
        select new Link(file, Path.Combine(Readme.Repository, match.Groups["path"].Value), match.Groups["anchor"].Value));

    [Fact]
    public void The_index_lists_each_page()
    {
        var folder = Path.Combine(Readme.Repository, "docs");
        var index = Path.Combine(folder, "README.md");
        var listed = LinksOf(index).Select(link => link.Target).Append(index);

        Assert.Empty(Directory.GetFiles(folder, "*.md", SearchOption.AllDirectories).Except(listed));
    }

    private static void AssertFound(IEnumerable<Link> links)
    {
        var anchors = _documents.ToDictionary(file => file, AnchorsOf);
        Link[] all = [.. links];
        string[] broken = [.. all.Where(link => !IsFound(link)).Select(link => $"{link.Source}: {link.Target}#{link.Anchor}")];

        Assert.NotEmpty(all);
        Assert.True(broken.Length == 0, $"These links are broken:\n{string.Join('\n', broken)}");

        bool IsFound(Link link) => link.Anchor.Length == 0
            ? Path.Exists(link.Target)
            : anchors.TryGetValue(Path.GetFullPath(link.Target), out var headings) && headings.Contains(link.Anchor);
    }

    private static IEnumerable<Link> LinksOf(string document) =>
        from match in LinkPattern().Matches(ProseOf(document))
        let path = match.Groups["path"].Value
        let target = path.Length == 0 ? document : Path.GetFullPath(path, Path.GetDirectoryName(document)!)
        select new Link(document, target, match.Groups["anchor"].Value);

    /// <summary>GitHub's anchors: each heading in lower case, without punctuation, and with hyphens instead of spaces.</summary>
    private static HashSet<string> AnchorsOf(string document) =>
    [
        .. HeadingPattern().Matches(ProseOf(document))
            .Select(heading => PunctuationPattern().Replace(heading.Groups[1].Value, "").ToLowerInvariant().Replace(' ', '-')),
    ];

    private static string ProseOf(string document) =>
        CodeBlockPattern().Replace(File.ReadAllText(document).ReplaceLineEndings("\n"), "");

    [GeneratedRegex("""(\]\(|(src|href)=")(?!https?://)(?<path>[^\s#)"]*)(#(?<anchor>[^\s)"]+))?[)"]""")]
    private static partial Regex LinkPattern();

    [GeneratedRegex(@"(?<path>\bdocs/[\w/-]+\.(md|svg|png))(#(?<anchor>[\w-]+))?")]
    private static partial Regex PathPattern();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex HeadingPattern();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex PunctuationPattern();

    [GeneratedRegex("```.*?```", RegexOptions.Singleline)]
    private static partial Regex CodeBlockPattern();

    private sealed record Link(string Source, string Target, string Anchor);
}
