using System.IO.Compression;
using CliWrap;
using CliWrap.Buffered;

namespace ActorUdp.Specs.Compatibility;

/// <summary>A release, or today's product: its packages, its command, and a user's program that was compiled with them.</summary>
/// <param name="Version">The version of the packages.</param>
/// <param name="Source">The repository's files.</param>
/// <param name="Packages">A folder with the packages.</param>
/// <param name="Command">The assembly of the <c>actorudp</c> command.</param>
/// <param name="Program">The folder of the user's program (Program/).</param>
internal sealed record Build(string Version, string Source, string Packages, string Command, string Program)
{
    public const string ProgramName = "ActorUdp.Compatibility.Program.dll";

    public override string ToString() => Version;
}

/// <summary>Builds each release from the repository's history, once, and today's product in each run.</summary>
internal static class Builds
{
    private static readonly string _artifacts = Path.Combine(Readme.Repository, "artifacts", "compatibility");
    private static readonly SemaphoreSlim _oneAtATime = new(1);
    private static readonly Lazy<Task<Build>> _today = new(BuildTodayAsync);
    private static readonly Dictionary<string, Lazy<Task<Build>>> _releases = File
        .ReadLines(Path.Combine(Readme.Repository, "Specs", "Compatibility", "releases.txt"))
        .Where(line => line.Length > 0 && line[0] != '#')
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .ToDictionary(line => line[0], line => new Lazy<Task<Build>>(() => BuildReleaseAsync(line[0], line[1])));

    /// <summary>The versions of all releases, the oldest first.</summary>
    public static IEnumerable<string> Versions => _releases.Keys;

    /// <summary>The same for a theory.</summary>
    public static TheoryData<string> Releases => [.. Versions];

    /// <summary>Today's product, with a program that was compiled with its packages.</summary>
    public static Task<Build> Today => _today.Value;

    public static Task<Build> Release(string version) => _releases[version].Value;

    /// <summary>Runs a command to its end and returns its output. Fails with the output if the exit code isn't 0.</summary>
    public static async Task<string> RunAsync(string file, params IEnumerable<string> arguments)
    {
        (var exitCode, var output) = await TryRunAsync(file, arguments);
        Assert.True(exitCode == 0, $"{file} {string.Join(' ', arguments)}\n{output}");
        return output;
    }

    /// <summary>Runs a command to its end.</summary>
    public static async Task<(int ExitCode, string Output)> TryRunAsync(string file, params IEnumerable<string> arguments)
    {
        (var exitCode, var output, var errors) = await new Command(file)
            .WithArguments(arguments)
            .WithWorkingDirectory(Readme.Repository)
            .WithEnvironmentVariables(all => all.Set("MSBUILDDISABLENODEREUSE", "1")) // build servers would outlive the specs
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync();
        return (exitCode, output + errors);
    }

    /// <summary>The arguments of <c>dotnet</c> that compile the program with the packages of a build.</summary>
    public static IEnumerable<string> ProgramArguments(Build build, string artifacts) =>
    [
        "build", Path.Combine(Readme.Repository, "Specs", "Compatibility", "Program"), "-c", "Release", "-nologo", "-v", "quiet", "-p:RunAnalyzers=false",
        $"-p:ActorUdpVersion={build.Version}", $"-p:ActorUdpPackages={build.Packages}", $"-p:ArtifactsPath={artifacts}",
    ];

    /// <summary>A program that was compiled with a release, and runs with today's assemblies.</summary>
    public static async Task<Build> ReplaceAssembliesAsync(string version)
    {
        var old = await Release(version);
        var today = await Today;
        var program = Path.Combine(_artifacts, "replaced", version);
        Clear(program);
        foreach (var file in Directory.GetFiles(today.Program, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(program, Path.GetRelativePath(today.Program, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        File.Copy(Path.Combine(old.Program, Build.ProgramName), Path.Combine(program, Build.ProgramName), overwrite: true);
        return today with { Program = program };
    }

    private static async Task<Build> BuildReleaseAsync(string version, string commit)
    {
        var folder = Path.Combine(_artifacts, $"{version}-{commit}");
        var build = BuildIn(folder, version, Path.Combine(folder, "source"));
        var finished = Path.Combine(folder, "finished");
        await _oneAtATime.WaitAsync();
        try
        {
            if (!File.Exists(finished))
            {
                Clear(folder);
                var archive = Path.Combine(folder, "source.zip");
                await RunAsync("git", "archive", "--format=zip", "-o", archive, commit);
                ZipFile.ExtractToDirectory(archive, build.Source);
                File.Delete(archive);
                await RunAsync("dotnet", "pack", Path.Combine(build.Source, "Actors", "Packages.slnf"), "-c", "Release", "-nologo", "-v", "quiet",
                    "-o", build.Packages, $"-p:Version={version}", "-p:RunAnalyzers=false");
                ExtractCommand(build);
            }

            // The program may have changed since the release was built.
            await CompileProgramAsync(build, folder);
            File.Create(finished).Dispose();
        }
        finally
        {
            _oneAtATime.Release();
        }
        return build;
    }

    private static async Task<Build> BuildTodayAsync()
    {
        var folder = Path.Combine(_artifacts, "today");
        await _oneAtATime.WaitAsync();
        try
        {
            Clear(folder);
            var packages = Path.Combine(folder, "packages");
            var script = Path.Combine(Readme.Repository, OperatingSystem.IsWindows() ? "actorudp.cmd" : "actorudp");
            await RunAsync(script, "pack", packages);
            const string Prefix = "ActorUdp.Remote.";
            var version = Path.GetFileNameWithoutExtension(Directory.GetFiles(packages, $"{Prefix}*.nupkg").Single())[Prefix.Length..];
            var build = BuildIn(folder, version, Readme.Repository);
            ExtractCommand(build);
            await CompileProgramAsync(build, folder);
            return build;
        }
        finally
        {
            _oneAtATime.Release();
        }
    }

    private static Build BuildIn(string folder, string version, string source) => new(
        version,
        source,
        Path.Combine(folder, "packages"),
        Path.Combine(folder, "command", "tools", "net10.0", "any", "ActorUdp.Cli.dll"),
        Path.Combine(folder, "build", "bin", "ActorUdp.Compatibility.Program", "release"));

    private static void ExtractCommand(Build build) => ZipFile.ExtractToDirectory(
        Path.Combine(build.Packages, $"ActorUdp.Cli.{build.Version}.nupkg"), Path.Combine(build.Packages, "..", "command"));

    private static Task CompileProgramAsync(Build build, string folder) =>
        RunAsync("dotnet", ProgramArguments(build, Path.Combine(folder, "build")));

    private static void Clear(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
    }
}
