using System.Text.Json;

namespace ActorUdp.Site;

/// <summary>Writes the menus. That of the manual has the sections and the order of its index.</summary>
internal static class Menus
{
    private const string Index = "docs/README.md";

    public static void Write(Pages pages)
    {
        Entry[] top = [new("Manual", "docs/"), new("API", "api/"), new("Changes", "CHANGELOG.md")];
        var sections = pages.Read(Index).Split("\n## ").Skip(1).Select(section => SectionOf(section, pages));
        Entry[] manual = [new("Overview", "README.md"), .. sections];

        // JSON is valid YAML.
        pages.Write("toc.yml", JsonSerializer.Serialize(top, JsonSerializerOptions.Web));
        pages.Write("docs/toc.yml", JsonSerializer.Serialize(manual, JsonSerializerOptions.Web));
    }

    private static Entry SectionOf(string section, Pages pages)
    {
        var paths = Pages.Link.Matches(section).Select(link => pages.Resolve(Index, link.Value)).Distinct();
        Entry[] entries = [.. paths.Select(path => new Entry(TitleOf(path, pages), $"../{Pages.PageOf(path)}"))];
        return new(FirstLineOf(section), Href: null, entries, Expanded: true);
    }

    private static string TitleOf(string path, Pages pages) =>
        Path.GetExtension(path) == ".md" ? FirstLineOf(pages.Read(path)).TrimStart('#', ' ') : path;

    private static string FirstLineOf(string text) => text.Split('\n', 2)[0].Trim();

    private sealed record Entry(string Name, string? Href, Entry[]? Items = null, bool Expanded = false);
}
