using System.Collections.Concurrent;
using Akka;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>What a node sends and runs while it leaves. The coordinators, the singleton and all shards begin on a.</summary>
public sealed class LeavingNodeSpec
{
    private const string LongWaits = "actor-udp.lossless-hand-off = on";
    private const string Savers = "savers";

    // Commands to the singleton have this shard, so their order is judged separately.
    private const int OfSingleton = -1;

    private readonly ConcurrentDictionary<string, IActorRef> _proxies = [];
    private readonly ConcurrentQueue<string> _saved = [];
    private DeployedCluster _cluster = null!;

    public static IEnumerable<object[]> Cuts =>
        from byOther in (bool[])[false, true]
        from seconds in (double[])[0, 1, 2.2, 3, 4.5]
        from settings in (string[])["", LongWaits]
        select (object[])[byOther, seconds, settings];

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("b", "", true)]
    [InlineData("p", "actor-udp.traces = on", true)]
    [InlineData("p", "akka.actor.serialize-messages = on", true)]
    [InlineData("b", "actor-udp.lossless-hand-off = off", false)]
    public async Task Its_messages_arrive_until_its_actors_stop(string node, string settings, bool arrive)
    {
        await using var cluster = await Start(settings);
        var system = cluster.Network[node].System;
        system.ActorOf(Props.Create(() => new Source(this, node, arrive ? null : cluster.RegionOf(node))));

        cluster.Leave(node);
        await cluster.AllHaveLeft();

        Assert.Equal(arrive, await cluster.Settle() is []);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("")]
    [InlineData("akka.cluster.sharding.remember-entities = on")]
    public async Task The_order_holds_if_its_targets_leave_one_after_the_other(string settings)
    {
        await using var cluster = await Start(
            $"{settings}\nakka.coordinated-shutdown.phases.before-actor-system-terminate.timeout = 2 m");
        var (system, end) = (cluster.Network["p"].System, new TaskCompletionSource<Done>());
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "slow", () => end.Task);
        system.ActorOf(Props.Create(() => new Source(this, "p", null)));
        cluster.Network.Between("p", "b").Delay(TimeSpan.FromMilliseconds(20));
        cluster.Network.Between("p", "c").Delay(TimeSpan.FromMilliseconds(30));
        cluster.Network.Between("a", "b").Delay(TimeSpan.FromMilliseconds(100));
        cluster.Network.Between("a", "c").Delay(TimeSpan.FromMilliseconds(150));

        foreach (var node in (string[])["p", "a", "b"])
        {
            cluster.Leave(node);
            await cluster.Pass(TimeSpan.FromSeconds(15));
        }
        Assert.False(cluster.Network["b"].IsRunning);
        end.SetResult(Done.Instance);
        await cluster.AllHaveLeft();

        await IsFlawless();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_without_the_feature_is_a_target_too()
    {
        await using var cluster = await Start("actor-udp.lossless-hand-off = off");
        await cluster.Join("n", "actor-udp.lossless-hand-off = on");
        await cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Network["n"].System.ActorOf(Props.Create(() => new Source(this, "n", null)));

        cluster.Leave("n");
        await cluster.AllHaveLeft();

        await IsFlawless();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Entities_keep_their_time_to_stop_after_a_long_drain()
    {
        await using var cluster = await Start(LongWaits);
        ClusterSharding.Get(cluster.Network["b"].System).ShardRegion(Savers).Tell(new ShardingEnvelope("saver", "work"));
        cluster.Database.Delay = TimeSpan.FromMilliseconds(100);
        cluster.Send("p", 0, EntityKind.Persistent, count: 50);
        await cluster.Pass(TimeSpan.FromSeconds(0.2));

        cluster.Leave("a");
        await cluster.AllHaveLeft();

        Assert.Equal(["worked", "saved"], _saved);
        await IsFlawless();
    }

    [Fact]
    public async Task A_persistent_singleton_finishes_its_backlog_and_the_next_one_gets_more_than_Akkas_buffer()
    {
        await using var cluster = await Start(LongWaits);
        cluster.Database.Delay = TimeSpan.FromMilliseconds(1);
        TellSingleton("p", count: 1_500);
        cluster.Leave("a");
        await cluster.Pass(TimeSpan.FromSeconds(0.5));
        TellSingleton("p", count: 1_100);
        await cluster.AllHaveLeft();

        await IsFlawless();
    }

    /// <summary>The proxy of another node stands for an entity there that passes the question on.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_singleton_may_wait_for_another_one(bool throughOtherNode)
    {
        await using var cluster = await Start(LongWaits);
        var (inner, outer) = (new Dictionary<string, IActorRef>(), new Dictionary<string, IActorRef>());
        foreach (var node in cluster.Staying.Select(name => cluster.Network[name]))
        {
            var around = cluster.Surroundings;
            var proxy = () => inner[throughOtherNode ? "p" : node.Name];
            inner[node.Name] = SingletonCluster.Start(node, "inner", Props.Create<Akka.TestKit.TestActors.SimpleEchoActor>());
            outer[node.Name] =
                SingletonCluster.Start(node, "outer", Props.Create(() => new Asking(proxy, around, cluster.Network.Clock)));
        }
        await cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Send("p", OfSingleton, EntityKind.Plain, count: 5, outer["p"]);

        cluster.Leave("a");
        await cluster.AllHaveLeft();

        await IsFlawless();
        Assert.InRange(cluster.LongestWait.TotalSeconds, 0, throughOtherNode ? 3 : 0.7);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_last_node_waits_for_nothing()
    {
        await using var cluster = _cluster = new DeployedCluster(1, "") { Placement = new("a"), OnNode = StartActors };
        await cluster.Start("a");
        cluster.Network["a"].System.ActorOf(Props.Create(() => new Source(this, "a", null)));
        await cluster.Pass(TimeSpan.FromSeconds(1));

        cluster.Leave("a");

        // Akka's manager stops a singleton without a successor after one second.
        Assert.True(await cluster.Pass(TimeSpan.FromSeconds(1.3), () => !cluster.Network["a"].IsRunning));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_singleton_gets_its_messages_while_the_leave_is_stuck()
    {
        await using var cluster = await Start();
        cluster.Network.Isolate("c");
        Cluster.Get(cluster.Network["b"].System).Leave(Cluster.Get(cluster.Network["a"].System).SelfAddress);
        cluster.OnStep = () => TellSingleton("p");

        Assert.True(await cluster.Pass(TimeSpan.FromMinutes(1), () => !cluster.Network["a"].IsRunning));

        Assert.Empty(await cluster.Settle());
        Assert.InRange(cluster.LongestWait.TotalSeconds, 0, 6.5);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task If_all_nodes_stop_none_waits_and_the_log_names_the_dead_letters()
    {
        await using var cluster = await Start("akka.cluster.sharding.remember-entities = on");
        var (system, leaves) = (cluster.Network["a"].System, TimeSpan.MaxValue);
        system.ActorOf(Props.Create(() => new Source(this, "a", null)));
        var start = cluster.Network.Elapsed;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterLeave, "note", () =>
        {
            leaves = cluster.Network.Elapsed - start;
            return Task.FromResult(Done.Instance);
        });

        cluster.Staying.ToList().ForEach(cluster.Leave);
        await cluster.AllHaveLeft();

        Assert.InRange(leaves.TotalSeconds, 0, 0.5);
        Assert.Single(cluster.Warnings, line => line.Contains(
            "a: /system/sharding/orders has stopped, and no other node has taken over", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_remembered_entities_each_node_stays_until_its_removal_is_known()
    {
        await using var cluster = await Start("akka.cluster.sharding.remember-entities = on");
        foreach (var node in (string[])["c", "a"])
        {
            cluster.Leave(node);
            await cluster.AllHaveLeft();
            Assert.All(cluster.Staying, other => Assert.Equal(cluster.Staying.Count, cluster[other].State.Members.Count));
        }
    }

    /// <summary>The entities have work for 2 s, and the singleton for 4 s. So each wait is cut at one of these times.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Cuts))]
    public async Task No_actor_exists_twice_if_it_is_cut_off_during_a_wait(bool byOther, double seconds, string settings)
    {
        await using var cluster = await Start($"akka.cluster.sharding.remember-entities = on\n{settings}");
        var own = Cluster.Get(cluster.Network["a"].System);
        if (byOther)
        {
            Cluster.Get(cluster.Network["b"].System).Leave(own.SelfAddress);
            Assert.True(await cluster.Pass(TimeSpan.FromSeconds(15), () => own.SelfMember.Status == MemberStatus.Leaving));
        }
        cluster.Database.Delay = TimeSpan.FromMilliseconds(100);
        cluster.Send("a", 0, EntityKind.Persistent, count: byOther ? 100 : 20);
        TellSingleton("a", count: 40);
        if (!byOther)
            cluster.Leave("a");
        await cluster.Pass(TimeSpan.FromSeconds(seconds));

        cluster.Network.Isolate("a");
        var both = () => cluster.ActorsOn("b").Concat(cluster.ActorsOn("c"));
        Assert.True(await cluster.Pass(
            TimeSpan.FromSeconds(90),
            () => both().Intersect(["singleton", "0-Persistent"]).Count() == 2 && !cluster.Network["a"].IsRunning));

        Assert.Empty(cluster.Network.Lives.Duplicates);
    }

    private void TellSingleton(string from, int count = 1) =>
        _cluster.Send(from, OfSingleton, EntityKind.Persistent, count, _proxies[from]);

    private async Task IsFlawless()
    {
        var faults = await _cluster.Settle();
        Assert.True(faults is [], string.Join('\n', faults.Take(3).Concat(_cluster.Warnings.TakeLast(5))));
        Assert.Empty(_cluster.Network.Lives.Duplicates);
        Assert.DoesNotContain(_cluster.Warnings, line => line.Contains("may be lost", StringComparison.Ordinal));
    }

    private async Task<DeployedCluster> Start(string settings = "")
    {
        _cluster = new DeployedCluster(1, $"akka.cluster.sharding.rebalance-interval = 1 h\n{settings}")
        {
            Placement = new("a"),
            OnNode = StartActors,
        };
        await _cluster.Start("a", "b", "c", "p");
        _cluster.Staying.ForEach(node => _cluster.Send(node, 0, EntityKind.Persistent));
        Assert.Empty(await _cluster.Settle());
        return _cluster;
    }

    private void StartActors(SimulatedNode node)
    {
        var system = node.System;
        var singleton = Entities.PropsOf("one-Persistent", _cluster.Surroundings);
        _proxies[node.Name] = SingletonCluster.Start(node, "one", singleton);
        if (node.Name == "p")
            return;
        ClusterSharding.Get(system).Start(
            Savers, Props.Create(() => new Saver(_saved)), ClusterShardingSettings.Create(system),
            HashCodeMessageExtractor.Create(1, _ => null), _cluster.Placement!, "stop");
    }

    /// <summary>Sends to an entity and to the singleton, also while it stops.</summary>
    private sealed class Source(LeavingNodeSpec spec, string node, IActorRef? region) : UntypedActor, IWithTimers
    {
        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer("send", "send", TimeSpan.FromMilliseconds(30));

        protected override void PostStop() => OnReceive("send");

        protected override void OnReceive(object message)
        {
            spec._cluster.Send(node, 0, EntityKind.Plain, to: region);
            spec.TellSingleton(node);
        }
    }

    private sealed class Asking(Func<IActorRef> other, Surroundings around, TimeProvider time) : UntypedActor
    {
        protected override void OnReceive(object message) => RunTask(async () =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), time);
            await other().Ask("question");
            around.OnProcessed((Command)message);
        });
    }

    /// <summary>Works for 2.5 s, and needs 8.5 of Akka's 9 s to stop.</summary>
    private sealed class Saver(ConcurrentQueue<string> done) : UntypedActor, IWithTimers, IWithUnboundedStash
    {
        public ITimerScheduler Timers { get; set; } = null!;

        public IStash Stash { get; set; } = null!;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case "work":
                    Stash.Stash();
                    Timers.StartSingleTimer("timer", "worked", TimeSpan.FromSeconds(2.5));
                    break;
                case "worked":
                    Stash.ClearStash();
                    done.Enqueue("worked");
                    break;
                case "stop":
                    Timers.StartSingleTimer("timer", "saved", TimeSpan.FromSeconds(8.5));
                    break;
                case "saved":
                    done.Enqueue("saved");
                    Context.Stop(Self);
                    break;
            }
        }
    }
}
