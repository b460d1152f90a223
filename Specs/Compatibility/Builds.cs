using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using ActorUdp.Harness;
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

    /// <summary>A file that lists the assemblies with which the program was compiled.</summary>
    public string References => Path.Combine(Program, "references.txt");

    public override string ToString() => Version;
}

/// <summary>Builds the releases and today's product, unless an earlier run has built the same.</summary>
internal static class Builds
{
    private static readonly string _artifacts = Path.Combine(Readme.Repository, "artifacts", "compatibility");
    private static readonly string _program = Path.Combine(Readme.Repository, "Specs", "Compatibility", "Program");
    private static readonly TimeSpan _programsKept = TimeSpan.FromDays(7);
    private static readonly SemaphoreSlim _oneAtATime = new(1);
    private static readonly Lazy<Task<Build>> _today = Once(BuildTodayAsync);
    private static readonly Dictionary<string, Lazy<Task<Build>>> _releases =
        Harness.Release.All.ToDictionary(release => release.Version, release => Once(() => BuildAsync(release)));

    /// <summary>The repository's script for this system.</summary>
    public static string Script => Path.Combine(Readme.Repository, OperatingSystem.IsWindows() ? "actorudp.cmd" : "actorudp");

    /// <summary>The last release, with a program that was compiled with its packages.</summary>
    public static Task<Build> Last => Release(Harness.Release.All[^1].Version);

    /// <summary>Today's product, with a program that was compiled with its packages.</summary>
    public static Task<Build> Today => _today.Value;

    /// <summary>Any release. The program of one before the last only has the part <c>store</c>.</summary>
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

    /// <summary>A program that was compiled with the last release, and runs with today's assemblies.</summary>
    public static async Task<Build> ReplaceAssembliesAsync()
    {
        var old = await Last;
        var today = await Today;
        var program = Path.Combine(_artifacts, "replaced");
        BuiltFolder.Copy(today.Program, program);
        File.Copy(Path.Combine(old.Program, Build.ProgramName), Path.Combine(program, Build.ProgramName), overwrite: true);
        return today with { Program = program };
    }

    private static Lazy<Task<Build>> Once(Func<Task<Build>> build) => new(async () =>
    {
        await _oneAtATime.WaitAsync();
        try
        {
            return await build();
        }
        finally
        {
            _oneAtATime.Release();
        }
    });

    private static async Task<Build> BuildAsync(Release release)
    {
        await release.BuildAsync();
        var onlyStores = release != Harness.Release.All[^1];
        return await CompleteAsync(release.Folder, release.Version, release.Source, release.Packages, onlyStores);
    }

    private static async Task<Build> BuildTodayAsync()
    {
        var packages = Path.Combine(_artifacts, "packages");
        BuiltFolder.Clear(packages);
        await RunAsync(Script, "pack", packages);
        const string Prefix = "ActorUdp.Remote.";
        var version = Path.GetFileNameWithoutExtension(
            Directory.GetFiles(packages, $"{Prefix}*.nupkg").Single())[Prefix.Length..];

        // Each build of packages has its own version. Only the last one is kept.
        var folder = Path.Combine(_artifacts, "today", version);
        if (!Directory.Exists(folder))
            BuiltFolder.Clear(Path.GetDirectoryName(folder)!);
        return await CompleteAsync(folder, version, Readme.Repository, packages, onlyStores: false);
    }

    /// <summary>Unpacks the command, and compiles the program with the packages.</summary>
    private static async Task<Build> CompleteAsync(string folder, string version, string source, string packages, bool onlyStores)
    {
        var command = Path.Combine(folder, "command");
        await BuiltFolder.EnsureAsync(
            command, () => ZipFile.ExtractToDirectoryAsync(Path.Combine(packages, $"ActorUdp.Cli.{version}.nupkg"), command));

        // The program may have changed since the release was built, and other clones may have another one.
        var program = Path.Combine(folder, $"program-{HashOfProgram()}{(onlyStores ? "-stores" : "")}");
        var binaries = Path.Combine(program, "bin", "ActorUdp.Compatibility.Program", "release");
        await BuiltFolder.EnsureAsync(program, async () =>
        {
            foreach (var other in Directory.GetDirectories(folder, "program-*"))
            {
                if (DateTime.UtcNow - Directory.GetLastWriteTimeUtc(other) > _programsKept)
                    Directory.Delete(other, recursive: true);
            }
            await RunAsync(
                "dotnet", "build", _program, "-c", "Release", "-nologo", "-v", "quiet",
                "-p:RunAnalyzers=false", "-p:NuGetAudit=false",
                $"-p:ActorUdpVersion={version}", $"-p:ActorUdpPackages={packages}", $"-p:ArtifactsPath={program}",
                $"-p:OnlyStores={onlyStores}");
            if (OperatingSystem.IsLinux() && !onlyStores)
            {
                await RunAsync(
                    Path.Combine(Readme.Repository, "Specs", "precompile"), Path.GetDirectoryName(_artifacts)!, binaries);
            }
        });
        Directory.SetLastWriteTimeUtc(program, DateTime.UtcNow);
        var framework = Directory.GetDirectories(Path.Combine(command, "tools")).Single();
        return new(version, source, packages, Path.Combine(framework, "any", "ActorUdp.Cli.dll"), binaries);
    }

    private static string HashOfProgram()
    {
        string[] files =
        [
            .. Directory.GetFiles(_program, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal),
            .. Directory.GetFiles(Readme.Repository, "Directory.*").Order(StringComparer.Ordinal),
            Path.Combine(Readme.Repository, "Hosts", "Directory.Build.props"),
            Path.Combine(Readme.Repository, "Specs", "Support", "Ports.cs"),
        ];
        return Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(files.Select(File.ReadAllText)))), 0, 8);
    }
}
