using System.Text.RegularExpressions;

namespace ActorUdp.Site;

/// <summary>
/// A document links to a public type with the type's name as the text, and its source file as the target. That also works in the
/// repository. On the site, such a link leads to the page of the API.
/// </summary>
internal static partial class ApiLinks
{
    /// <summary>A link to a source file, whose text is a name in backticks.</summary>
    [GeneratedRegex(@"\[`(?<type>\w+)`\]\((?!https?://)(?<path>[^\s#)]+\.cs)\)")]
    public static partial Regex Link { get; }

    [GeneratedRegex(@"^namespace (?<name>[\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace { get; }

    // Nested and generic types have pages with other names, so this skips them.
    [GeneratedRegex(@"^public [a-z ]*(class|record|struct|enum|interface) (?<name>\w+)\b(?!<)", RegexOptions.Multiline)]
    private static partial Regex PublicType { get; }

    /// <summary>The page that docfx writes for a type; null if the source declares no such public type.</summary>
    public static string? PageOf(string type, string source)
    {
        var isPublic = PublicType.Matches(source).Any(match => match.Groups["name"].Value == type);
        return isPublic ? $"api/{Namespace.Match(source).Groups["name"].Value}.{type}.yml" : null;
    }
}
