using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Votes;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>A node runs the entry point of a program, from its first line to its last.</summary>
public sealed class ProgramSpec : NetworkSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_program_has_its_own_settings_and_the_test_overrides_them()
    {
        Network.CreateDatabase();
        Network.CreateProgram<PollsController>("a");
        Network.CreateProgram<Poll>("b");
        Network.CreateProgram<PollsController>("c", program => program.Settings["Role"] = "admin");
        await MembersUp(3);

        Assert.Equal(["web", "worker", "admin"], Network.Nodes.SelectMany(node => Cluster.Get(node.System).SelfRoles));
        await Until(Network["c"].Run(async () => Assert.Equal("admin", Environment.GetEnvironmentVariable("ROLE"))));
        Assert.Empty(Network.Warnings);
    }

    [Fact]
    public async Task The_code_after_Run_only_runs_after_an_orderly_stop()
    {
        var ends = 0;
        Network.CreateProgram<PollsController>("a", program =>
        {
            program.Arguments.Add("3");
            program.ConfigureServices(services => services.AddSingleton<Action>(() => ends++));
        });
        Assert.Equal(S(3), Network.Elapsed);

        await Network.Restart("a");
        await MembersUp(1);
        Assert.Equal(0, ends);
        await Network.Stop("a");
        await Network.DisposeAsync();

        Assert.Equal(1, ends);
    }

    [Fact]
    public async Task Exit_only_ends_the_node()
    {
        var node = Network.CreateProgram<PollsController>("a");

        await Assert.ThrowsAsync<InvalidOperationException>(() => Until(node.Run(async () => Environment.Exit(3))));

        Assert.False(node.IsRunning);
    }

    [Fact]
    public void A_program_that_cannot_start_says_why()
    {
        AssertFails<PollsController>("'soon'", program => program.Arguments.Add("soon"));
        AssertFails<PollsController>("db.test:5432", program => program.AllowedTargets.Add("http://db"));
        AssertFails<PollsController>("no such folder", program => program.ContentRoot = "nowhere");
        AssertFails<Poll>(
            "AddAkka", program => program.ConfigureServices(all => all.RemoveAll<Akka.Hosting.AkkaConfigurationBuilder>()));
        AssertFails<Poll>("CreateDatabase");
        AssertFails<Cluster>("no entry point");
    }

    private void AssertFails<T>(string advice, Action<ProgramOptions>? configure = null) => Assert.Contains(
        advice, Assert.ThrowsAny<Exception>(() => Network.CreateProgram<T>("a", configure)).Message, StringComparison.Ordinal);
}
