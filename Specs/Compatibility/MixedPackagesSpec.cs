namespace ActorUdp.Specs.Compatibility;

/// <summary>
/// A program with packages of the last release and of today. They use each other's internals, so its build must fail and say why.
/// </summary>
public class MixedPackagesSpec
{
    [Fact]
    public async Task Earlier_packages_with_todays_transport_are_named_by_the_build()
    {
        Build release = await Builds.Last, today = await Builds.Today;
        string[] earlier =
        [
            .. Directory.GetFiles(release.Packages, "*.nupkg")
                .Select(file => Path.GetFileName(file)[..^$".{release.Version}.nupkg".Length])
                .Except(["ActorUdp", "ActorUdp.Cli", "ActorUdp.Hyperion"]),
        ];

        (var exitCode, var output) = await BuildAsync([("ActorUdp", today), .. earlier.Select(id => (id, release))]);

        Assert.True(exitCode != 0, output);
        Assert.Contains("error ACTORUDP001", output, StringComparison.Ordinal);
        Assert.All(earlier, id => Assert.Contains($"{id} {release.Version}", output, StringComparison.Ordinal));
    }

    /// <summary>NuGet reports the downgrade, unless the project suppresses that error.</summary>
    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("", "error NU1605")]
    [InlineData("NU1605", "error ACTORUDP001")]
    public async Task Todays_packages_with_an_earlier_transport_are_named_by_the_build(string suppressed, string error)
    {
        Build release = await Builds.Last, today = await Builds.Today;

        (var exitCode, var output) = await BuildAsync([("ActorUdp", release), ("ActorUdp.Remote", today)], suppressed);

        Assert.True(exitCode != 0, output);
        Assert.Contains(error, output, StringComparison.Ordinal);
    }

    /// <summary>It uses no other package.</summary>
    [Fact]
    [Trait("Runs", "Audit")]
    public async Task The_package_for_Hyperion_may_have_any_version()
    {
        Build release = await Builds.Last, today = await Builds.Today;
        foreach ((var hyperion, var remote) in ((Build, Build)[])[(release, today), (today, release)])
        {
            (var exitCode, var output) = await BuildAsync([("ActorUdp.Hyperion", hyperion), ("ActorUdp.Remote", remote)]);
            Assert.True(exitCode == 0, output);
        }
    }

    private static async Task<(int ExitCode, string Output)> BuildAsync((string Id, Build Of)[] packages, string suppressed = "")
    {
        using var folder = new TempFolder();
        var cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        var sources = packages.Select(package => package.Of.Packages).Distinct();
        var references = packages.Select(
            package => $"""<PackageReference Include="{package.Id}" Version="{package.Of.Version}" />""");

        // Packages of a build stay out of the user's cache, but others come from there.
        await File.WriteAllTextAsync(folder["Shop.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <NoWarn>{suppressed}</NoWarn>
                <NuGetAudit>false</NuGetAudit>
                <RestoreAdditionalProjectSources>{string.Join(';', sources)}</RestoreAdditionalProjectSources>
                <RestorePackagesPath>{folder["packages"]}</RestorePackagesPath>
                <RestoreFallbackFolders>{cache}</RestoreFallbackFolders>
              </PropertyGroup>
              <ItemGroup>{string.Concat(references)}</ItemGroup>
            </Project>
            """);
        return await Builds.TryRunAsync("dotnet", "build", folder["Shop.csproj"], "-nologo", "-v", "quiet");
    }
}
