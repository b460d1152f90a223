using System.Collections.Concurrent;
using System.Collections.Immutable;
using ActorUdp.Remote.Messages;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.Remote;

/// <summary>Like the random spec in <c>ShardLanesSpec</c>, but with real threads, so that serializers can be slow.</summary>
[Trait("Category", "Slow")]
public sealed class ShardOrderSpec
{
    private const int Shards = 12, Moves = 12;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(ObservedSerializer.Settings)]
    [InlineData(ObservedSerializer.ParallelSettings)]
    public async Task Each_shard_keeps_its_order_with_mixed_sizes_slow_serializers_overload_and_moves(string serializer)
    {
        var random = new Random((int)SpecSeed.Value);
        var settings = $"{serializer}\nactor-udp {{ ordinary-lanes = {2 << random.Next(4)}, send-queue.ordinary = 256 KiB }}";
        await using RemoteNode first = Start(settings), second = Start(settings);
        var (received, strategy) = (new ConcurrentQueue<(string Shard, int Number)>(), new Swapping());
        var regions = new List<IActorRef>();
        foreach (var node in (RemoteNode[])[first, second])
        {
            ObservedSerializer.Observer.Of(node.System).Serializing = message => Delay(message.Number % 211 == 0);
            ObservedSerializer.Observer.Of(node.System).Deserializing = message => Delay(message.Number % 223 == 0);
            regions.Add(await ClusterSharding.Get(node.System).StartAsync(
                "entities", id => Props.Create(() => new Entity(id, received)), ClusterShardingSettings.Create(node.System),
                new Extractor(), strategy, PoisonPill.Instance));
            await Cluster.Get(node.System).JoinAsync(first.Address).WaitAsync(_timeout);
        }

        // Each shard has one sender. A burst is larger than a turn of the queues, and than the send queue.
        var sent = new List<(string Shard, int Number)>();
        while (strategy.Allocations < Shards + Moves)
        {
            Assert.InRange(sent.Count, 0, 5_000_000);
            for (var count = random.Next(2_000); count > 0; count--)
            {
                var shard = random.Next(Shards);
                var size = random.Next(100) == 0 ? random.Next(2 * SideLanes.LargeMessage) : random.Next(200);
                regions[shard % 2].Tell(new ShardingEnvelope($"{shard}", new Numbered(new string('x', size), sent.Count)));
                sent.Add(($"{shard}", sent.Count));
            }
            await Arrived(sent.Count - 2_000);
        }
        await Arrived(sent.Count);

        Assert.Equal(sent.OrderBy(one => one.Shard), received.OrderBy(one => one.Shard));

        Task Arrived(int count) => Eventually.Holds(() => received.Count >= count, () => $"{received.Count} of {count} arrived.");
    }

    private static void Delay(bool isSlow)
    {
        if (isSlow)
            Thread.Sleep(15);
    }

    private static RemoteNode Start(string settings) => RemoteNode.Start(
        "cluster",
        settings: $$"""
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            akka.cluster {
              gossip-interval = 50 ms
              leader-actions-interval = 50 ms
              periodic-tasks-initial-delay = 50 ms
              failure-detector.acceptable-heartbeat-pause = 60 s
              sharding { state-store-mode = ddata, retry-interval = 200 ms, rebalance-interval = 100 ms }
            }
            {{settings}}
            """,
        isClustered: true);

    private sealed class Extractor() : HashCodeMessageExtractor(Shards)
    {
        public override string? EntityId(object message) => null;

        public override string ShardId(string entityId, object? messageHint = null) => entityId;
    }

    /// <summary>Keeps moving two shards of each node to the other one. Only the coordinator calls it.</summary>
    private sealed class Swapping : IShardAllocationStrategy
    {
        private readonly Dictionary<string, IActorRef> _homes = [];
        private volatile int _allocations;

        public int Allocations => _allocations;

        public Task<IActorRef> AllocateShard(
            IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations)
        {
            _allocations++;
            var last = _homes.GetValueOrDefault(shardId, requester);
            return Task.FromResult(_homes[shardId] = currentShardAllocations.Keys.MinBy(last.Equals)!);
        }

        public Task<IImmutableSet<string>> Rebalance(
            IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations,
            IImmutableSet<string> rebalanceInProgress) =>
            Task.FromResult<IImmutableSet<string>>(currentShardAllocations.Count < 2 || rebalanceInProgress.Count > 0
                ? []
                : [.. currentShardAllocations.Values.SelectMany(shards => shards.Take(2))]);
    }

    private sealed class Entity(string shard, ConcurrentQueue<(string, int)> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Enqueue((shard, ((Numbered)message).Number));
    }
}
