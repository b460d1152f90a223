using System.IO.Compression;
using System.Text;
using ActorUdp.Install;

namespace ActorUdp.Specs.Samples;

/// <summary>
/// <c>./actorudp install</c> in existing solutions. The packages are empty; <c>PackageSpec</c> runs the real ones.
/// </summary>
public sealed class InstallSpec : IDisposable
{
    private const string Configuration = """
        <?xml version="1.0" encoding="utf-8"?>
        <configuration>
            <!-- Zoë: <packageSources> </packageSources> -->
            <packageSources>
                <clear />
                <add key="own" value="own" />
        |        <add key="ActorUdp" value="actorudp-packages" />
            </packageSources>
            <packageSourceMapping>
                <packageSource key="own"><package pattern="*" /></packageSource>
        |        <packageSource key="ActorUdp">
        |            <package pattern="ActorUdp*" />
        |        </packageSource>
            </packageSourceMapping>
            <config><add key="globalPackagesFolder" value="cache" /></config>
        </configuration>
        """;

    private const string Versions = """
        <Project>
          <PropertyGroup><ManagePackageVersionsCentrally>true</ManagePackageVersionsCentrally></PropertyGroup>
          <ItemGroup>
            <PackageVersion Include="Akka.Stub" Version="1.0.0" />
        |    <PackageVersion Include="ActorUdp.Remote" Version="0.4.0-dev.1" />
          </ItemGroup>
        </Project>

        """;

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup><TargetFramework>net11.0</TargetFramework><NuGetAudit>false</NuGetAudit></PropertyGroup>
          <ItemGroup>
            <PackageReference Include="Akka.Stub" />
        |    <PackageReference Include="ActorUdp.Remote" />
          </ItemGroup>
        </Project>

        """;

    private const string Empty = """
        <Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup></Project>
        """;

    private const string NoSources = """
        <configuration><packageSources><clear/></packageSources><config><add key="globalPackagesFolder" value="cache"/></config></configuration>
        """;

    private readonly TempFolder _folder = new();

    // The variable NUGET_PACKAGES overrides globalPackagesFolder, but not this property.
    public InstallSpec() => File.WriteAllText(
        _folder["Directory.Build.props"],
        "<Project><PropertyGroup><RestorePackagesPath>$(MSBuildThisFileDirectory)cache</RestorePackagesPath>"
            + "</PropertyGroup></Project>");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("\n", "utf-8", false)]
    [InlineData("\r\n", "utf-8", true)]
    [InlineData("\r\n", "utf-16", true)]
    [InlineData("\n", "iso-8859-1", false)]
    public void It_only_adds_lines_and_later_only_changes_the_version(string lineEnd, string encodingName, bool hasMark)
    {
        var encoding = Encoding.GetEncoding(encodingName);
        (string Name, string Text)[] files =
            [("NuGet.Config", Configuration), ("Directory.Packages.props", Versions), ("App/App.csproj", Project)];
        Pack("own", "Akka.Stub", "1.0.0");
        Directory.CreateDirectory(_folder["App"]);
        foreach (var (name, text) in files)
            File.WriteAllBytes(_folder[name], Bytes(text.Split('\n').Where(line => !line.StartsWith('|'))));

        foreach (var version in (string[])["0.4.0-dev.1", "0.4.0-dev.2"])
        {
            Pack(version, "ActorUdp.Remote", version);
            Install(from: version);

            Assert.All(files, file => Assert.Equal(
                Bytes(file.Text.Replace("0.4.0-dev.1", version, StringComparison.Ordinal).Split('\n')
                    .Select(line => line.TrimStart('|'))),
                File.ReadAllBytes(_folder[file.Name])));
            Assert.True(Directory.Exists(_folder[$"cache/actorudp.remote/{version}"]));
            Assert.Equal(
                [".gitignore", $"ActorUdp.Remote.{version}.nupkg"],
                Directory.GetFiles(_folder["actorudp-packages"]).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        }

        byte[] Bytes(IEnumerable<string> lines)
        {
            var text = string.Join(lineEnd, lines).Replace("utf-8", encodingName, StringComparison.Ordinal);
            return [.. hasMark ? encoding.Preamble : [], .. encoding.GetBytes(text)];
        }
    }

    [Theory]
    [InlineData("<PackageReference Version='0.9.0' Include='ActorUdp.Remote' />")]
    [InlineData("<PackageReference Include='ActorUdp.Remote'><Version>0.9.0</Version></PackageReference>")]
    public void Each_spelling_of_a_reference_gets_the_version(string reference)
    {
        Directory.CreateDirectory(_folder["App"]);
        File.WriteAllText(_folder["App/App.csproj"], Empty);
        File.WriteAllText(_folder["Other.csproj"], $"<Project><ItemGroup>{reference}</ItemGroup></Project>");
        File.WriteAllText(_folder["nuget.config"], NoSources);
        Pack("built", "ActorUdp.Hosting", "0.10.0");

        Install(from: "built");

        Assert.Contains("0.10.0", File.ReadAllText(_folder["Other.csproj"]), StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_is_changed_if_the_project_cannot_be_restored()
    {
        Directory.CreateDirectory(_folder["App"]);
        File.WriteAllText(_folder["App/App.csproj"], Empty);
        File.WriteAllText(_folder["nuget.config"], NoSources);
        Pack("built", "ActorUdp.Hosting", "0.0.1-spec",
            "<dependencies><dependency id=\"Missing.Stub\" version=\"1.0.0\" /></dependencies>");

        var error = Assert.Throws<InstallException>(() => Install(from: "built"));

        Assert.Contains("Missing.Stub", error.Message, StringComparison.Ordinal);
        Assert.Equal(
            (Empty, NoSources), (File.ReadAllText(_folder["App/App.csproj"]), File.ReadAllText(_folder["nuget.config"])));
        Assert.False(Directory.Exists(_folder["actorudp-packages"]));
    }

    [Fact]
    public void A_further_package_comes_with_the_main_one_and_other_projects_get_the_same_version()
    {
        const string Other =
            "<Project><ItemGroup><PackageReference Include=\"ActorUdp.Remote\" Version=\"0.3.0\" /></ItemGroup></Project>";
        Directory.CreateDirectory(_folder["App"]);
        File.WriteAllText(_folder["App/App.csproj"], Empty);
        File.WriteAllText(_folder["Other.csproj"], Other);
        File.WriteAllText(_folder["nuget.config"], NoSources);
        Pack("built", "ActorUdp.Hosting", "0.4.0");
        Pack("built", "ActorUdp.Dashboard", "0.4.0");

        Install(from: "built", "actorudp.dashboard");

        Assert.Equal(["ActorUdp.Dashboard", "ActorUdp.Hosting"], UserProject.At(_folder["App"]).Packages.Order());
        Assert.Equal(Other.Replace("0.3.0", "0.4.0", StringComparison.Ordinal), File.ReadAllText(_folder["Other.csproj"]));
    }

    [Theory]
    [InlineData("All.slnx", "<Solution><Project Path=\"Other/App/App.csproj\" /></Solution>", false, "App/nuget.config")]
    [InlineData("All.slnx", "<Solution><Project Path=\"App/App.csproj\" /></Solution>", false, "nuget.config")]
    [InlineData("All.sln", "Project(\"{1}\") = \"App\", \"App\\App.csproj\", \"{2}\"", false, "nuget.config")]
    [InlineData("All.slnx", "<Solution />", true, "nuget.config")]
    public void A_solution_above_the_project_only_counts_if_it_lists_it_or_shares_its_repository(
        string solution, string text, bool isRepository, string configuration)
    {
        Directory.CreateDirectory(_folder["App"]);
        File.WriteAllText(_folder["App/App.csproj"], Empty);
        File.WriteAllText(_folder[solution], text);
        if (isRepository)
            Directory.CreateDirectory(_folder[".git"]);

        Assert.Equal(Path.GetFullPath(_folder[configuration]), UserProject.At(_folder["App"]).OwnConfiguration);
    }

    private void Install(string from, params string[] named) =>
        new Installation(UserProject.At(_folder["App"]), TextWriter.Null).Run(named, _folder[from]);

    private void Pack(string folder, string id, string version, string more = "")
    {
        Directory.CreateDirectory(_folder[folder]);
        using var package = ZipFile.Open(_folder[$"{folder}/{id}.{version}.nupkg"], ZipArchiveMode.Create);
        using var manifest = new StreamWriter(package.CreateEntry($"{id}.nuspec").Open());
        manifest.Write(
            $"<package><metadata><id>{id}</id><version>{version}</version><authors>specs</authors>"
            + $"<description>empty</description>{more}</metadata></package>");
    }
}
