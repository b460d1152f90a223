using System.Reflection;

namespace ActorUdp.Diagnostics;

/// <summary>Lets messages lead to the manual.</summary>
internal static class Manual
{
    // Empty unless the build knows the address (Directory.Build.props).
    private static readonly string _site = typeof(Manual).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(attribute => attribute.Key == "SiteUrl").Value ?? "";

    /// <summary>Returns the address of a page on the site. Without a site, that is its path in the repository.</summary>
    /// <param name="path">The path in the repository, with an optional anchor.</param>
    public static string At(string path) => _site is "" ? path : _site + path.Replace(".md", ".html", StringComparison.Ordinal);
}
