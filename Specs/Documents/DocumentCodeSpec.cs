using System.Reflection;

namespace ActorUdp.Specs.Documents;

/// <summary>
/// The code of the documentation compiles when it is pasted into a new project, and its programs do what they say.
/// </summary>
public sealed class DocumentCodeSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(2);

    private static readonly Compiler _compiler = new(Path.Combine(AppContext.BaseDirectory, "references.txt"));

    [Theory]
    [InlineData("reference/channels.md", "Hello Paris")]
    [InlineData("reference/consensus.md", "1 -> 2: term 5")]
    public async Task A_program_runs_and_ends(string document, string output)
    {
        var program = Compile($"{Block(document, 0)}\n{Block(document, 1)}");
        var console = Console.Out;
        using var printed = new StringWriter();
        Console.SetOut(TextWriter.Synchronized(printed));
        try
        {
            // Without the context of xunit, as in a console program.
            await Task.Run(() => Assembly.Load(program).EntryPoint!.Invoke(null, [Array.Empty<string>()])).WaitAsync(_timeout);
        }
        finally
        {
            Console.SetOut(console);
        }
        Assert.Contains(output, printed.ToString().Split(Environment.NewLine));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_test_of_the_TestKit_compiles(int block) =>
        Compile(Block("reference/testkit.md", block), isProgram: false, "namespace Votes; class Poll; class PollsController;");

    [Fact]
    public void A_consensus_engine_compiles_with_its_host_and_its_test()
    {
        string[] files = [.. Blocks("docs/reference/consensus.md")[3..]];
        Compile(files[1], surroundings: files[0]);
        Compile($"using Xunit;\n{files[2]}", isProgram: false, files[0]);
    }

    [Fact]
    public void The_dashboard_needs_no_using() => Compile($"{WebApplication}{Block("guide/monitoring.md", 0)}");

    [Fact]
    public void The_export_of_metrics_has_its_usings() => Compile(Block("guide/monitoring.md", 1), surroundings: """
        global using Microsoft.AspNetCore.Builder;
        global using Microsoft.AspNetCore.Http;
        global using Microsoft.Extensions.Configuration;
        global using Microsoft.Extensions.DependencyInjection;
        """);

    [Fact]
    public void The_list_of_problems_needs_no_using() =>
        Compile($"Akka.Actor.ActorSystem system = null!;\n{Block("guide/monitoring.md", 2)}");

    /// <summary>With Akka's default, the coordinator's state ends with its node, and entities then run twice.</summary>
    [Fact]
    public void Each_example_with_a_shard_region_uses_Distributed_Data()
    {
        var examples = Directory.GetFiles(Path.Combine(Readme.Repository, "docs"), "*.md", SearchOption.AllDirectories)
            .Append("README.md").SelectMany(Blocks)
            .Concat(Directory.GetFiles(Path.Combine(Readme.Repository, "Hosts", "Samples"), "*.cs", SearchOption.AllDirectories)
                .Select(File.ReadAllText))
            .Where(code => code.Contains("WithShardRegion<", StringComparison.Ordinal)
                || code.Contains("ClusterSharding.Get", StringComparison.Ordinal))
            .ToList();

        Assert.NotEmpty(examples);
        Assert.All(examples, code => Assert.Matches(@"StateStoreMode\.DData|state-store-mode = ddata", code));
    }

    [Fact]
    public void The_gateway_needs_no_using() => Compile($"{WebApplication}{Block("reference/channels.md", 4)}");

    [Fact]
    public void A_client_of_a_gateway_compiles() => Compile(Block("reference/channels.md", 5));

    /// <summary>Lines for a program that uses Akka.Hosting. It has the names of <see cref="Surroundings"/>.</summary>
    [Theory]
    [InlineData("docs/guide/switch.md", 0)]
    [InlineData("docs/reference/serializers.md", 0)]
    [InlineData("docs/troubleshooting.md", 0)]
    [InlineData("docs/reference/tls.md", 0)]
    [InlineData("docs/reference/tls.md", 1)]
    [InlineData("docs/reference/tls.md", 2)]
    [InlineData("Hosts/Samples/RollingUpgrade/README.md", 0)]
    [InlineData("Hosts/Samples/Shop/README.md", 0)]
    public void Lines_for_a_program_compile(string document, int block) =>
        Compile(Blocks(document)[block], surroundings: Surroundings);

    /// <summary>If this fails, add a spec for the new code, and then its document here.</summary>
    [Fact]
    public void All_code_has_a_spec()
    {
        string[] folders = ["docs", "Hosts", "Specs", "Actors", "Protocol"];
        var documents = folders
            .Select(folder => Path.Combine(Readme.Repository, folder))
            .SelectMany(folder => Directory.GetFiles(folder, "*.md", SearchOption.AllDirectories))
            .Concat(Directory.GetFiles(Readme.Repository, "*.md"))
            .Select(file => Path.GetRelativePath(Readme.Repository, file).Replace('\\', '/'));
        Assert.Equal(
            [
                "Hosts/Samples/RollingUpgrade/README.md: 1", "Hosts/Samples/Shop/README.md: 1", "README.md: 1",
                "docs/guide/compare.md: 1", "docs/guide/first-cluster.md: 1", "docs/guide/monitoring.md: 3",
                "docs/guide/switch.md: 1", "docs/guide/test.md: 1", "docs/internals/simulation.md: 1",
                "docs/reference/channels.md: 6", "docs/reference/consensus.md: 6",
                "docs/reference/kubernetes-variants.md: 1", "docs/reference/serializers.md: 1", "docs/reference/testkit.md: 2",
                "docs/reference/tls.md: 3", "docs/troubleshooting.md: 1",
            ],
            documents.Select(document => (document, Blocks(document).Length)).Where(entry => entry.Length > 0)
                .Select(entry => $"{entry.document}: {entry.Length}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Programs_with_the_namespace_of_the_dashboard_still_compile() => Compile($"""
        using ActorUdp.Dashboard;
        {WebApplication}
        app.MapActorUdp();
        app.MapActorUdp("/udp", system: null);
        app.UseEndpoints(endpoints => endpoints.MapActorUdp("/udp"));
        ((IEndpointRouteBuilder)app).MapActorUdp("/udp", null);
        ActorUdpDashboardExtensions.MapActorUdp(app);
        """);

    [Fact]
    public void Programs_with_no_other_namespace_still_compile() => Compile("""
        using ActorUdp.Dashboard;
        Microsoft.AspNetCore.Routing.IEndpointRouteBuilder endpoints = null!;
        endpoints.MapActorUdp();
        """);

    /// <summary>What a new web project has, with its implicit usings.</summary>
    private const string WebApplication = """
        using Microsoft.AspNetCore.Builder;
        using Microsoft.AspNetCore.Http;
        using Microsoft.AspNetCore.Routing;
        WebApplication app = Microsoft.AspNetCore.Builder.WebApplication.CreateBuilder().Build();

        """;

    private const string Surroundings = """
        global using ActorUdp.Samples.Shop;
        global using Akka.Actor;
        global using Akka.Actor.Setup;
        global using Akka.Cluster.Hosting;
        global using Akka.Hosting;
        global using Akka.Remote.Hosting;
        global using Microsoft.Extensions.Configuration;
        global using Microsoft.Extensions.Hosting;
        global using static Surroundings;
        using System.Security.Cryptography.X509Certificates;

        internal sealed record OrderPlaced;

        internal static class Surroundings
        {
            public static readonly HostApplicationBuilder builder = null!;
            public static readonly AkkaConfigurationBuilder akka = null!;
            public static readonly IConfiguration settings = null!;
            public static readonly Akka.Configuration.Config config = null!;
            public static readonly X509Certificate2 certificate = null!, authority = null!;
        }
        """;

    private static string Block(string document, int index) => Blocks($"docs/{document}")[index];

    private static string[] Blocks(string document) =>
    [
        .. File.ReadAllText(Path.Combine(Readme.Repository, document)).ReplaceLineEndings("\n")
            .Split("```csharp\n")[1..].Select(block => block.Split("\n```")[0]),
    ];

    /// <summary>Compiles a file as a new project does. Fails with the errors of the compiler.</summary>
    private static byte[] Compile(string code, bool isProgram = true, string surroundings = "")
    {
        (var program, var errors) = _compiler.Compile(isProgram, code, surroundings);
        Assert.True(program is not null, $"{errors}\n{code}");
        return program;
    }
}
