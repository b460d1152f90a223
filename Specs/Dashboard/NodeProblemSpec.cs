using ActorUdp.Diagnostics;

namespace ActorUdp.Specs.Dashboard;

/// <summary>The list of problems for a program without a web server.</summary>
public sealed class NodeProblemSpec
{
    private const string Quiet = "akka { loglevel = OFF, stdout-loglevel = OFF }\n";

    [Fact]
    public async Task A_worker_gets_the_problems_of_the_headline()
    {
        await using var shop = await Shop.Start();
        Assert.Empty(NodeProblem.Of(shop.Caller.System));
        await shop.Network.Crash("b");
        await shop.Load(seconds: 17, perSecond: 20, number => new PlaceOrder(number % 100 == 0 ? $"{number}" : "ada"));

        var problems = NodeProblem.Of(shop.Caller.System);

        Assert.Equal(shop.Headline, problems.Select(AsOnPage));
        Assert.Equal(("node_missing", true), (problems[0].Kind, problems[0].IsBad));
        Assert.Contains("/ada ", Assert.Single(problems, problem => problem.Kind == "entity_hot").Text, StringComparison.Ordinal);

        static string AsOnPage(NodeProblem problem) => string.Join(
            " | ", problem.IsBad ? "bad" : "warning", problem.Text,
            problem.Help.Replace("docs/troubleshooting.md", PageFiles.Manual));
    }

    [Fact]
    public async Task Reading_the_list_does_not_start_ActorUdp()
    {
        using var system = ActorSystem.Create("spec", $"{Quiet}actor-udp {{ hostname = 127.0.0.1, port = 0 }}");
        Assert.Equal("not_running", Assert.Single(NodeProblem.Of(system)).Kind);
        Assert.False(system.HasExtension<UdpTransport>());

        UdpTransport.Get(system);
        Assert.Empty(NodeProblem.Of(system));

        await system.Terminate();
        Assert.Equal("shut_down", Assert.Single(NodeProblem.Of(system)).Kind);
    }

    [Fact]
    public void A_transport_whose_port_is_taken_is_a_problem()
    {
        using var other = Ports.OccupyUdp(out var port);
        using var system = ActorSystem.Create("spec", $"{Quiet}actor-udp {{ hostname = 127.0.0.1, port = {port} }}");
        UdpTransport.Get(system);

        var problem = Assert.Single(NodeProblem.Of(system));

        Assert.Equal(("port_closed", true), (problem.Kind, problem.IsBad));
        Assert.Contains($"{port}", problem.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_kind_and_each_exception_has_a_section_of_its_own()
    {
        using var reader = new StreamReader(typeof(PageFiles).Assembly.GetManifestResourceStream(PageFiles.Manual)!);
        var help = reader.ReadToEnd();
        string[] sections =
        [
            .. Enum.GetValues<NodeProblemKind>().Select(kind => Problem.Note(kind, "").Section),
            .. typeof(Sections).GetFields().Select(field => (string)field.GetValue(null)!),
        ];

        Assert.Distinct(sections);
        Assert.All(sections, section => Assert.Contains($"id=\"{section}\"", help, StringComparison.Ordinal));
    }
}
