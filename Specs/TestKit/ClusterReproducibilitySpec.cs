using System.Collections.Concurrent;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.TestKit;

// Other specs could hold a lock of the process for so long that an actor counts as blocked.
[CollectionDefinition(nameof(ClusterReproducibilitySpec), DisableParallelization = true)]
[Collection(nameof(ClusterReproducibilitySpec))]
public sealed class ClusterReproducibilitySpec
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("actor-udp.fast-failover = off")]
    [InlineData("actor-udp.fast-failover = on")]
    public async Task The_same_seed_gives_the_same_events_at_the_same_times_and_another_seed_does_not(string settings)
    {
        var first = await Run(seed: 7, settings);

        Assert.Equal(first, await Run(seed: 7, settings));
        Assert.NotEqual(first, await Run(seed: 8, settings));
        Assert.Equal(3, first.Count(line => line.EndsWith("singleton started", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_startup_hook_gives_the_same_hash_codes_in_every_process() =>
        Assert.Equal((-1922859089, -359326054), ("a".GetHashCode(StringComparison.Ordinal), HashCode.Combine(1)));

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_action_may_wait_for_an_actor(bool withTask)
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var system = network.CreateNode("a").System;
        var started = new TaskCompletionSource();
        Action<string> note = _ => started.TrySetResult();

        await network.AtOnce(() =>
        {
            system.ActorOf(Props.Create(() => new Witness("awaited", note)));
            Assert.False(started.Task.IsCompleted);
            Assert.True(Wait(started.Task, withTask));
        });
    }

    private static bool Wait(Task task, bool withTask) =>
        withTask ? task.Wait(_limit) : ((IAsyncResult)task).AsyncWaitHandle.WaitOne(_limit);

    // Five nodes on a bad network. The oldest one leaves, and the next one crashes and restarts.
    private static async Task<string[]> Run(int seed, string settings)
    {
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
        var events = new ConcurrentQueue<string>();
        network.StartTrace(1_000_000);
        network.Everywhere().Lose(0.02).Delay(TimeSpan.FromMilliseconds(3), TimeSpan.FromMilliseconds(1));
        settings += "\nakka { actor.provider = cluster, loggers = [] }"
            + "\nakka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }";
        foreach (var name in "abcde")
            await Join(network.CreateNode($"{name}", settings), "a");
        await network.Advance(TimeSpan.FromSeconds(15));
        await network.Stop("a");
        await network.Advance(TimeSpan.FromSeconds(10));
        await network.Crash("b");
        await network.Advance(TimeSpan.FromSeconds(5));
        await Join(await network.Restart("b"), "c");
        await network.Advance(TimeSpan.FromSeconds(40));

        // Akka's messages contain real times, whose encoded lengths vary.
        return [.. events, .. network.Trace.Select(datagram => $"{datagram with { Length = 0 }}")];

        async Task Join(SimulatedNode node, string member)
        {
            var cluster = Cluster.Get(node.System);
            await network.AtOnce(() =>
            {
                Populate(node.System, happened => events.Enqueue($"{network.Elapsed} {node.Name}: {happened}"));
                cluster.Join(Cluster.Get(network[member].System).SelfAddress);
            });
            await network.Until(() => cluster.SelfMember.Status == MemberStatus.Up, _limit);
        }
    }

    private static void Populate(ActorSystem system, Action<string> note)
    {
        var region = ClusterSharding.Get(system).Start(
            "orders", PropsOf, ClusterShardingSettings.Create(system), HashCodeMessageExtractor.Create(10, id => id as string));
        system.ActorOf(
            ClusterSingletonManager.Props(PropsOf("singleton"), ClusterSingletonManagerSettings.Create(system)), "one");
        var proxy = system.ActorOf(ClusterSingletonProxy.Props("/user/one", ClusterSingletonProxySettings.Create(system)));
        var client = system.ActorOf(PropsOf("client"));
        Type[] changes = [typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent)];
        Cluster.Get(system).Subscribe(client, ClusterEvent.InitialStateAsEvents, changes);
        var second = TimeSpan.FromSeconds(1);
        for (var id = 0; id < 10; id++)
            system.Scheduler.ScheduleTellRepeatedly(second, second, id == 0 ? proxy : region, $"{id}", client);

        Props PropsOf(string name) => Props.Create(() => new Witness(name, note));
    }

    private sealed class Witness(string name, Action<string> note) : UntypedActor
    {
        private int _count;

        protected override void PreStart() => note($"{name} started");

        protected override void PostStop() => note($"{name} stopped");

        protected override void OnReceive(object message)
        {
            note($"{name} got {message}");
            if (message is string)
                Sender.Tell(++_count);
        }
    }
}
