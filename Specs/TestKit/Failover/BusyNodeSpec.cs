using System.Reflection;
using ActorUdp.Remote;
using ActorUdp.Remote.Liveness;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Remote;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary><c>busy-node-patience</c>, and what the log says about late heartbeats. Akka's own times apply.</summary>
public sealed class BusyNodeSpec : NetworkSpec
{
    private static readonly string _patient = AkkasTimes.Settings + ShopCluster.Patient;

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("c", 10)]
    [InlineData("a", 50)]
    [InlineData("abc", 20)]
    public async Task Blocked_nodes_stay_reachable(string blocked, int seconds)
    {
        await using var shop = await ShopCluster.Start(3, _patient);

        await Block(shop, blocked, seconds);

        Assert.InRange(await shop.AllAnswer(), S(0), S(1));
        await shop.Pass(S(30));
        Assert.Empty(shop.Events<ClusterEvent.UnreachableMember>());
        Assert.All(shop.Running, node => Assert.Equal(3, shop[node.Name].State.Members.Count));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Without_the_setting_a_blocked_node_is_suspected_and_the_log_says_why()
    {
        using var metrics = new CollectedMetrics();
        await using var shop = new ShopCluster(seed: 1, AkkasTimes.Settings);

        // Metrics only tell nodes apart by their addresses, and other specs block a node "c" at the same time.
        await shop.Start(3, order: "abz");

        shop.Network.Block("z");
        await shop.Pass(S(8));
        Assert.NotEmpty(shop["a"].State.Unreachable);
        Assert.Equal(RemotePeerState.Busy, StateOf(shop, "z"));
        Assert.Contains(
            shop.Network["a"].Udp.Core.Services.Remoting!.Members, member => member is { State: "Busy", IsUnreachable: true });
        shop.Network.Resume("z");
        await shop.Pass(S(5));

        Assert.Contains(
            "its thread pool has been blocked", Assert.Single(shop.Warnings("a", "z:9000 is busy")), StringComparison.Ordinal);
        Assert.Single(shop.Warnings("z", "This node has stalled: the thread pool was blocked for at least 7."));
        Assert.Empty(
            shop.Warnings("z", " is busy").Concat(shop.Warnings("z", " is silent")).Concat(shop.Warnings("a", " is silent")));
        Assert.Equal(7, metrics.Read("actorudp.stall.time", shop.Network["z"].Address, "thread_pool"));
        Assert.Equal(RemotePeerState.Responsive, StateOf(shop, "z"));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("pause", "It says that its whole process was paused for at least 7.")]
    [InlineData("cable", "its process ran all the time, so check the network")]
    public async Task The_log_tells_a_pause_from_a_dropped_link(string fault, string line)
    {
        await using var shop = await ShopCluster.Start(3, AkkasTimes.Settings);

        Cause(shop, fault);
        await shop.Pass(S(8));
        Assert.Equal(RemotePeerState.Silent, StateOf(shop, "c"));
        shop.Network.HealAll();
        shop.Network.Resume("c");
        await shop.Pass(S(5));

        Assert.Single(shop.Warnings("a", "c:9000 is silent"));
        Assert.Contains(line, Assert.Single(shop.Warnings("a", "c:9000 is responsive again")), StringComparison.Ordinal);
        Assert.Equal(fault == "pause" ? 1 : 0, shop.Warnings("c", "This node has stalled: the whole process was paused").Length);
        Assert.Equal(fault == "pause" ? 0 : 2, shop.Warnings("c", " is silent").Length);
        Assert.Empty(shop.Warnings("a", " is busy").Concat(shop.Warnings("c", " is busy")));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_log_says_that_a_crashed_node_has_ended()
    {
        await using var shop = await ShopCluster.Start(3, _patient);

        await shop.Crash("c");
        await shop.Pass(S(8));

        Assert.Equal(RemotePeerState.Ended, StateOf(shop, "c"));
        Assert.Single(shop.Warnings("a", "c:9000 has ended: nobody listens at its port"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_that_stays_blocked_is_removed_and_ends_when_it_wakes_up()
    {
        await using var shop = await ShopCluster.Start(3, _patient);

        shop.Network.Block("c");
        await shop.Pass(S(59));
        Assert.Empty(shop["a"].State.Unreachable);
        Assert.True(await shop.Pass(S(30), () => shop.StatusOf("c", "a") is null));
        await shop.AllAnswer();
        shop.Network.Resume("c");

        Assert.True(await shop.Pass(S(3), () => shop.ActorsOn("c") is []));
        Assert.Single(shop.Warnings("a", "in spite of actor-udp.busy-node-patience: its heartbeats have been missing for 60."));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("pause")]
    [InlineData("cable")]
    [InlineData("to c")]
    [InlineData("from c")]
    public async Task Other_faults_are_suspected_at_Akkas_time(string fault)
    {
        await using var shop = await ShopCluster.Start(3, _patient);

        // A stall that has just ended is no reason for patience after the answers have stopped.
        await Block(shop, "c", 2);
        await shop.Pass(S(1.5));
        Cause(shop, fault);
        var (detectors, address) = (shop["a"].FailureDetector, shop["c"].SelfAddress);
        var detector = (PatientDetector)DetectorOf(shop, "c");

        Assert.True(await shop.Pass(S(8), () => detector.IsOverdue));
        Assert.False(detectors.IsAvailable(address));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Patience_ends_soon_when_a_blocked_node_is_cut_off()
    {
        await using var shop = await ShopCluster.Start(3, _patient);
        shop.Network.Block("c");
        await shop.Pass(S(10));

        shop.Network.Isolate("c");
        shop.Network.Resume("c");
        await shop.Pass(S(4.1));

        Assert.Equal((1, 2), (shop["a"].State.Unreachable.Count, shop["c"].State.Unreachable.Count));
    }

    /// <summary>Each would count the blocked node for its side, down the other one, and later win the tie against it.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Two_nodes_that_cannot_reach_each_other_do_not_both_count_on_a_blocked_one()
    {
        await using var shop = await ShopCluster.Start(3, _patient);
        shop.Network.Block("c");
        await shop.Pass(S(10));

        shop.Network.Between("a", "b").Blackhole();
        await shop.Pass(S(130));

        Assert.Null(shop.FirstTwice);
        Assert.False(shop.Network["a"].IsRunning && shop.Network["b"].IsRunning);
        Assert.Single(shop.Warnings("a", "the members that work are no majority"));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a")]
    [InlineData("c")]
    public async Task Both_nodes_need_the_setting(string without)
    {
        await using var shop = new ShopCluster(seed: 1, AkkasTimes.Settings);
        await shop.Start(3, name => name == without ? "" : ShopCluster.Patient);

        shop.Network.Block("c");
        await shop.Pass(S(7));

        Assert.False(shop["a"].FailureDetector.IsAvailable(shop["c"].SelfAddress));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_that_joins_meanwhile_waits()
    {
        await using var shop = await ShopCluster.Start(3, _patient);
        shop.Network.Block("c");
        await shop.Pass(S(5));

        shop.Join("j");
        await shop.Pass(S(40));
        Assert.Single(shop.Warnings("j", "another member says that its thread pool is blocked"));
        shop.Network.Resume("c");

        Assert.True(await shop.Pass(S(10), () => shop.IsUp("j")));
        await shop.Pass(S(10));
        Assert.Empty(shop.Events<ClusterEvent.UnreachableMember>());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("c", "e", 10)]
    [InlineData("c", "e", 45)]
    [InlineData("a", "e", 45)]
    [InlineData("b", "a", 10)]
    [InlineData("b", "a", 45)]
    [InlineData("c", "a", 45)]
    public async Task After_a_crash_work_continues_when_the_blocked_node_wakes_up(string blocked, string victim, int seconds)
    {
        await using var shop = await ShopCluster.Start(5, _patient + ShopCluster.On);
        Assert.All(shop.Network["d"].Udp.Core.Services.Remoting!.Members, member => Assert.Equal("ready", member.Failover));
        shop.Network.Block(blocked);
        await shop.Pass(S(5));
        Assert.Contains(
            shop.Network["d"].Udp.Core.Services.Remoting!.Members, member => member.Failover == $"waits for {blocked}:9000");

        await shop.Crash(victim);
        await shop.Pass(S(seconds));
        shop.Network.Resume(blocked);

        Assert.InRange(await shop.AllAnswer(), S(0), S(3));
        Assert.Equal(4, shop.Running.Count());
        Assert.Null(shop.FirstTwice);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a", true)]
    [InlineData("b", true)]
    [InlineData("b", false)]
    public async Task Remote_death_watch_is_patient_too(string blocked, bool isOn)
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var settings = $"akka.actor.provider = remote\n{(isOn ? ShopCluster.Patient : "")}";
        var (a, b) = (network.CreateNode("a", settings), network.CreateNode("b", settings));
        var watched = b.System.ActorOf(Props.Empty, "watched")
            .Path.ToSerializationFormatWithAddress(new("akka.tcp", "b", "b", 9000));
        var ended = ((ExtendedActorSystem)a.System).Provider.ResolveActorRef(watched).WatchAsync();
        await network.Advance(S(10));

        network.Block(blocked);
        await network.Advance(S(40));
        network.Resume(blocked);
        await network.Advance(S(20));

        Assert.Equal(isOn, !NodeWiring.Of(a.System)!.Quarantines.IsBlocked(b.Address, AddressUidExtension.Uid(b.System)));
        Assert.True(!isOn || !ended.IsCompleted);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_failure_detector_of_an_application_is_left_alone()
    {
        var type = typeof(OwnDetector);
        var own = $"akka.cluster.failure-detector.implementation-class = \"{type.FullName}, {type.Assembly.GetName().Name}\"";
        await using var shop = await ShopCluster.Start(3, _patient + own);

        Assert.IsType<OwnDetector>(DetectorOf(shop, "c"));
        shop.Network.Block("c");
        await shop.Pass(S(4));

        Assert.Single(shop.Warnings("a", "c:9000 is busy"));
    }

    private static async Task Block(ShopCluster shop, string names, int seconds)
    {
        foreach (var name in names)
            shop.Network.Block($"{name}");
        await shop.Pass(S(seconds));
        foreach (var name in names)
            shop.Network.Resume($"{name}");
    }

    private static void Cause(ShopCluster shop, string fault)
    {
        if (fault == "pause")
            shop.Network.Pause("c");
        else if (fault == "cable")
            shop.Network.Isolate("c");
        else
            (fault == "to c" ? shop.Network.OneWay("a", "c") : shop.Network.OneWay("c", "a")).Blackhole();
    }

    private static object DetectorOf(ShopCluster shop, string name) => typeof(DefaultFailureDetectorRegistry<Address>)
        .GetMethod("GetFailureDetector", BindingFlags.Instance | BindingFlags.NonPublic)!
        .Invoke(shop["a"].FailureDetector, [shop[name].SelfAddress])!;

    private static RemotePeerState StateOf(ShopCluster shop, string name) =>
        RemotePeerStatus.Of(shop.Network["a"].System).Single(peer => peer.Address.Host == name).State;

    private sealed class OwnDetector(Config config, EventStream events) : PhiAccrualFailureDetector(config, events)
    {
        public override bool IsAvailable => true;
    }
}
