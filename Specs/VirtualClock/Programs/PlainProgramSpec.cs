using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Votes;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>A program that calls <c>ActorSystem.Create</c> runs from its own entry point.</summary>
public sealed class PlainProgramSpec : NetworkSpec
{
    [Theory]
    [InlineData("text", "from-text")]
    [InlineData("setup", "from-text")]
    [InlineData("service", "from-text")]
    [InlineData("file", "from-file")]
    [InlineData("app-config", "from-app-config")]
    public async Task It_keeps_its_own_HOCON(string source, string role)
    {
        var node = Start(source);
        Assert.Equal(TimeSpan.Zero, Network.Elapsed);

        Assert.Equal("a", await Until(Desk.AskAsync(node.System)));
        Assert.Equal("polls", node.System.Name);
        Assert.Equal([role], Cluster.Get(node.System).SelfRoles);
        Assert.Empty(Network.Warnings);
    }

    [Theory]
    [InlineData("text", "await")]
    [InlineData("text", "blocked")]
    [InlineData("text", "line")]
    [InlineData("text", "key")]
    [InlineData("text", "sleep")]
    [InlineData("text", "delay")]
    [InlineData("text", "ctrl-c")]
    [InlineData("text", "semaphore")]
    [InlineData("text", "line-in-thread")]
    [InlineData("service", "")]
    [InlineData("service", "line")]
    [InlineData("own-signal", "sigterm")]
    public async Task It_runs_until_SIGTERM_and_then_leaves_in_order(string source, string wait)
    {
        var node = Start(source, wait);
        await MembersUp(1);
        Assert.True(node.IsRunning);

        await Network.Stop("a");

        Assert.True(node.System.WhenTerminated.IsCompleted);
        Assert.False(node.IsRunning);
        Assert.Empty(Network.Errors);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("key")]
    [InlineData("async-line")]
    [InlineData("commands")]
    [InlineData("line-before-stop")]
    public Task Its_console_ends_with_its_host(string wait) => It_runs_until_SIGTERM_and_then_leaves_in_order("service", wait);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("result-in-task", false)]
    [InlineData("queue-in-task", true)]
    [InlineData("line-in-task", false)]
    public async Task A_task_of_its_entry_point_may_block(string wait, bool leavesSimulation)
    {
        await It_runs_until_SIGTERM_and_then_leaves_in_order("text", wait);

        Assert.Equal(leavesSimulation, Network.Warnings.Any(line => line.Contains("in a Task.Run", StringComparison.Ordinal)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_timeout_of_a_wait_in_its_entry_point_is_virtual()
    {
        var node = Start("text", "limited");

        await Network.Until(() => !node.IsRunning, Limit);

        Assert.Equal(120, Network.Elapsed.TotalSeconds, tolerance: 10);
    }

    [Fact]
    public void Seed_nodes_of_another_system_cause_a_warning()
    {
        Start("other-name");

        Assert.Contains(
            "is named 'other', but its seed node is akka.tcp://polls@",
            Assert.Single(Network.Warnings),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task SIGTERM_kills_a_program_that_does_not_handle_it()
    {
        var node = Start("own-signal");

        await Network.Stop("a");

        Assert.False(node.IsRunning);
        Assert.Null(CoordinatedShutdown.Get(node.System).ShutdownReason);
    }

    [Theory]
    [InlineData("text", "line")]
    [InlineData("service", "")]
    public async Task It_ends_with_its_actor_system(string source, string wait)
    {
        var node = Start(source, wait);
        await MembersUp(1);

        await Network.AtOnce(() => Cluster.Get(node.System).Down(Cluster.Get(node.System).SelfAddress));

        await Network.Until(() => !node.IsRunning, Limit);
        Assert.Equal("a", await Until(Desk.AskAsync((await Network.Restart("a")).System)));
    }

    [Fact]
    public async Task Its_tasks_take_turns_although_its_entry_point_blocks()
    {
        var node = Start("text", "tasks");

        await MembersUp(1);

        Assert.True(node.IsRunning);
    }

    [Theory]
    [InlineData("none", "", "has ended with code 2, before it called ActorSystem.Create")]
    [InlineData("text", "second-system", "creates a second actor system")]
    [InlineData("text", "line-in-continuation", "can only wait for the console in its entry point")]
    public void A_program_that_cannot_run_says_why(string source, string wait, string advice) =>
        Assert.Contains(advice, Assert.ThrowsAny<Exception>(() => Start(source, wait)).Message, StringComparison.Ordinal);

    private SimulatedNode Start(string source, string wait = "") => Network.CreateProgram("a", typeof(Desk).Assembly, program =>
    {
        program.Arguments.Add(source);
        program.Arguments.Add(wait);
    });
}
