using System.Collections.Concurrent;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.TestKit;

/// <summary>A large message delays only its own shard or caller, and the messages of each shard stay in order.</summary>
public sealed class ShardLanesSpec : IAsyncLifetime
{
    private const int Shards = 20;
    private const int Large = 1_000_000;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);
    private static readonly IMessageExtractor _extractor = new Extractor();

    private readonly ConcurrentQueue<Parcel> _received = new();
    private SimulatedNetwork _network = null!;
    private IActorRef _proxy = null!;

    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range((int)SpecSeed.Value, 6)];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Other_shards_and_callers_do_not_wait_but_fences_and_later_answers_do()
    {
        await StartAsync(seed: 1);
        _network.Everywhere().Delay(TimeSpan.FromMilliseconds(1)).Throttle(2_000_000, queue: 20_000);

        foreach (var parcel in (Parcel[])[new(0, 0, new string('x', Large)), new(0, 0, Wanted: Large)])
        {
            var large = _proxy.Ask<string>(parcel);
            await _network.Advance(TimeSpan.FromMilliseconds(20));
            await AskAsync(Enumerable.Range(0, 100).Select(i => 1 + (i % (Shards - 1))));
            Assert.False(large.IsCompleted);

            // The entity sends a small answer behind the large one.
            Assert.Equal(parcel.Wanted, (await _network.Until(large, _limit)).Length);
        }

        // The shard of a message that no region forwards isn't known.
        var selection = _network["client"].System.ActorSelection("akka.tcp://shop@first:9000/system/sharding/parcels");
        foreach (var region in (ICanTell[])[selection, await _network.Until(selection.ResolveOne(_limit), _limit)])
        {
            _received.Clear();
            _proxy.Tell(new Parcel(1, 1, new string('x', Large)));
            await _network.Advance(TimeSpan.FromMilliseconds(20));
            region.Tell(new Parcel(1, 2), ActorRefs.NoSender);
            _proxy.Tell(new Parcel(1, 3, new string('x', Large / 10)));
            await _network.Until(() => _received.Count == 3, _limit);
            Assert.Equal([1, 2, 3], _received.Select(parcel => parcel.Number));
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Seeds))]
    public async Task Each_shard_keeps_its_order_with_mixed_sizes_lost_packets_and_moving_shards(int seed)
    {
        var random = new Random(seed);

        // With few lanes, shards share a side lane. With short queues, barriers wait in the backlog.
        await StartAsync(seed, $"actor-udp.ordinary-lanes = {(seed % 3 == 0 ? 4 : 16)}\n"
            + (seed % 2 == 0 ? "actor-udp.send-queue.ordinary = 256 KiB" : ""));
        _network.Everywhere().Delay(TimeSpan.FromMilliseconds(2)).Throttle(20_000_000).Lose(0.03).Reorder(0.03);
        var (joins, leaves, sent) = (random.Next(50), random.Next(200, 250), new int[Shards]);
        for (var step = 0; step < 400; step++)
        {
            if (step == joins)
                StartHost("second");
            if (step == leaves)
                _ = Cluster.Get(_network["first"].System).LeaveAsync();
            await _network.AtOnce(() =>
            {
                // A burst needs several turns of the shards' queues.
                for (var count = random.Next(100) == 0 ? 600 : random.Next(30); count > 0; count--)
                {
                    var (shard, size) = (random.Next(Shards), random.Next(30) == 0 ? random.Next(200_000) : random.Next(200));
                    _proxy.Tell(new Parcel(shard, ++sent[shard], new string('x', size)));
                }
            });

            // In long pauses, shards return from their side lanes.
            await _network.Advance(TimeSpan.FromMilliseconds(step % 100 is 90 or 91 ? 6_000 : random.Next(50)));
        }
        await AskAsync(Enumerable.Range(0, Shards));

        Assert.NotEqual(MemberStatus.Up, Cluster.Get(_network["first"].System).SelfMember.Status);
        var numbers = _received.Where(parcel => parcel.Number > 0).ToLookup(parcel => parcel.Shard, parcel => parcel.Number);
        Assert.All(Enumerable.Range(0, Shards), shard => Assert.Equal(Enumerable.Range(1, sent[shard]), numbers[shard]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_shard_does_not_move_before_messages_that_wait_for_the_first_connection_to_its_node()
    {
        await StartAsync(seed: 1);
        StartHost("second");
        await _network.Advance(TimeSpan.FromSeconds(10));
        await AskAsync(Enumerable.Range(0, Shards));
        var late = ClusterSharding.Get(StartNode("late", "")).StartProxy("parcels", "host", _extractor);
        var link = _network.Between("late", "second");
        link.Blackhole();
        _received.Clear();

        await SendAsync(1);
        await _network.Until(() => !_received.IsEmpty, _limit);
        await _network.Advance(TimeSpan.FromMilliseconds(100));
        Assert.InRange(_received.Count, 1, Shards - 1);
        _ = CoordinatedShutdown.Get(_network["second"].System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await _network.Advance(TimeSpan.FromMilliseconds(300));
        await SendAsync(2);
        await _network.Advance(TimeSpan.FromMilliseconds(300));
        link.Heal();
        await _network.Advance(TimeSpan.FromSeconds(10));

        var numbers = _received.ToLookup(parcel => parcel.Shard, parcel => parcel.Number);
        Assert.All(Enumerable.Range(0, Shards), shard => Assert.Equal([1, 2], numbers[shard]));

        Task SendAsync(int number) => _network.AtOnce(() =>
        {
            for (var shard = 0; shard < Shards; shard++)
                late.Tell(new Parcel(shard, number));
        });
    }

    private async Task StartAsync(int seed, string settings = "")
    {
        _network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
        StartHost("first");
        _proxy = ClusterSharding.Get(StartNode("client", settings)).StartProxy("parcels", "host", _extractor);
        await AskAsync(Enumerable.Range(0, Shards));
    }

    private Task<string[]> AskAsync(IEnumerable<int> shards) =>
        _network.Until(Task.WhenAll(shards.Select(shard => _proxy.Ask<string>(new Parcel(shard, 0)))), _limit);

    private void StartHost(string name)
    {
        var system = StartNode(name, "akka.cluster.roles = [host]");
        ClusterSharding.Get(system).Start(
            "parcels", Props.Create(() => new Entity(_received)), ClusterShardingSettings.Create(system), _extractor);
    }

    private ActorSystem StartNode(string name, string settings) => _network.CreateNode(name, $$"""
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://shop@first:9000"]
        akka.cluster.sharding { role = host, state-store-mode = ddata, rebalance-interval = 1 s }
        {{settings}}
        """).System;

    /// <summary>A request for an answer with some length if its number is 0.</summary>
    private sealed record Parcel(int Shard, int Number, string Text = "", int Wanted = 0);

    private sealed class Extractor() : HashCodeMessageExtractor(Shards)
    {
        public override string EntityId(object message) => $"{(message as Parcel)?.Shard ?? 0}";

        public override string ShardId(string entityId, object? messageHint = null) => entityId;
    }

    private sealed class Entity(ConcurrentQueue<Parcel> received) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var parcel = (Parcel)message;
            received.Enqueue(parcel with { Text = "" });
            if (parcel.Wanted > 0)
                Sender.Tell(new string('x', parcel.Wanted));
            if (parcel.Number == 0)
                Sender.Tell("");
        }
    }
}
