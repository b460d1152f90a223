using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>A node with Akka alone must learn that its peer has shut down. Otherwise, it logs an error.</summary>
public sealed class GoodbyeSpec
{
    private const string Remote = "akka { actor.provider = remote, loggers = [] }";

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("leaver", "plain")]
    [InlineData("plain", "leaver")]
    public async Task A_connection_says_goodbye_although_it_gets_its_turn_late(string caller, string called)
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var (leaver, connection) = await Connect(network, caller, called);

        await network.AtOnce(connection.Suspend);
        await network.AtOnce(() => { leaver.Terminate(); });
        await network.Advance(TimeSpan.FromMilliseconds(500));
        await network.AtOnce(() => connection.Resume());
        await network.Until(() => leaver.WhenTerminated.IsCompleted, TimeSpan.FromMilliseconds(500));
        await network.Advance(TimeSpan.FromSeconds(1));

        Assert.Empty(network.Errors);
    }

    [Fact]
    public async Task A_connection_that_never_gets_its_turn_does_not_prevent_the_shutdown()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var (leaver, connection) = await Connect(network, "leaver", "plain");
        var began = network.Elapsed;

        await network.AtOnce(connection.Suspend);
        await network.AtOnce(() => { leaver.Terminate(); });
        await network.Until(() => leaver.WhenTerminated.IsCompleted, _limit);

        // flush-wait-on-shutdown is 2 s.
        Assert.InRange((network.Elapsed - began).TotalSeconds, 2, 3);
    }

    private static async Task<(ActorSystem Leaver, IInternalActorRef Connection)> Connect(
        SimulatedNetwork network, string caller, string called)
    {
        network.UseAkkaAlone("plain");
        network.CreateNode("plain", Remote);
        var leaver = (ExtendedActorSystem)network.CreateNode("leaver", Remote).System;
        var guardian = network[caller].System.ActorSelection($"akka.tcp://{called}@{called}:9000/user");
        Task answer = null!;
        await network.AtOnce(() => answer = guardian.ResolveOne(_limit));
        await network.Until(() => answer.IsCompletedSuccessfully, _limit);
        await network.Advance(TimeSpan.FromSeconds(1));

        var transports = (ActorRefWithCell)leaver.SystemGuardian.GetChild(["transports"]);
        var manager = (ActorRefWithCell)Assert.Single(transports.Children);
        return (leaver, (IInternalActorRef)Assert.Single(manager.Children));
    }
}
