using System.Collections.Concurrent;
using ActorUdp.Remote;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Statistics;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>
/// Node b sends numbers to the singleton and to an entity of node a, and a stops responding. Each entity has a shard.
/// </summary>
public sealed class HeldMessagesSpec : IAsyncLifetime
{
    private const string Singleton = "singleton", Long = "actor-udp.hold-messages = on";

    private static readonly TimeSpan _noticed = TimeSpan.FromMilliseconds(200);

    private readonly SimulatedNetwork _network = new(seed: 1, SimulatedTime.Virtual, TimeSpan.FromMinutes(2));
    private readonly ConcurrentQueue<(string Node, Numbered Message)> _handled = new();
    private readonly ConcurrentQueue<string> _warnings = new();
    private IActorRef _region = null!, _proxy = null!;
    private string _entity = "", _bystander = "";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _network.Nodes.Where(node => node.IsRunning).ToArray())
            await _network.Crash(node.Name);
        _network.ReadReports();
        await _network.DisposeAsync();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("on", 1_500)]
    [InlineData("off", 0)]
    [InlineData("auto", 0)]
    [InlineData("auto, actor-udp.fast-failover = on", 0)]
    public async Task They_reach_the_next_home_in_order_but_requests_that_have_ended_do_not(string setting, int count)
    {
        await StartAndCutOff($"akka.cluster.singleton-proxy.buffer-size = 2000, actor-udp.hold-messages = {setting}");
        await _network.Crash("a");

        await Send(1_500);
        using var caller = new CancellationTokenSource();
        Task[] requests = [];
        await _network.AtOnce(() => requests =
            [_region.Ask(new Numbered(_entity, -1), caller.Token), _proxy.Ask(new Numbered(Singleton, -1), caller.Token)]);
        await _network.Advance(_noticed);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(requests));

        // Akka removes their callers on the thread pool, for which virtual time doesn't wait.
        var callers = StatisticsInternals.CallersOf(_network["b"].System)!;
        await Eventually.Holds(
            () => !callers.Values.Any(open => open is IRequest { Answer.IsCanceled: true }), () => "a caller stays");
        await _network.Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(Enumerable.Range(1, count), HandledBy(_entity));
        Assert.Equal(Enumerable.Range(1, count), HandledBy(Singleton));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0, 0)]
    [InlineData(20, 5)]
    [InlineData(20, 30)]
    public async Task They_only_get_the_room_that_later_messages_leave_in_the_buffers_of_Akka(int size, int later)
    {
        const int Held = 50;
        var ofRegion = Math.Max(size, 10);
        await StartAndCutOff(
            $"{Long}, akka.cluster {{ singleton-proxy.buffer-size = {size}, sharding.buffer-size = {ofRegion} }}");
        await _network.Crash("a");
        await Send(Held);
        await _network.Until(() => Cluster.Get(_network["b"].System).State.Members.Count == 2, TimeSpan.FromMinutes(1));
        await _network.Advance(TimeSpan.FromSeconds(5));

        await SendFrom(Held + 1, later, _entity, Singleton);
        await _network.Advance(TimeSpan.FromSeconds(30));

        // A proxy drops its oldest messages, and a region refuses new ones.
        Assert.Equal(Enumerable.Range(1, Held + later).TakeLast(size), HandledBy(Singleton));
        Assert.Equal(Enumerable.Range(1, Held + Math.Min(later, ofRegion)).TakeLast(ofRegion), HandledBy(_entity));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task They_also_give_way_to_messages_that_were_buffered_since_an_earlier_outage()
    {
        const int Size = 20, Buffered = 10, Held = 15;
        await StartAndCutOff($"{Long}, akka.cluster.sharding.buffer-size = {Size}");
        await Send(1, _entity);
        _network.HealAll();
        await _network.Advance(TimeSpan.FromSeconds(5));
        await _network.Crash("a");
        await _network.Advance(_noticed);

        // The coordinator has ended, too, so a new shard gets no home.
        await Send(Buffered, "new");
        await SendFrom(2, Held, _entity);
        await _network.Advance(TimeSpan.FromSeconds(70));

        Assert.Equal(Enumerable.Range(1, Buffered), HandledBy("new"));
        Assert.Equal([0, 1, .. Enumerable.Range(2, Held).TakeLast(Size - Buffered)], HandledBy(_entity));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task They_use_a_limited_part_of_the_memory()
    {
        const int Messages = 1_000;
        await StartAndCutOff();
        await _network.Crash("a");
        var document = new byte[GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16 / (Messages - 3)];

        await _network.AtOnce(() => Enumerable.Repeat(document, Messages).ToList().ForEach(_proxy.Tell));
        await _network.Advance(_noticed);

        Assert.InRange(NodeWiring.Of(_network["b"].System)!.Cluster!.HeldMessages, Messages / 2, Messages - 3);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_fast_failover_they_arrive_soon_although_a_new_shard_is_used()
    {
        await StartAll("actor-udp.fast-failover = on");
        await _network.Crash("c");
        await _network.Advance(TimeSpan.FromMilliseconds(20));

        await Send(3, "new", _bystander);
        await _network.Advance(TimeSpan.FromSeconds(1.5));

        Assert.Equal([1, 2, 3], HandledBy("new"));
        Assert.Equal([1, 2, 3], HandledBy(_bystander));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Long)]
    [InlineData("actor-udp.fast-failover = on")]
    [InlineData($"{Long}, akka.cluster {{ singleton-proxy.buffer-size = 0, sharding.buffer-size = 10 }}")]
    [InlineData($"{Long}, akka.cluster {{ singleton-proxy.buffer-size = 30, sharding.buffer-size = 30 }}")]
    public async Task They_go_on_when_the_node_responds_again(string settings)
    {
        await StartAndCutOff(settings);
        await Send(100);

        _network.HealAll();
        await _network.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(Enumerable.Range(0, 101), HandledBy(_entity));
        Assert.Equal(Enumerable.Range(0, 101), HandledBy(Singleton));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task They_go_on_when_the_region_and_the_proxy_are_stopped()
    {
        await StartAndCutOff();
        await Send(100);

        await _network.AtOnce(() => Array.ForEach([_region, _proxy], _network["b"].System.Stop));
        _network.HealAll();
        await _network.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(Enumerable.Range(0, 101), HandledBy(_entity));
        Assert.Equal(Enumerable.Range(0, 101), HandledBy(Singleton));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task They_go_on_when_the_sender_leaves()
    {
        await StartAndCutOff();
        await Send(100);

        await _network.AtOnce(
            () => _ = CoordinatedShutdown.Get(_network["b"].System).Run(CoordinatedShutdown.ClrExitReason.Instance));
        _network.HealAll();
        await _network.Advance(TimeSpan.FromSeconds(20));

        Assert.Equal(Enumerable.Range(0, 101), HandledBy(_entity));
        Assert.Equal(Enumerable.Range(0, 101), HandledBy(Singleton));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task At_the_limit_they_go_on_in_order_and_other_shards_keep_working()
    {
        const int Count = 55_000;
        await StartAndCutOff($"{Long}, akka.cluster.sharding.buffer-size = 50000");

        await Send(Count, _entity);
        await Send(1, _bystander);

        Assert.Equal([1], HandledBy(_bystander));
        Assert.Contains(_warnings, warning => warning.Contains("its limit of 50000 messages", StringComparison.Ordinal));
        _network.HealAll();
        await _network.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(Enumerable.Range(0, Count + 1), HandledBy(_entity));
    }

    private IEnumerable<int> HandledBy(string actor) =>
        _handled.Where(one => one.Message.To == actor).Select(one => one.Message.Number);

    private async Task StartAll(string settings)
    {
        foreach (var name in (string[])["a", "b", "c"])
        {
            _network.Alone(() => Start(name, settings));
            await _network.Until(
                () => Cluster.Get(_network[name].System).SelfMember.Status == MemberStatus.Up, TimeSpan.FromSeconds(30));
        }
        await _network.Advance(TimeSpan.FromSeconds(5));
        await Send(1, "x", "y", "z");
        await _network.Advance(TimeSpan.FromSeconds(1));
        (_entity, _bystander) =
            (_handled.First(one => one.Node == "a").Message.To, _handled.First(one => one.Node == "c").Message.To);
        _handled.Clear();
    }

    /// <summary>Number 0 is on its way when node a is cut off.</summary>
    private async Task StartAndCutOff(string settings = Long)
    {
        await StartAll(settings);
        _network.Isolate("a");
        await _network.AtOnce(() => Array.ForEach([_entity, Singleton], actor => Tell(actor, 0)));
        await _network.Advance(_noticed);
    }

    private Task Send(int count, params string[] actors) => SendFrom(1, count, actors);

    private async Task SendFrom(int first, int count, params string[] actors)
    {
        await _network.AtOnce(() =>
        {
            foreach (var number in Enumerable.Range(first, count))
                Array.ForEach(actors is [] ? [_entity, Singleton] : actors, actor => Tell(actor, number));
        });
        await _network.Advance(_noticed);
    }

    private void Tell(string actor, int number) =>
        (actor == Singleton ? _proxy : _region).Tell(new Numbered(actor, number), ActorRefs.NoSender);

    private void Start(string name, string settings)
    {
        var system = _network.CreateNode(name, $$"""
            akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
            akka.cluster.seed-nodes = ["akka.tcp://cluster@a:9000"]
            akka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }
            {{settings}}
            """).System;
        var props = Props.Create(() => new Recorder(name, _handled));
        var extractor = HashCodeMessageExtractor.Create(1_000, message => (message as Numbered)?.To);
        var region = ClusterSharding.Get(system).Start("numbers", props, ClusterShardingSettings.Create(system), extractor);
        system.ActorOf(ClusterSingletonManager.Props(props, ClusterSingletonManagerSettings.Create(system)), "manager");
        system.EventStream.Subscribe(
            system.ActorOf(Props.Create(() => new WarningRecorder(_warnings))), typeof(Akka.Event.Warning));
        if (name == "b")
        {
            _region = region;
            _proxy = system.ActorOf(ClusterSingletonProxy.Props("/user/manager", ClusterSingletonProxySettings.Create(system)));
        }
    }

    private sealed record Numbered(string To, int Number);

    private sealed class WarningRecorder(ConcurrentQueue<string> warnings) : UntypedActor
    {
        protected override void OnReceive(object message) => warnings.Enqueue($"{message}");
    }

    private sealed class Recorder(string node, ConcurrentQueue<(string, Numbered)> handled) : UntypedActor
    {
        protected override void OnReceive(object message) => handled.Enqueue((node, (Numbered)message));
    }
}
