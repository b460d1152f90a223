using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>
/// A singleton's host and its successor leave together. Both run Akka alone, so the singleton is then gone for long.
/// </summary>
public sealed class MixedLeaveSpec
{
    private const int Requests = 50;
    private const string Settings = """
        akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
        akka.cluster.seed-nodes = ["akka.tcp://cluster@a:9000"]
        """;

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(30);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_proxy_does_not_hold_requests_that_the_singleton_can_still_answer()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        network.UseAkkaAlone("a");
        network.UseAkkaAlone("b");
        List<int> handled = [];
        var isRunning = true;
        IActorRef proxy = null!;
        foreach (var name in (string[])["a", "b", "c"])
        {
            var system = network.CreateNode(name, Settings).System;
            var props = Props.Create<Store>(handled, new Action(() => isRunning = false));
            await network.AtOnce(() => proxy = StartSingleton(system, props));
            await network.Until(() => Cluster.Get(system).SelfMember.Status == MemberStatus.Up, _limit);
        }
        await network.Advance(TimeSpan.FromSeconds(5));

        await network.AtOnce(() => Array.ForEach(["a", "b"], name => network[name].System.Terminate()));
        for (var request = 0; request < Requests; request++)
        {
            await network.AtOnce(() => proxy.Tell(request));
            await network.Advance(TimeSpan.FromMilliseconds(20));
        }

        Assert.True(isRunning);
        Assert.Equal(Enumerable.Range(0, Requests), handled);
    }

    private static IActorRef StartSingleton(ActorSystem system, Props props)
    {
        system.ActorOf(ClusterSingletonManager.Props(props, ClusterSingletonManagerSettings.Create(system)), "store");
        return system.ActorOf(ClusterSingletonProxy.Props("/user/store", ClusterSingletonProxySettings.Create(system)));
    }

    private sealed class Store(List<int> handled, Action stopped) : UntypedActor
    {
        protected override void OnReceive(object message) => handled.Add((int)message);

        protected override void PostStop() => stopped();
    }
}
