using System.Text.RegularExpressions;

namespace ActorUdp.Site;

/// <summary>
/// Copies the documents, and all that they link to. Source files and folders become pages, so the site needs no repository.
/// Paths are relative to the repository, with slashes.
/// </summary>
/// <param name="repository">Its folder.</param>
/// <param name="target">The folder for the pages.</param>
internal sealed partial class Pages(string repository, string target)
{
    // Users search for settings, but not for our source code.
    private const string Settings = "akka.hocon";
    private const string NotSearched = "---\n_noindex: true\n---\n";

    private readonly HashSet<string> _added = [];

    /// <summary>The links in a text: the path of each, relative to its document.</summary>
    [GeneratedRegex(@"(?<=\]\()(?!https?://)[^\s#)]+(?=[#)])")]
    public static partial Regex Link { get; }

    /// <summary>The path of the page for a file or folder.</summary>
    public static string PageOf(string path) => path switch
    {
        "README.md" => "index.md",
        _ when Path.GetExtension(path) is ".md" or ".png" or ".svg" => path,
        _ => $"{path}.md",
    };

    public string Read(string path) => File.ReadAllText(Path.Combine(repository, path));

    /// <summary>The path of what a link in a document leads to.</summary>
    public string Resolve(string document, string link) =>
        Relative(repository, Path.GetFullPath(Path.Combine(repository, document, "..", link)));

    /// <summary>Adds a file or folder, and what it links to.</summary>
    public void Add(string path)
    {
        if (!_added.Add(path))
            return;
        var source = Path.Combine(repository, path);
        var kind = Path.GetExtension(path).TrimStart('.');
        if (kind is "png" or "svg")
            File.Copy(source, Prepare(path));
        else if (kind == "md")
            Write(PageOf(path), FollowLinks(path, LinkToApi(path, Read(path))));
        else if (Directory.Exists(source))
            Write(PageOf(path), $"{NotSearched}# {path}\n\n{FollowLinks(path, ListOf(source))}");
        else
            Write(PageOf(path), $"{(path == Settings ? "" : NotSearched)}# {path}\n\n````{kind}\n{Read(path)}\n````\n");
    }

    // docfx doesn't know HOCON.
    public void Write(string page, string text) =>
        File.WriteAllText(Prepare(page), text.Replace("```hocon", "```ini", StringComparison.Ordinal));

    private static string Relative(string folder, string path) => Path.GetRelativePath(folder, path).Replace('\\', '/');

    private static string ListOf(string folder) => string.Concat(
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => $"- [{Relative(folder, file)}]({Relative(Path.GetDirectoryName(folder)!, file)})\n"));

    /// <summary>Lets links to the source files of public types lead to their pages of the API.</summary>
    private string LinkToApi(string document, string text) => ApiLinks.Link.Replace(text, link =>
    {
        var path = Resolve(document, link.Groups["path"].Value);
        var isInPackage = path.StartsWith("Actors/", StringComparison.Ordinal);
        if (!isInPackage || ApiLinks.PageOf(link.Groups["type"].Value, Read(path)) is not { } page)
            return link.Value;
        return $"[`{link.Groups["type"].Value}`]({Relative(Path.Combine(target, document, ".."), Path.Combine(target, page))})";
    });

    private string FollowLinks(string document, string text) => Link.Replace(text, link =>
    {
        // Code can look like a link. docfx reports a real one that leads nowhere.
        var path = Resolve(document, link.Value);
        if (!Path.Exists(Path.Combine(repository, path)))
            return link.Value;
        Add(path);
        return Relative(Path.Combine(target, document, ".."), Path.Combine(target, PageOf(path)));
    });

    private string Prepare(string page)
    {
        var file = Path.Combine(target, page);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        return file;
    }
}
