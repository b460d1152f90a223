using System.IO.Compression;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using ActorUdp.Cli.Console;
using ActorUdp.Harness;

namespace ActorUdp.Workbench.Bench;

/// <summary>
/// A copy of this program with the product's assemblies of a release. So both versions are measured by the same code.
/// </summary>
internal static class ReleaseProgram
{
    /// <summary>Stands for this version. A comparison with it shows how exact the bench is.</summary>
    public const string This = "this";

    /// <summary>The version of the product in this process.</summary>
    public static string Version => typeof(UdpTransport).Assembly.GetName().Version!.ToString(3);

    /// <summary>Whether the product in this process has ReadyToRun code.</summary>
    public static bool IsPrecompiled
    {
        get
        {
            using var file = File.OpenRead(typeof(UdpTransport).Assembly.Location);
            return new PEHeaders(file).CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
        }
    }

    private static string Own => typeof(ReleaseProgram).Assembly.Location;

    /// <summary>Lets the copy load assemblies whose version is lower than the one that it was compiled with.</summary>
    public static void AllowEarlierAssemblies() => AssemblyLoadContext.Default.Resolving += (context, name) =>
        Path.Combine(AppContext.BaseDirectory, $"{name.Name}.dll") is var file && File.Exists(file)
            ? context.LoadFromAssemblyPath(file)
            : null;

    /// <summary>Builds the release if that hasn't been done, and creates the copy.</summary>
    /// <param name="version">A release, <see cref="This"/>, or the path of this program in another clone of this version.</param>
    /// <param name="cancelled">Ends the build.</param>
    /// <exception cref="CommandException">There is no such release, or it can't be built.</exception>
    public static async Task<BenchRelease> CreateAsync(string version, CancellationToken cancelled)
    {
        if (version == This || version == Version || version == $"{Version}-dev")
            return new(Version, Own) { Name = This };
        if (Path.GetFileName(version) == Path.GetFileName(Own) && File.Exists(version))
            return new(Version, Path.GetFullPath(version)) { Name = "other clone" };
        try
        {
            var release = Release.All.FirstOrDefault(release => release.Version == version) ?? throw new CommandException(
                $"invalid value '{version}' for --vs-release; "
                + $"write one of {string.Join(", ", Release.All.Select(r => r.Version))}, or '{This}' for this version",
                ExitCode.Usage);
            await release.BuildAsync(
                () => Output.Note($"building release {version}; this takes a minute or two, once …"), cancelled);

            // Specs/precompile knows the program by the name of its folder.
            var artifacts = Path.Combine(Repository.Folder, "artifacts");
            var folder = Path.Combine(artifacts, "bench", version, Path.GetFileNameWithoutExtension(Own), "release");
            BuiltFolder.Copy(AppContext.BaseDirectory, folder);
            foreach (var file in Directory.GetFiles(release.Packages, "*.nupkg"))
            {
                using var package = ZipFile.OpenRead(file);
                foreach (var entry in package.Entries.Where(entry => entry.FullName.StartsWith("lib/", StringComparison.Ordinal)))
                    entry.ExtractToFile(Path.Combine(folder, entry.Name), overwrite: true);
            }
            if (IsPrecompiled)
                new ToolCall(Path.Combine(Repository.Folder, "Specs", "precompile"), artifacts, folder).Run();
            return new(version, Path.Combine(folder, Path.GetFileName(Own)));
        }
        catch (ToolException e)
        {
            throw new CommandException(e.Message, ExitCode.Failure, e);
        }
    }
}

/// <summary>A version that this one is compared with.</summary>
/// <param name="Version">Its number.</param>
/// <param name="Program">The assembly that runs its nodes.</param>
internal sealed record BenchRelease(string Version, string Program)
{
    /// <summary>Its name in results.</summary>
    public string Name { get; init; } = Version;
}
