using Akka;

namespace ActorUdp.Specs.TestKit;

/// <summary>The timeouts of Akka's coordinated shutdown follow the virtual clock.</summary>
public sealed class ShutdownTimeoutsSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("", 10)]
    [InlineData("akka.actor.provider = remote", 10)]
    [InlineData("akka { actor.provider = remote, coordinated-shutdown.phases.cluster-exiting.timeout = 7 s }", 7)]
    public async Task A_task_that_never_ends_has_the_time_of_its_phase(string settings, int seconds)
    {
        await using var network = new SimulatedNetwork(1, SimulatedTime.Virtual, TimeSpan.FromMinutes(2));
        var shutdown = CoordinatedShutdown.Get(network.CreateNode("a", $"akka.loglevel = OFF\n{settings}").System);
        var (begun, ended) = (TimeSpan.Zero, TimeSpan.Zero);
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterExiting, "endless", () =>
        {
            begun = network.Elapsed;
            return new TaskCompletionSource<Done>().Task;
        });
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterExitingDone, "note", () =>
        {
            ended = network.Elapsed;
            return Task.FromResult(Done.Instance);
        });

        await network.Stop("a");

        Assert.Equal(seconds, (ended - begun).TotalSeconds, tolerance: 0.1);
    }
}
