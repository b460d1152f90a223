using System.IO.Compression;

namespace ActorUdp.Harness;

/// <summary>A release, which is built from the repository's history. All clones of a user share the result.</summary>
/// <param name="Version">The version of its packages.</param>
/// <param name="Commit">Its commit.</param>
public sealed record Release(string Version, string Commit)
{
    /// <summary>All releases, the oldest first.</summary>
    public static IReadOnlyList<Release> All => field ??=
    [
        .. File.ReadLines(Path.Combine(Repository.Folder, "Specs", "Compatibility", "releases.txt"))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is [[not '#', ..], ..])
            .Select(words => new Release(words[0], words[1])),
    ];

    /// <summary>Contains everything that is built from it.</summary>
    public string Folder => Path.Combine(Cache, "actorudp", "releases", $"{Version}-{Commit}");

    /// <summary>The repository's files at its commit.</summary>
    public string Source => Path.Combine(Folder, "source");

    /// <summary>The folder with its packages.</summary>
    public string Packages => Path.Combine(Folder, "packages");

    private static string Cache =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is [_, ..] chosen ? Path.GetFullPath(chosen)
            : OperatingSystem.IsWindows() ? Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData)
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");

    /// <summary>Creates <see cref="Source"/> and <see cref="Packages"/>, unless they exist.</summary>
    /// <param name="onBuild">Called before a build, which takes a minute or two.</param>
    /// <param name="cancelled">Ends the build.</param>
    /// <exception cref="ToolException">This clone lacks the commit, or the build has failed.</exception>
    public Task BuildAsync(Action? onBuild = null, CancellationToken cancelled = default) => BuiltFolder.EnsureAsync(
        Folder,
        async () =>
        {
            var archive = Path.Combine(Folder, "source.zip");
            var git = await new ToolCall("git", "-C", Repository.Folder, "archive", "--format=zip", "-o", archive, Commit)
                .TryRunAsync(cancelled);
            if (!git.IsSuccess)
            {
                throw new ToolException(
                    $"release {Version} is built from commit {Commit}, which git can't read: {git.StandardError.Trim()}. "
                    + "Use a clone with the whole history: `git fetch --unshallow`.");
            }
            onBuild?.Invoke();
            ZipFile.ExtractToDirectory(archive, Source);
            File.Delete(archive);

            // A later SDK builds it, too, for the release's own version of .NET.
            File.Delete(Path.Combine(Source, "global.json"));
            var pack = await new ToolCall(
                "dotnet", "pack", Path.Combine(Source, "Actors", "Packages.slnf"), "-c", "Release", "-nologo", "-v", "quiet",
                "-nodeReuse:false", "-o", Packages, $"-p:Version={Version}", "-p:IsRelease=true", "-p:RunAnalyzers=false",
                "-p:NuGetAudit=false", "-p:TreatWarningsAsErrors=false", "-p:RollForward=Major").TryRunAsync(cancelled);
            if (!pack.IsSuccess)
                throw new ToolException($"release {Version} can't be built:\n{pack.StandardOutput}{pack.StandardError}");
            Directory.Delete(Path.Combine(Source, "artifacts"), recursive: true);
        },
        cancelled);
}
