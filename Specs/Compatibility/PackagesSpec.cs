using System.IO.Compression;
using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Compatibility;

/// <summary>The public API of the last release, compared by the package validation of .NET.</summary>
public partial class PackagesSpec
{
    [Fact]
    public async Task Compiled_programs_find_all_members()
    {
        Build release = await Builds.Last, today = await Builds.Today;
        using var folder = new TempFolder();
        foreach (var package in Directory.GetFiles(release.Packages, "*.nupkg"))
            CopyForTodaysFramework(package, folder[Path.GetFileName(package)]);

        (var exitCode, var output) = await Builds.TryRunAsync(
            "dotnet", "msbuild", Path.Combine(today.Source, "Specs", "Compatibility", "ValidatePackages.targets"),
            "-t:ValidatePackages", "-nologo", "-v:quiet", $"-p:References={today.References}",
            $"-p:TodaysVersion={today.Version}", $"-p:TodaysPackages={today.Packages}",
            $"-p:ReleasedVersion={release.Version}", $"-p:ReleasedPackages={folder.Path}");

        string[] differences = [.. Difference().Matches(output).Select(match => match.Value)];
        var hasOtherErrors = OtherError().IsMatch(output) || (exitCode != 0 && differences.Length == 0);
        Assert.False(hasOtherErrors, output);
        IntendedBreaks.Listed.AssertOnly(Check.Api, differences, $"Programs that were compiled with {release} fail");
    }

    /// <summary>The validation only compares assemblies for the same version of .NET.</summary>
    private static void CopyForTodaysFramework(string package, string target)
    {
        using ZipArchive original = ZipFile.OpenRead(package), copy = ZipFile.Open(target, ZipArchiveMode.Create);
        foreach (var entry in original.Entries)
        {
            var name = Framework().Replace(entry.FullName, $"/net{Environment.Version.Major}.0/");
            using Stream from = entry.Open(), to = copy.CreateEntry(name).Open();
            from.CopyTo(to);
        }
    }

    [GeneratedRegex(@"/net\d+\.0/")]
    private static partial Regex Framework();

    // Around the differences, the validation names the assemblies, and says how to suppress the errors.
    [GeneratedRegex(@": error (?!CP\d{4}: |: API compatibility errors between|: API breaking changes found)")]
    private static partial Regex OtherError();

    [GeneratedRegex(@"CP\d{4}: .*?(?= \[[^\]]*targets\]|$)", RegexOptions.Multiline)]
    private static partial Regex Difference();
}
