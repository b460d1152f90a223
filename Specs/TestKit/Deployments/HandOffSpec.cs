using ActorUdp.Remote.Internals;
using ActorUdp.Specs.TestKit.Failover;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>
/// Each way in which Akka loses messages when a shard moves, with <c>lossless-hand-off</c> and without. The coordinator is on a,
/// and the shards move from b to c.
/// </summary>
public sealed class HandOffSpec
{
    private const string LongWaits = "actor-udp.lossless-hand-off = on\n";
    private const string Off = "actor-udp.lossless-hand-off = off\n";
    private const string Remembers = "akka.cluster.sharding { remember-entities = on, remember-entities-store = eventsourced }\n";

    private static readonly TimeSpan _slow = TimeSpan.FromMilliseconds(300);

    private readonly Placement _placement = new("b");
    private string _owner = "b";

    public static TheoryData<bool> Settings => [true, false];

    public static IEnumerable<object[]> BusyEntities =>
        from isOn in (bool[])[true, false]
        from kind in Enum.GetValues<EntityKind>().Except([EntityKind.Plain])
        select (object[])[isOn, kind];

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Settings))]
    public Task The_owner_sends_while_another_region_acknowledges_late(bool isOn) => Check(isOn, "", async cluster =>
    {
        cluster.Network.Between("a", "p").Delay(_slow);
        cluster.OnStep = () => cluster.Send("b", 0, EntityKind.Plain);
        await Move(cluster);
    });

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Settings))]
    public Task Messages_are_still_on_their_way_to_the_owner(bool isOn) => Check(isOn, "", async cluster =>
    {
        cluster.Network.OneWay("p", "b").Delay(_slow);
        cluster.OnStep = () => cluster.Send("p", 0, EntityKind.Plain);
        await Move(cluster);
    });

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("b")]
    [InlineData("p")]
    public Task Messages_need_longer_than_the_limit_of_a_fence(string leaving) => Check(isOn: true, "", async cluster =>
    {
        cluster.Network.OneWay("p", "b").Throttle(50_000, queue: 5_000);
        cluster.Send("p", 0, EntityKind.Plain, count: 1_000);
        await cluster.Pass(_slow);
        cluster.Leave(leaving);
        await cluster.Pass(_slow);
        cluster.Send("p", 0, EntityKind.Plain);
        await cluster.AllHaveLeft();

        Assert.InRange(cluster.LongestWait.TotalSeconds, 3, 8);
        Assert.DoesNotContain(cluster.Warnings, line => line.Contains("may be lost", StringComparison.Ordinal));
    });

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(BusyEntities))]
    public Task An_entity_has_not_finished(bool isOn, EntityKind kind) => Check(isOn, LongWaits, async cluster =>
    {
        cluster.Database.Delay = _slow;
        cluster.Send("p", 0, kind);
        await cluster.Pass(_slow / 10);
        cluster.Send("p", 0, kind, count: 6);
        await cluster.Pass(_slow / 10);
        cluster.Leave("b");
        await cluster.AllHaveLeft();
    });

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Settings))]
    public Task An_entity_recovers_from_a_journal_that_is_just_starting(bool isOn) => Check(isOn, LongWaits, async cluster =>
    {
        cluster.Database.Delay = TimeSpan.FromSeconds(6);
        cluster.Send("p", 1, EntityKind.Persistent, count: 5);
        await cluster.Pass(_slow);
        cluster.Database.Delay = _slow / 10;
        cluster.Leave("b");
        await cluster.AllHaveLeft();
    });

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Settings))]
    public Task A_shard_is_still_starting(bool isOn) => Check(isOn, Remembers, async cluster =>
    {
        cluster.Database.Delay = _slow;
        cluster.Send("p", 1, EntityKind.Plain, count: 5);
        await cluster.Pass(_slow / 2);
        cluster.Leave("b");
        await cluster.AllHaveLeft();
    });

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Settings))]
    public Task A_node_gets_a_shard_while_its_request_to_leave_is_on_its_way(bool isOn) => Check(isOn, "", async cluster =>
    {
        cluster.Network.OneWay("b", "a").Delay(_slow);
        cluster.Leave("b");
        await cluster.Pass(_slow / 3);
        cluster.Send("p", 1, EntityKind.Plain, count: 5);
        await cluster.AllHaveLeft();
    });

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Settings))]
    public Task A_node_without_shards_gets_one_while_it_leaves(bool isOn) => Check(isOn, "", async cluster =>
    {
        await Move(cluster);
        _placement.MoveTo("b");
        cluster.Network.OneWay("b", "a").Delay(_slow);
        cluster.Leave("b");
        await cluster.Pass(_slow / 3);
        cluster.Send("p", 1, EntityKind.Plain, count: 5);
        await cluster.AllHaveLeft();
    });

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Settings))]
    public Task The_sender_leaves_together_with_the_owner(bool isOn) => Check(isOn, "", async cluster =>
    {
        cluster.Network.OneWay("p", "b").Delay(2 * _slow);
        cluster.Send("p", 0, EntityKind.Plain, count: 5);
        cluster.Leave("p");
        await cluster.Pass(_slow / 3);
        cluster.Leave("b");
        await cluster.AllHaveLeft();
    });

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Settings))]
    public Task The_sender_leaves_while_it_waits_for_the_owner(bool isOn) => Check(isOn, "", async cluster =>
    {
        cluster.Network.OneWay("p", "b").Delay(2 * _slow);
        cluster.Send("p", 0, EntityKind.Plain, count: 5);
        cluster.Leave("b");
        await cluster.Pass(_slow / 3);
        cluster.Leave("p");
        await cluster.AllHaveLeft();
    });

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Settings))]
    public Task An_old_home_arrives_while_the_shard_stops(bool isOn) => Check(isOn, "", async cluster =>
    {
        // The entity gets its stop message, but doesn't run for 5 s.
        LongJob.Of(cluster.Network["b"]).Duration = TimeSpan.FromSeconds(5);
        cluster.Leave("b");
        await cluster.Pass(TimeSpan.FromSeconds(1));
        cluster.RegionOf("b").Tell(HandOffInternals.ShardHome("0", cluster.RegionOf("b")));
        cluster.Send("b", 0, EntityKind.Plain);
        await cluster.AllHaveLeft();
    });

    /// <summary>The steps of the move take 300 ms each: the fence, the drain, and the way of the last answer.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(100, true)]
    [InlineData(100, false)]
    [InlineData(400, true)]
    [InlineData(400, false)]
    [InlineData(700, true)]
    [InlineData(700, false)]
    [InlineData(1_000, true)]
    [InlineData(1_000, false)]
    public async Task No_entity_exists_twice_if_a_move_is_interrupted(int milliseconds, bool killsCoordinator)
    {
        await using var cluster = await Start(
            killsCoordinator ? "" : $"akka.cluster.sharding.handoff-timeout = {milliseconds} ms");
        cluster.Database.Delay = _slow;
        cluster.Network.OneWay("p", "b").Delay(_slow);
        cluster.Network.OneWay("b", "a").Delay(_slow);
        var steps = 0;
        cluster.OnStep = () =>
            cluster.Send(cluster.Staying[steps++ % 4], 0, steps % 16 == 0 ? EntityKind.Persistent : EntityKind.Plain);
        var coordinator = cluster.Network["a"].System.ActorSelection(
            $"/system/sharding/{DeployedCluster.Type}Coordinator/singleton/coordinator");
        var actor = (ActorRefWithCell)await cluster.Network.Until(
            coordinator.ResolveOne(TimeSpan.FromMinutes(1)), TimeSpan.FromMinutes(1));

        _placement.MoveTo("c");
        Assert.True(await cluster.Pass(TimeSpan.FromSeconds(5), () => actor.Children.Any()));
        await cluster.Pass(TimeSpan.FromMilliseconds(milliseconds));
        if (killsCoordinator)
            actor.Stop();
        await cluster.Pass(TimeSpan.FromSeconds(killsCoordinator ? 15 : 5));

        Assert.Empty(cluster.Network.Lives.Duplicates);
        _placement.MoveTo(cluster.ActorsOn("c") is [] ? "b" : "c");
        await cluster.Settle();
        cluster.Forgive();
        cluster.Staying.ForEach(node => cluster.Send(node, 0, EntityKind.Plain));
        Assert.Empty(await cluster.Settle());
        Assert.Empty(cluster.Network.Lives.Duplicates);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_entity_that_does_not_finish_is_named_and_the_shard_moves()
    {
        using var metrics = new CollectedMetrics();

        // Metrics only tell nodes apart by their addresses, and other specs run at the same time.
        _placement.MoveTo(_owner = "unfinished");
        await using var cluster = await Start(LongWaits);
        cluster.Database.Delay = TimeSpan.FromMinutes(1);
        cluster.Send("p", 0, EntityKind.Stashing, count: 2);
        var start = cluster.Network.Elapsed;

        await Move(cluster);

        Assert.InRange((cluster.Network.Elapsed - start).TotalSeconds, 3, 6);
        Assert.Contains(
            "unfinished: orders: /system/sharding/orders/0/0-Stashing was stopped before it had finished (unread messages: 1,",
            Assert.Single(cluster.Warnings));
        Assert.Equal([1], metrics.Recorded("actorudp.handoff.timeouts", cluster.Network[_owner].Address));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_region_does_not_wait_until_the_coordinator_has_stored_the_moves_of_all_its_shards()
    {
        await using var cluster = await Start("");
        for (var shard = 1; shard < 100; shard++)
            cluster.Send("p", shard, EntityKind.Plain);
        Assert.Empty(await cluster.Settle());
        cluster.Network.Between("a", "c").Delay(TimeSpan.FromMilliseconds(10));

        cluster.Leave("b");
        await cluster.AllHaveLeft();

        Assert.DoesNotContain(cluster.Warnings, line => line.Contains("This region stops", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_shard_that_returns_to_its_owner_starts_at_once()
    {
        await using var cluster = await Start("akka.cluster.sharding.retry-interval = 3 s");
        _placement.MoveTo("c");
        cluster.Network.OneWay("p", "a").Delay(TimeSpan.FromSeconds(2));
        await cluster.Pass(TimeSpan.FromSeconds(1.1));
        _placement.MoveTo("b");
        cluster.OnStep = () => cluster.Send("b", 0, EntityKind.Persistent);
        await cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Empty(await cluster.Settle());
        Assert.InRange(cluster.LongestWait.TotalSeconds, 0, 0.5);
        Assert.Empty(cluster.Network.Lives.Duplicates);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_region_reports_late_that_its_shard_has_stopped_and_that_only_counts_if_the_move_has_timed_out()
    {
        await using var cluster = await Start("akka.cluster.sharding.handoff-timeout = 500 ms");
        var (first, owner) = (cluster.Network["a"].System, cluster.Network["b"]);
        var path = $"{Cluster.Get(first).SelfAddress}/system/sharding/{DeployedCluster.Type}Coordinator/singleton/coordinator";
        var coordinator = (ActorRefWithCell)await cluster.Network.Until(
            first.ActorSelection(path).ResolveOne(TimeSpan.FromMinutes(1)), TimeSpan.FromMinutes(1));
        var stopped = Type.GetType("Akka.Cluster.Sharding.ShardCoordinator+ShardStopped, Akka.Cluster.Sharding")!;
        cluster.Network.OneWay("p", "a").Delay(TimeSpan.FromMilliseconds(100));

        // The move is completed, and gives the shard back.
        await MoveOnce(to: "b");
        _placement.MoveTo("c");
        owner.System.ActorSelection(path).Tell(Activator.CreateInstance(stopped, "0"), cluster.RegionOf("b"));
        await cluster.Pass(_slow);
        await ExpectNoEntityOn("c");

        // The entity needs longer than the move may take.
        await cluster.Pass(TimeSpan.FromSeconds(10));
        cluster.Database.Delay = TimeSpan.FromSeconds(2.5);
        cluster.Send("b", 0, EntityKind.Persistent);
        await MoveOnce(to: "c");
        await cluster.Pass(TimeSpan.FromSeconds(3));
        await cluster.Settle();
        cluster.Forgive();
        await ExpectNoEntityOn("b");
        Assert.Contains(cluster.Warnings, line => line.Contains("deallocation didn't complete", StringComparison.Ordinal));

        async Task MoveOnce(string to)
        {
            _placement.MoveTo("c");
            _placement.Rebalances = true;
            Assert.True(await cluster.Pass(TimeSpan.FromSeconds(5), () => coordinator.Children.Any()));
            _placement.Rebalances = false;
            _placement.MoveTo(to);
            await cluster.Pass(TimeSpan.FromSeconds(1));
        }

        async Task ExpectNoEntityOn(string node)
        {
            cluster.Staying.ForEach(sender => cluster.Send(sender, 0, EntityKind.Plain));
            Assert.Empty(await cluster.Settle());
            Assert.Empty(cluster.Network.Lives.Duplicates);
            Assert.Empty(cluster.ActorsOn(node));
        }
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(Off, false)]
    public async Task A_region_waits_only_for_an_owner_with_the_feature(string ownersSettings, bool waits)
    {
        await using var cluster = new DeployedCluster(1, "") { Placement = _placement };
        await cluster.Start("a", "c", "p");
        await cluster.Join("b", ownersSettings);
        await Warm(cluster);

        cluster.Network.OneWay("p", "b").Blackhole();
        await Move(cluster);

        Assert.Equal(
            waits, cluster.Warnings.Any(line => line.Contains("p: ordersProxy: The owner of shard 0", StringComparison.Ordinal)));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("actor-udp.traces = on")]
    [InlineData("akka.actor.serialize-messages = on")]
    [InlineData("akka.cluster.sharding.state-store-mode = persistence")]
    [InlineData("akka.actor.default-mailbox.mailbox-type = \"Akka.Dispatch.UnboundedDequeBasedMailbox\"")]
    public Task It_works_with_other_settings(string setting) => Check(isOn: true, setting, async cluster =>
    {
        using var trace = new System.Diagnostics.Activity("request").Start();
        cluster.Network.OneWay("p", "b").Delay(_slow);
        cluster.OnStep = () => cluster.Send("p", 0, EntityKind.Persistent);
        await Move(cluster);
    });

    private async Task Warm(DeployedCluster cluster)
    {
        await cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Staying.ForEach(node => cluster.Send(node, 0, EntityKind.Plain));
        Assert.Empty(await cluster.Settle());
        Assert.NotEmpty(cluster.ActorsOn(_owner));
    }

    private async Task<DeployedCluster> Start(string settings)
    {
        var cluster = new DeployedCluster(1, settings) { Placement = _placement };
        await cluster.Start("a", _owner, "c", "p");
        await Warm(cluster);
        return cluster;
    }

    private async Task Check(bool isOn, string settings, Func<DeployedCluster, Task> scenario)
    {
        await using var cluster = await Start(isOn ? settings : $"{settings}\n{Off}");

        await scenario(cluster);

        var faults = await cluster.Settle();
        Assert.True(
            isOn == faults is [], isOn ? string.Join('\n', faults.Take(5).Concat(cluster.Warnings)) : "Akka loses nothing.");
        if (isOn)
            Assert.Empty(cluster.Network.Lives.Duplicates);
    }

    private async Task Move(DeployedCluster cluster)
    {
        _placement.MoveTo("c");
        Assert.True(
            await cluster.Pass(TimeSpan.FromSeconds(10), () => cluster.ActorsOn(_owner) is []),
            "It doesn't move.");
        await cluster.Pass(TimeSpan.FromSeconds(1));
    }
}
