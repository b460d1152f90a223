using System.Text.Json.Nodes;

namespace ActorUdp.Install;

/// <summary>A project of the user, as MSBuild and NuGet see it.</summary>
/// <param name="File">The full path of the project file.</param>
/// <param name="Versions">The file with its central package versions; null: it has none.</param>
/// <param name="Packages">The packages that it references.</param>
/// <param name="Configurations">The files of NuGet that apply to it, the nearest first.</param>
internal sealed record UserProject(string File, string? Versions, string[] Packages, string[] Configurations)
{
    public string Folder => Path.GetDirectoryName(File)!;

    /// <summary>The folders that contain it, the nearest first, up to the root of its repository.</summary>
    private IEnumerable<string> Folders
    {
        get
        {
            for (var folder = Folder; folder is not null; folder = Path.GetDirectoryName(folder))
            {
                yield return folder;
                if (IsRepository(folder))
                    yield break;
            }
        }
    }

    /// <summary>The nuget.config of its solution. It may not exist yet.</summary>
    public string OwnConfiguration =>
        Array.Find(Configurations, file => Folders.Contains(Path.GetDirectoryName(file))) ?? Path.Combine(
            Folders.FirstOrDefault(HasOwnSolution) ?? Path.GetDirectoryName(Versions) ?? Folder,
            "nuget.config");

    private bool IsInRepository => Folders.Any(IsRepository);

    public static UserProject At(string path)
    {
        var file = Path.GetFullPath(Directory.Exists(path) ? ProjectIn(path) : path);
        if (!System.IO.File.Exists(file))
            throw new InstallException($"{path} doesn't exist. Name a project file, or a folder with one.");
        if (!file.EndsWith("proj", StringComparison.OrdinalIgnoreCase))
            throw new InstallException($"{path} isn't a project. Name the project file that starts the actor system.");
        var folder = Path.GetDirectoryName(file)!;
        var evaluation = Tool.Run(
            folder, "dotnet", "msbuild", file, "-getItem:PackageReference",
            "-getProperty:ManagePackageVersionsCentrally,DirectoryPackagesPropsPath");
        var json = evaluation.StandardOutput;
        if (!evaluation.IsSuccess)
            throw new InstallException($"MSBuild can't read {file}.\n{json}".TrimEnd());
        var project = JsonNode.Parse(json[json.IndexOf('{', StringComparison.Ordinal)..])!;
        var isCentral = "true".Equals(
            (string?)project["Properties"]!["ManagePackageVersionsCentrally"], StringComparison.OrdinalIgnoreCase);
        return new(
            file,
            isCentral
                && (string?)project["Properties"]!["DirectoryPackagesPropsPath"] is { Length: > 0 } versions ? versions : null,
            [.. project["Items"]!["PackageReference"]!.AsArray().Select(item => (string)item!["Identity"]!)],
            [.. Tool.Run(folder, "dotnet", "nuget", "config", "paths").StandardOutput
                .Split('\n', StringSplitOptions.TrimEntries).Where(System.IO.File.Exists)]);
    }

    private static bool IsRepository(string folder) => Path.Exists(Path.Combine(folder, ".git"));

    // Outside a repository, the folders above a project may belong to anything. So a solution there must list the project.
    private bool HasOwnSolution(string folder) =>
        Directory.EnumerateFiles(folder, "*.sln*").Any(solution => IsInRepository || IsListedIn(solution));

    private bool IsListedIn(string solution)
    {
        var entry = Path.GetRelativePath(Path.GetDirectoryName(solution)!, File).Replace('\\', '/');
        var text = System.IO.File.ReadAllText(solution).Replace('\\', '/');
        return text.Contains($"\"{entry}\"", StringComparison.OrdinalIgnoreCase);
    }

    private static string ProjectIn(string folder) =>
        (Directory.GetFiles(folder, "*.??proj") is [_, ..] own ? own : Directory.GetFiles(
            folder, "*.??proj", SearchOption.AllDirectories)) switch
        {
            [var only] => only,
            [] =>
                throw new InstallException($"{folder} has no project. Create one first, for example with `dotnet new console`."),
            var several => throw new InstallException(
                $"{folder} has several projects. "
                    + $"Name the one that starts the actor system:\n  {string.Join("\n  ", several.Order())}"),
        };
}
