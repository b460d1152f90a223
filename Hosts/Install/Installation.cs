using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace ActorUdp.Install;

/// <summary>Adds ActorUdp's packages to a project, or upgrades them.</summary>
internal sealed partial class Installation(UserProject project, TextWriter output)
{
    private const string Source = "ActorUdp", Feed = "actorudp-packages", Command = "ActorUdp.Cli";

    // They need another package beside them.
    private static readonly string[] _additions = ["ActorUdp.Dashboard", "ActorUdp.FastMessages", "ActorUdp.Hyperion"];

    /// <param name="named">The packages; empty: the usual one.</param>
    /// <param name="from">A folder with built packages; null: they are built now.</param>
    public void Run(IReadOnlyList<string> named, string? from)
    {
        var built = from is null ? Directory.CreateTempSubdirectory("actorudp-").FullName : null;
        try
        {
            if (built is not null)
                Pack(built);
            Install(named, Path.GetFullPath(from ?? built!));
        }
        finally
        {
            if (built is not null)
                Directory.Delete(built, recursive: true);
        }
    }

    private static void Pack(string folder)
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "ActorUdp.sln")))
            root = Path.GetDirectoryName(root)!;
        var script = Path.Combine(root, OperatingSystem.IsWindows() ? "actorudp.cmd" : "actorudp");
        if (!Tool.Run(root, script, "pack", folder).IsSuccess)
            throw new InstallException("the packages couldn't be built. Nothing was changed.");
    }

    [GeneratedRegex(@"^(?<id>ActorUdp(?:\.[A-Za-z]+)*)\.(?<version>\d.*)\.nupkg$")]
    private static partial Regex PackageName();

    private void Install(IReadOnlyList<string> named, string from)
    {
        var packages = Directory.GetFiles(from).OrderBy(File.GetLastWriteTimeUtc)
            .Select(file => PackageName().Match(Path.GetFileName(file))).Where(name => name.Success).ToArray();
        var version = packages.LastOrDefault()?.Groups["version"].Value
            ?? throw new InstallException($"{from} has no packages of ActorUdp.");
        var files = packages.Where(name => name.Groups["version"].Value == version)
            .ToDictionary(name => name.Groups["id"].Value, name => name.Value, StringComparer.OrdinalIgnoreCase);
        string[] libraries = [.. files.Keys.Where(id => id != Command).Order()];
        if (named.Except(libraries, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
            throw new InstallException($"{unknown} isn't one of the packages for programs: {string.Join(", ", libraries)}.");

        XmlFile own = new(project.File), versions = project.Versions is null ? own : new(project.Versions);
        var configuration = new XmlFile(
            project.OwnConfiguration, "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<configuration>\n</configuration>\n");
        AddSource(configuration);
        foreach (var id in libraries.Intersect(named.Concat(MainPackage(named)), StringComparer.OrdinalIgnoreCase))
            AddPackage(id, own, versions);

        // All projects of a solution need the same version.
        var solution = Path.GetDirectoryName(configuration.Path)!;
        var others = Directory.EnumerateFiles(solution, "*.??proj", new EnumerationOptions { RecurseSubdirectories = true })
            .Where(file => File.ReadAllText(file).Contains(Source, StringComparison.OrdinalIgnoreCase));
        XmlFile[] all =
            [.. others.Select(file => new XmlFile(file)).Prepend(own).Prepend(versions).DistinctBy(file => file.Path)];
        Array.ForEach(all, file => SetVersions(file, version));

        var feed = Path.Combine(solution, Feed);
        var isNew = !Directory.Exists(feed);
        string[] added = [.. files.Values.Select(file => Path.Combine(feed, file)).Where(file => !File.Exists(file))];
        XmlFile[] changed = [.. all.Prepend(configuration).Where(file => file.HasChanged)];
        Directory.CreateDirectory(feed);
        Array.ForEach(added, file => File.Copy(Path.Combine(from, Path.GetFileName(file)), file));
        Array.ForEach(changed, file => file.Save());
        var restore = Tool.Run(project.Folder, "dotnet", "restore", project.File, "-v", "quiet");
        if (!restore.IsSuccess)
        {
            Array.ForEach(changed, file => file.Restore());
            Array.ForEach(added, File.Delete);
            if (isNew)
                Directory.Delete(feed);
            throw new InstallException(
                $"{restore.StandardOutput}The project can't be restored with ActorUdp, so nothing was changed. "
                + "ActorUdp needs net11.0, and Akka.NET 1.5.75 or a later 1.5 release. "
                + "ActorUdp.Hosting needs version 11 of the Microsoft.Extensions packages. "
                + "With package source mapping, its dependencies need a source, too.");
        }

        // The usual .gitignore of .NET has *.nupkg.
        File.WriteAllText(Path.Combine(feed, ".gitignore"), "!*.nupkg\n");
        foreach (var old in Directory.GetFiles(feed, $"{Source}*.nupkg").Where(file =>
            !files.ContainsValue(Path.GetFileName(file))))
        {
            File.Delete(old);
        }
        string[] paths = [.. changed.Select(file => file.Path), .. added is [] ? added : [feed]];
        output.WriteLine(
            $"{Path.GetFileName(project.File)} has ActorUdp {version}.{(paths is [] ? "" : " Commit these changes:")}");
        Array.ForEach(paths, path => output.WriteLine($"  {path}"));
    }

    private string[] MainPackage(IReadOnlyList<string> named) => project.Packages switch
    {
        var all when all.Concat(named).Except(_additions, StringComparer.OrdinalIgnoreCase)
            .Any(id => id.StartsWith(Source, StringComparison.OrdinalIgnoreCase)) => [],
        var all when all.Where(id => id.StartsWith("Akka", StringComparison.OrdinalIgnoreCase)).ToArray() is [_, ..] akka
            && !akka.Any(id => id.Contains("Hosting", StringComparison.OrdinalIgnoreCase)) => ["ActorUdp.Remote"],
        _ => ["ActorUdp.Hosting"],
    };

    private void AddSource(XmlFile configuration)
    {
        var sources = Section(configuration, "packageSources");
        var source = sources.Elements("add").FirstOrDefault(element => Has(element, "key", Source));
        if (source is null)
            configuration.Add(sources, "add", new("key", Source), new("value", Feed));
        else if (!Has(source, "value", Feed))
            source.SetAttributeValue("value", Feed);

        // If any file maps packages to sources, NuGet only uses sources with a pattern.
        var needsPattern = project.Configurations.Any(file => new XmlFile(file).All("packageSource").Any());
        if (!needsPattern || configuration.All("packageSource").Any(element => Has(element, "key", Source)))
            return;
        var mapping = Section(configuration, "packageSourceMapping");
        var patterns = configuration.Add(mapping, "packageSource", new XAttribute("key", Source));
        configuration.Add(patterns, "package", new XAttribute("pattern", $"{Source}*"));
    }

    /// <summary>The version stays empty until <see cref="SetVersions"/>.</summary>
    private void AddPackage(string id, XmlFile own, XmlFile versions)
    {
        var isCentral = own != versions;
        if (!project.Packages.Contains(id, StringComparer.OrdinalIgnoreCase))
            AddItem(own, "PackageReference", id).SetAttributeValue("Version", isCentral ? null : "");
        if (isCentral && !versions.All("PackageVersion").Any(item => Has(item, "Include", id)))
            AddItem(versions, "PackageVersion", id).SetAttributeValue("Version", "");
    }

    private static XElement AddItem(XmlFile file, string kind, string id)
    {
        // A group with attributes may have a condition, or a label that doesn't fit.
        var groups = file.All(kind).Select(item => item.Parent!);
        var group = groups.FirstOrDefault(group => group.Parent == file.Root && !group.HasAttributes);
        return file.Add(group ?? file.Add(file.Root, "ItemGroup"), kind, new XAttribute("Include", id));
    }

    private static void SetVersions(XmlFile file, string version)
    {
        var items = file.All("PackageReference").Concat(file.All("PackageVersion"));
        foreach (var item in items.Where(item => OwnId().IsMatch((string?)item.Attribute("Include") ?? "")))
        {
            if (item.Attribute("Version") is { } attribute && attribute.Value != version)
                attribute.Value = version;
            if (item.Element(item.Name.Namespace + "Version") is { } element && element.Value != version)
                element.Value = version;
        }
    }

    [GeneratedRegex(@"^ActorUdp(\.\w+)*$", RegexOptions.IgnoreCase)]
    private static partial Regex OwnId();

    private static XElement Section(XmlFile file, string name) => file.All(name).FirstOrDefault() ?? file.Add(file.Root, name);

    private static bool Has(XElement element, string attribute, string value) =>
        value.Equals((string?)element.Attribute(attribute), StringComparison.OrdinalIgnoreCase);
}
