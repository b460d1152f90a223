using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Compatibility;

/// <summary>The public API of a release, compared by the package validation of .NET.</summary>
public partial class PackagesSpec
{
    [Theory]
    [MemberData(nameof(Builds.Releases), MemberType = typeof(Builds))]
    public async Task Compiled_programs_find_all_members(string version)
    {
        Build release = await Builds.Release(version), today = await Builds.Today;

        (var exitCode, var output) = await Builds.TryRunAsync(
            "dotnet", "msbuild", Path.Combine(today.Source, "Specs", "Compatibility", "ValidatePackages.targets"),
            "-t:ValidatePackages", "-nologo", "-v:quiet", $"-p:References={today.References}",
            $"-p:TodaysVersion={today.Version}", $"-p:TodaysPackages={today.Packages}",
            $"-p:ReleasedVersion={version}", $"-p:ReleasedPackages={release.Packages}");

        var differences = Difference().Matches(output).Select(match => match.Value).Distinct();
        Assert.True(exitCode == 0, $"Programs that were compiled with {version} don't run with this version:\n{string.Join('\n', differences.DefaultIfEmpty(output))}");
    }

    [GeneratedRegex(@"CP\d{4}: .*?(?= \[[^\]]*targets\]|$)", RegexOptions.Multiline)]
    private static partial Regex Difference();
}
