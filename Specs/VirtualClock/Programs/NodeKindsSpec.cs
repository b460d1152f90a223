using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Votes;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>Time, restarts and faults are the same for a node with a start function, a host and a program.</summary>
public sealed class NodeKindsSpec : NetworkSpec
{
    public static TheoryData<string> Kinds => ["function", "host", "program"];

    [Theory]
    [MemberData(nameof(Kinds))]
    [InlineData("bare")]
    public async Task Timeouts_and_the_clock_are_virtual(string kind)
    {
        var node = Create(Network, kind, "a");
        await Until(Desk.AskAsync(node.System));
        var began = Network.Elapsed;
        var now = DateTimeOffset.MinValue;

        var inside = node.Run(async () =>
        {
            await Assert.ThrowsAsync<AskTimeoutException>(() => Desk.AskAsync(node.System, seconds: 40));
            now = DateTimeOffset.UtcNow;
        });
        await Assert.ThrowsAsync<AskTimeoutException>(() => Until(Desk.AskAsync(node.System, seconds: 40)));
        await Until(inside);

        Assert.Equal(S(10), Network.Elapsed - began);
        Assert.Equal(Network.Clock.GetUtcNow(), now);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_restart_ends_the_code_of_Run_and_starts_the_actors_again(string kind)
    {
        var old = Create(Network, kind, "a");
        var request = old.Run(() => Task.Delay(S(1)));

        var next = await Network.Restart("a");

        await Assert.ThrowsAsync<InvalidOperationException>(() => request);
        Assert.False(old.IsRunning);
        Assert.Equal("a", await Until(Desk.AskAsync(next.System)));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_stop_hands_the_singleton_over_and_the_node_can_join_again(string kind)
    {
        Create(Network, kind, "a");
        await MembersUp(1);
        Create(Network, kind, "b");
        await MembersUp(2);

        await Network.Stop("a");
        var next = await Network.Restart("a");
        await MembersUp(2);

        Assert.Equal("b", await Until(Desk.AskAsync(next.System)));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_search_causes_faults_and_its_seeds_repeat(string kind)
    {
        var warnings = await FaultSearch.RunThorough(seeds: 1, test: async network =>
        {
            CreateThree(network, kind);

            await network.CauseRandomFaults(count: 2);

            await network.Advance(S(30));
            HashSet<string> answers = [];
            foreach (var node in network.Nodes)
                await network.Until(node.Run(async () => answers.Add(await Desk.AskAsync(node.System))), Limit);
            Assert.Single(answers);
        });

        Assert.Empty(warnings);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Slow")]
    public async Task A_comparison_restarts_the_node(string kind)
    {
        List<string> progress = [];

        var result = await FaultComparison.Run(
            network => CreateThree(network, kind), client => Desk.AskAsync(client.System), options =>
            {
                options.Seeds = 1;
                options.Faults = [ComparedFault.CrashAndRestart];
                options.Interval = S(0.5);
                options.Columns.Remove(ComparisonColumn.ActorUdp);
                options.Progress = progress.Add;
            });

        Assert.Equal(
            ComparisonVerdict.Better,
            result[ComparedFault.CrashAndRestart, ComparedOutcome.LongestOutage, "Fast failover"].Verdict);
        Assert.Contains(">a starts<", result.ToHtml(), StringComparison.Ordinal);
        Assert.StartsWith("Fast failover is better than Akka alone in", $"{result}", StringComparison.Ordinal);
        Assert.Equal("Run 2 of 2 has ended (Crash and restart, Fast failover, seed 1).", progress[^1]);
        Assert.Empty(result.Warnings);
    }

    [Fact]
    public async Task A_start_function_can_wait_or_fail()
    {
        var node = Network.CreateNode("a", "", _ => Task.Delay(S(5)));
        await Until(node.Started);

        Assert.Equal(S(5), Network.Elapsed);
        Assert.Throws<IOException>(() => Network.CreateNode("b", "", _ => throw new IOException()));
    }

    private static void CreateThree(SimulatedNetwork network, string kind)
    {
        foreach (var name in (string[])["a", "b", "c"])
            Create(network, kind, name);
    }

    private static SimulatedNode Create(SimulatedNetwork network, string kind, string name)
    {
        switch (kind)
        {
            case "function":
                return network.CreateNode(name, Desk.Hocon, Desk.Start);
            case "program":
                return network.CreateProgram(name, typeof(Desk).Assembly);
            case "host":
                return network.CreateHost(name, (IServiceCollection services) => services.AddAkka("polls", akka => akka
                    .AddHocon(Desk.Hocon, HoconAddMode.Prepend)
                    .WithClustering()
                    .WithActors((system, _) => Desk.Start(system))));
            default:
                var node = network.CreateNode(
                    name, Desk.Hocon.Replace("127.0.0.1:4053", $"{name}:9000", StringComparison.Ordinal));
                Desk.Start(node.System);
                return node;
        }
    }
}
