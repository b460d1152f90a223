using System.Diagnostics;
using System.IO.Compression;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace ActorUdp.Specs.Hosting;

/// <summary>
/// What a new user does: creates a program, adds the package, and pastes the code from README.md. Or installs the tool.
/// </summary>
[Trait("Category", "Slow")]
public sealed partial class PackageSpec(PackageSpec.Feed feed) : IClassFixture<PackageSpec.Feed>, IDisposable
{
    // A busy machine needs minutes to build all packages.
    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Part of the program, but not of README.md. Hides the method <c>Run</c> of .NET, and prints the health of a node
    /// that reaches another one over UDP.
    /// </summary>
    private const string Observer = """
        using ActorUdp.Remote;
        using Akka.Actor;
        using Akka.Cluster;
        using Microsoft.Extensions.DependencyInjection;
        using Microsoft.Extensions.Diagnostics.HealthChecks;
        using Microsoft.Extensions.Hosting;

        static class Observer
        {
            public static void Run(this IHost host)
            {
                host.Start();
                var system = host.Services.GetRequiredService<ActorSystem>();
                while (Cluster.Get(system).State.Members.Count(m => m.Status == MemberStatus.Up) != 2
                    || RemotePeerStatus.Of(system).All(peer => peer.Path != RemotePath.Udp))
                {
                    Thread.Sleep(20);
                }

                HealthReport report = host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync().Result;
                var entries = report.Entries.Select(entry => $"{entry.Key} {entry.Value.Status}").Order();
                Console.WriteLine("health: " + string.Join(", ", entries));
                host.WaitForShutdown();
            }
        }
        """;

    /// <summary>What both programs of the folder Trimmed print first. They also print what their nodes lack.</summary>
    private const string OfDesk = """
        Invoice has AllowListHyperionSerializer
        Order arrives unchanged
        Payment arrives unchanged
        Report arrives unchanged
        Options arrives unchanged
        Invoice arrives unchanged
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_new_program_with_the_code_from_the_README_forms_a_cluster_over_UDP()
    {
        await UseFeed();
        await Run("dotnet", "new", "console", "--name", "Shop", "--output", ".", "--no-restore");
        await Run("dotnet", "add", "package", "ActorUdp.Hosting", "--version", feed.Version);
        var port = Ports.Reserve();
        File.WriteAllText(_folder["Program.cs"], Readme.Block("csharp").Replace("9000", $"{port}", StringComparison.Ordinal));
        File.WriteAllText(_folder["Observer.cs"], Observer);
        await Run("dotnet", "build", "--output", "program");

        using Process first = Start(_folder, "dotnet", "program/Shop.dll"),
            second = Start(_folder, "dotnet", "program/Shop.dll", "0");
        try
        {
            var healths = await Task.WhenAll(Health(first), Health(second)).WaitAsync(_timeout);
            Assert.All(healths, health => Assert.Equal("health: actor-udp Healthy, akka.cluster.join Healthy", health));
        }
        finally
        {
            first.Kill();
            second.Kill();
        }
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task One_line_gives_a_test_project_the_virtual_clock_and_changes_only_its_output()
    {
        await UseFeed();
        Directory.CreateDirectory(_folder["Test"]);
        File.WriteAllText(_folder["Test/Test.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <NuGetAudit>false</NuGetAudit>
                <CreateHardLinksForCopyLocalIfPossible>true</CreateHardLinksForCopyLocalIfPossible>
                <ActorUdpVirtualClock>true</ActorUdpVirtualClock>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="ActorUdp.TestKit.Hosting" Version="{feed.Version}" /></ItemGroup>
            </Project>
            """);
        File.WriteAllText(_folder["Test/Program.cs"], """
            using System;
            using ActorUdp.TestKit;
            await using var network = new SimulatedNetwork(1, SimulatedTime.Virtual);
            var node = network.CreateHost("a", services => Akka.Hosting.AkkaHostingExtensions.AddAkka(services, "app", _ => { }));
            await node.Run(async () => Console.WriteLine($"in 2000: {DateTime.UtcNow.Year == 2000}, {Environment.StackTrace}"));
            """);

        foreach (var build in (string[])["first", "incremental"])
        {
            var output = await Run("dotnet", "run", "--project", "Test");
            Assert.True(output.Contains("in 2000: True", StringComparison.Ordinal), $"The {build} build: {output}");
            Assert.Contains("Program.cs:line 5", output, StringComparison.Ordinal);
            Assert.DoesNotContain("ACTORUDP0", output, StringComparison.Ordinal);
        }
        var runtime = File.ReadAllText(_folder["Test/bin/Debug/net11.0/Test.runtimeconfig.json"]);
        Assert.DoesNotContain("AspNetCore", runtime, StringComparison.Ordinal);
        var cached = Directory.GetFiles(_folder["packages"], "ActorUdp.Remote.dll", SearchOption.AllDirectories);
        Assert.NotEmpty(cached);
        Assert.All(cached, file => Assert.Equal(-1, File.ReadAllBytes(file).AsSpan().IndexOf("ActorUdp.TestKit.Rewritten"u8)));
        Assert.Contains(
            "in 2000: False",
            await Run("dotnet", "run", "--project", "Test", "-p:ActorUdpVirtualClock=false"),
            StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task The_tutorial_compares_a_program_with_Akka_alone()
    {
        var tutorial = File.ReadAllText(Path.Combine(Readme.Repository, "docs", "guide", "compare.md")).ReplaceLineEndings("\n");
        await UseFeed();
        await Run("dotnet", "new", "web", "--output", "Shop", "--no-restore");
        await Run("dotnet", "add", "Shop", "package", "ActorUdp.Hosting", "--version", feed.Version);
        File.Copy(
            Path.Combine(Readme.Repository, "Hosts", "Samples", "Kubernetes", "Program.cs"),
            _folder["Shop/Program.cs"],
            overwrite: true);
        await Run("dotnet", "new", "console", "--output", "Compare", "--no-restore");
        await Run("dotnet", "add", "Compare", "reference", "Shop");
        await Run("dotnet", "add", "Compare", "package", "ActorUdp.TestKit.Hosting", "--version", feed.Version);
        var project = XDocument.Load(_folder["Compare/Compare.csproj"]);
        project.Root!.Element("PropertyGroup")!.Add(XElement.Parse(BlockOf(tutorial, "xml")));
        project.Save(_folder["Compare/Compare.csproj"]);
        File.WriteAllText(_folder["Compare/Program.cs"], BlockOf(tutorial, "csharp"));

        var output = await Run("dotnet", "run", "--project", "Compare");

        Assert.Matches(@"Crash of a .*\n +failed requests +\d+.*: no difference +\d+.*: BETTER", output);
        Assert.Contains("<svg", File.ReadAllText(_folder["comparison.html"]), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task The_spec_of_the_guide_passes()
    {
        var guide = File.ReadAllText(Path.Combine(Readme.Repository, "docs", "guide", "test.md")).ReplaceLineEndings("\n");
        var versions = XDocument.Load(Path.Combine(Readme.Repository, "Directory.Packages.props")).Descendants("PackageVersion");
        string[] others =
            ["Akka.Cluster.Tools", "Akka.TestKit.Xunit2", "Microsoft.NET.Test.Sdk", "xunit", "xunit.runner.visualstudio"];
        await UseFeed();
        Directory.CreateDirectory(_folder["Tests"]);
        File.WriteAllText(_folder["Tests/DeskSpec.cs"], BlockOf(guide, "csharp"));
        File.WriteAllText(_folder["Tests/Tests.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <NuGetAudit>false</NuGetAudit>
                {BlockOf(guide, "xml")}
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="ActorUdp.TestKit;ActorUdp.Remote" Version="{feed.Version}" />
                {string.Concat(others.Select(Reference))}
              </ItemGroup>
            </Project>
            """);

        var output = await Run("dotnet", "test", "Tests", "--logger", "console;verbosity=normal");

        Assert.Contains("DeskSpec.The_desk_moves_when_its_node_crashes", output, StringComparison.Ordinal);

        string Reference(string id) =>
            $"<PackageReference Include='{id}' "
            + $"{versions.Single(version => version.Attribute("Include")?.Value == id).Attribute("Version")} />";
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task The_installed_tool_runs_from_any_folder()
    {
        await Run(
            "dotnet", "tool", "install", "ActorUdp.Cli", "--version", feed.Version, "--tool-path", "tool", "--source", feed.Path);
        File.WriteAllText(_folder["app.hocon"], "actor-udp.port = 9000");

        var output = await Run(
            _folder[Path.Combine("tool", OperatingSystem.IsWindows() ? "actorudp.exe" : "actorudp")], "check", "app.hocon");

        Assert.Contains("no mistakes", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task A_trimmed_program_that_only_names_the_packages_in_its_HOCON_has_each_format()
    {
        var shop = await PublishShop("Configured.cs", "Microsoft.NET.Sdk", ["ActorUdp.FastMessages", "ActorUdp.Hyperion"]);

        Assert.Equal(OfDesk, (await Run(shop)).TrimEnd(), ignoreLineEndingDifferences: true);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task A_trimmed_program_with_all_packages_uses_each()
    {
        var packages = Directory.GetFiles(feed.Path, "*.nupkg")
            .Select(file => Path.GetFileName(file).Split($".{feed.Version}")[0]);
        var shop = await PublishShop("Hosted.cs", "Microsoft.NET.Sdk.Web", [.. packages.Except(["ActorUdp.Cli"])]);
        File.WriteAllText(_folder["secret"], Secrets.Create());

        Assert.Equal(
            $"""
            {OfDesk}
            Hosting has TLS: True
            Hosting has a health check: True
            Dashboard shows the peer: True
            Consensus delivers: term 5
            TestKit delivers: String tea
            """,
            (await Run(shop, _folder["secret"])).TrimEnd(),
            ignoreLineEndingDifferences: true);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task With_version_14_of_Newtonsoft_messages_keep_their_values()
    {
        var shop = await PublishShop("Configured.cs", "Microsoft.NET.Sdk", ["ActorUdp.FastMessages", "ActorUdp.Hyperion"], """
            <PropertyGroup><PublishTrimmed>false</PublishTrimmed></PropertyGroup>
            <ItemGroup><PackageReference Include="Newtonsoft.Json" Version="14.0.1-beta2" /></ItemGroup>
            """);

        Assert.Equal(OfDesk, (await Run(shop)).TrimEnd(), ignoreLineEndingDifferences: true);
    }

    [Fact]
    public void Packages_are_complete()
    {
        var packages = Directory.GetFiles(feed.Path, "*.nupkg");
        Assert.NotEmpty(packages);
        Assert.All(packages, file =>
        {
            using var package = ZipFile.OpenRead(file);
            string[] names = [.. package.Entries.Select(entry => entry.FullName)];
            Assert.Contains("README.md", names);
            Assert.Contains("LICENSE", names);
            Assert.Contains("icon.png", names);

            var metadata = Metadata(file);
            string Text(string name) => metadata.Elements().Single(element => element.Name.LocalName == name).Value;
            Assert.Equal("Apache-2.0", Text("license"));
            Assert.NotEmpty(Text("description"));
            Assert.NotEmpty(Text("releaseNotes"));
            Assert.EndsWith($"{Text("id")}.{feed.Version}.nupkg", file, StringComparison.Ordinal);
            Assert.All(package.Entries.Where(IsOurAssembly), assembly =>
            {
                using var reader = Read(assembly);
                Assert.Contains(reader.ReadDebugDirectory(), entry => entry.Type == DebugDirectoryEntryType.EmbeddedPortablePdb);
            });
        });
    }

    [Fact]
    public void Each_file_of_others_has_its_licence_notice()
    {
        var found = 0;
        foreach (var file in Directory.GetFiles(feed.Path, "*.nupkg"))
        {
            using var package = ZipFile.OpenRead(file);
            foreach (var other in package.Entries.Where(entry => !OurFiles().IsMatch(entry.Name)))
            {
                var list = Assert.Single(package.Entries, entry => entry.Name == "THIRD-PARTY-NOTICES.txt");
                using var notices = new StreamReader(list.Open());
                Assert.Matches($@"\n  Files:.* {Regex.Escape(other.Name)}(,.*)?\n  Texts: \d", notices.ReadToEnd());
                found++;
            }
        }

        Assert.NotEqual(0, found);
    }

    /// <summary>They use each other's internals.</summary>
    [Fact]
    public void Packages_depend_on_exactly_their_own_version_of_each_other()
    {
        XElement[] dependencies =
        [
            .. Directory.GetFiles(feed.Path, "*.nupkg").SelectMany(file => Metadata(file).Descendants())
                .Where(element => element.Name.LocalName == "dependency")
                .Where(element => element.Attribute("id")!.Value.StartsWith("ActorUdp", StringComparison.Ordinal)),
        ];

        Assert.NotEmpty(dependencies);
        Assert.All(dependencies, dependency => Assert.Equal($"[{feed.Version}]", dependency.Attribute("version")!.Value));
        Assert.All(dependencies, dependency =>
            Assert.Single(Directory.GetFiles(feed.Path, $"{dependency.Attribute("id")!.Value}.{feed.Version}.nupkg")));
    }

    [Theory]
    [InlineData("ActorUdp", "ActorUdp.Protocol.dll")]
    [InlineData("ActorUdp.Remote", "ActorUdp.Json.dll")]
    [InlineData("ActorUdp.TestKit", "ActorUdp.Simulation.dll")]
    public void Programs_can_use_the_assemblies_that_are_no_packages(string id, string assembly)
    {
        using var package = ZipFile.OpenRead(Path.Combine(feed.Path, $"{id}.{feed.Version}.nupkg"));

        Assert.NotNull(package.GetEntry($"lib/net11.0/{assembly}"));
    }

    [Theory]
    [InlineData("ActorUdp", "ActorUdp.Protocol.dll", "ActorUdp.dll")]
    [InlineData("ActorUdp.Remote", "ActorUdp.Json.dll", "ActorUdp.Remote.dll")]
    [InlineData("ActorUdp.Cli")]
    public void Packages_of_a_node_add_ReadyToRun_code_for_Linux_x64_and_stay_portable(string id, params string[] compiled)
    {
        using var package = ZipFile.OpenRead(Path.Combine(feed.Path, $"{id}.{feed.Version}.nupkg"));
        var assemblies = package.Entries.Where(IsOurAssembly)
            .ToLookup(entry => entry.FullName == $"runtimes/linux-x64/lib/net11.0/{entry.Name}");

        Assert.Equal(compiled, assemblies[true].Select(entry => entry.Name).Order(StringComparer.Ordinal));
        Assert.All(assemblies[true], entry => Assert.NotEqual(0, Headers(entry).CorHeader!.ManagedNativeHeaderDirectory.Size));
        Assert.All(compiled, name => Assert.NotNull(package.GetEntry($"lib/net11.0/{name}")));
        // The headers of AnyCPU.
        Assert.All(assemblies[false].Select(Headers), headers =>
            Assert.Equal((Machine.I386, CorFlags.ILOnly), (headers.CoffHeader.Machine, headers.CorHeader!.Flags)));
    }

    [Fact]
    public void The_README_of_packages_has_no_relative_links()
    {
        Assert.All(Directory.GetFiles(feed.Path, "*.nupkg"), file =>
        {
            using var package = ZipFile.OpenRead(file);
            using var readme = new StreamReader(package.GetEntry("README.md")!.Open());
            // A gallery shows it without the repository. Links are inline, definitions or HTML.
            Assert.DoesNotMatch(@"(?m)(\]\(|^\[.+\]: *|(href|src)="")(?! |#|https?://)", readme.ReadToEnd());
        });
    }

    private static string BlockOf(string page, string language) => page.Split($"```{language}\n")[1].Split("```")[0];

    private static XElement Metadata(string file)
    {
        using var package = ZipFile.OpenRead(file);
        using var stream = package.Entries.Single(entry => entry.FullName.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        return XDocument.Load(stream).Root!.Elements().First();
    }

    /// <summary>The files of this repository, and those that NuGet adds.</summary>
    [GeneratedRegex(@"^(ActorUdp\..*|LICENSE|README\.md|icon\.png|Trimming\.targets|THIRD-PARTY-NOTICES\.txt"
        + @"|DotnetToolSettings\.xml|\[Content_Types\]\.xml|\.rels|.*\.psmdcp)$")]
    private static partial Regex OurFiles();

    private static bool IsOurAssembly(ZipArchiveEntry entry) =>
        entry.Name.StartsWith("ActorUdp", StringComparison.Ordinal) && Path.GetExtension(entry.Name) == ".dll";

    private static PEHeaders Headers(ZipArchiveEntry assembly)
    {
        using var reader = Read(assembly);
        return reader.PEHeaders;
    }

    private static PEReader Read(ZipArchiveEntry assembly)
    {
        using var stream = assembly.Open();
        var bytes = new MemoryStream();
        stream.CopyTo(bytes);
        bytes.Position = 0;
        return new PEReader(bytes);
    }

    private static async Task<string> Health(Process node)
    {
        List<string> lines = [];
        while (await node.StandardOutput.ReadLineAsync() is { } line)
        {
            lines.Add(line);
            if (line.StartsWith("health: ", StringComparison.Ordinal))
                return line;
        }
        return string.Join('\n', lines);
    }

    /// <summary>Publishes a program of the folder Trimmed, set up as docs/reference/installation.md says.</summary>
    /// <returns>Its executable.</returns>
    private async Task<string> PublishShop(string entryPoint, string sdk, string[] packages, string more = "")
    {
        await UseFeed();
        Directory.CreateDirectory(_folder["Shop"]);
        foreach (var file in (string[])[entryPoint, "Desk.cs", "Messages.cs"])
            File.Copy(Path.Combine(Readme.Repository, "Specs", "Hosting", "Trimmed", file), _folder[$"Shop/{file}"]);
        File.WriteAllText(_folder["Shop/Shop.csproj"], $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <NuGetAudit>false</NuGetAudit>
                <PublishTrimmed>true</PublishTrimmed>
                <SuppressTrimAnalysisWarnings>true</SuppressTrimAnalysisWarnings>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{string.Join(';', packages)}" Version="{feed.Version}" />
                <TrimmerRootAssembly Include="Shop" />
              </ItemGroup>
              {more}
            </Project>
            """);
        await Run("dotnet", "publish", "Shop", "--use-current-runtime", "--output", "program");
        return _folder[Path.Combine("program", OperatingSystem.IsWindows() ? "Shop.exe" : "Shop")];
    }

    // Packages of this build must not stay in the user's cache. Others come from there.
    private async Task UseFeed()
    {
        var cache = (await Run("dotnet", "nuget", "locals", "global-packages", "--list")).Split(": ", 2)[1].Trim();
        File.WriteAllText(_folder["nuget.config"], $"""
            <configuration>
              <packageSources><add key="feed" value="{feed.Path}" /></packageSources>
              <config><add key="globalPackagesFolder" value="packages" /></config>
              <fallbackPackageFolders><add key="cache" value="{cache}" /></fallbackPackageFolders>
            </configuration>
            """);
    }

    private Task<string> Run(string file, params string[] arguments) => Run(_folder, file, arguments);

    private static async Task<string> Run(TempFolder folder, string file, params string[] arguments)
    {
        using var process = Start(folder, file, arguments);
        using var timeout = new CancellationTokenSource(_timeout);
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(timeout.Token);
            await process.WaitForExitAsync(timeout.Token);
            Assert.True(process.ExitCode == 0, $"{file} {string.Join(' ', arguments)}\n{output}");
            return output;
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private static Process Start(TempFolder folder, string file, params string[] arguments)
    {
        var start = new ProcessStartInfo(file, arguments) { WorkingDirectory = folder.Path, RedirectStandardOutput = true };

        // Build servers would outlive the spec and keep its output open. The script for Unix ends its compiler's server.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["UseSharedCompilation"] = $"{arguments is ["pack", ..] && !OperatingSystem.IsWindows()}";
        start.Environment["DOTNET_NOLOGO"] = "1";
        return Process.Start(start)!;
    }

    /// <summary>A folder with the packages of this build.</summary>
    public sealed class Feed : IAsyncLifetime
    {
        private readonly TempFolder _folder = new();

        public string Path => _folder.Path;

        /// <summary>Each build of packages has its own.</summary>
        public string Version =>
            Directory.GetFiles(Path, "ActorUdp.Cli.*.nupkg")
                .Select(file => System.IO.Path.GetFileNameWithoutExtension(file)["ActorUdp.Cli.".Length..]).Single();

        public Task InitializeAsync() => Run(
            _folder, System.IO.Path.Combine(Readme.Repository, OperatingSystem.IsWindows() ? "actorudp.cmd" : "actorudp"),
            "pack", Path);

        public Task DisposeAsync()
        {
            _folder.Dispose();
            return Task.CompletedTask;
        }
    }
}
