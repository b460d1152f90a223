using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace ActorUdp.Workbench.Bench.Growth;

/// <summary>The operations of <c>bench growth</c> in a cluster. Their costs include Akka's own.</summary>
internal static class ClusterOperations
{
    private const string Carts = "carts";

    private static readonly string _settings = $$"""
        akka.cluster { gossip-interval = 100ms, leader-actions-interval = 100ms, periodic-tasks-initial-delay = 100ms }
        akka.cluster.sharding { state-store-mode = persistence, retry-interval = 1s, rebalance-interval = 1h }
        akka.cluster.sharding.snapshot-after = 1000000
        akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
        slow-journal.class = "{{typeof(SlowJournal).AssemblyQualifiedName}}"
        slow-journal.plugin-dispatcher = akka.actor.default-dispatcher
        """;

    public static Operation[] All { get; } =
    [
        new("entities", 3_000, EntitiesAsync),
        new("passivations", 300, PassivationsAsync),
        new("shards", 100, ShardsAsync),
        new("leaving-entities", 2_000, (meter, count) => LeaveAsync(meter, entities: count, shards: 10)),
        new("leaving-shards", 100, (meter, count) => LeaveAsync(meter, entities: count, shards: count)),
        new("singletons", 100, SingletonsAsync),
    ];

    /// <summary>Starts entities on two nodes, and asks each.</summary>
    private static async Task EntitiesAsync(Meter meter, int count)
    {
        var nodes = await StartAsync(meter, members: 2, shards: 10);
        await meter.MeasureAsync(() => AskAllAsync(nodes[0], count));
    }

    /// <summary>All entities of a shard passivate while they write an event.</summary>
    private static async Task PassivationsAsync(Meter meter, int count)
    {
        var nodes = await StartAsync(meter, members: 1, shards: 1, Props.Create<WritingCart>());
        var carts = await AskAllAsync(nodes[0], count);
        var ended = Task.WhenAll(carts.Select(cart => cart.WatchAsync()));
        await meter.MeasureAsync(() =>
        {
            Array.ForEach(carts, cart => cart.Tell("idle"));
            return ended;
        });
    }

    /// <summary>Starts shards on two nodes.</summary>
    private static async Task ShardsAsync(Meter meter, int count)
    {
        var nodes = await StartAsync(meter, members: 2, shards: count);
        await meter.MeasureAsync(() => AskAllAsync(nodes[0], count));
    }

    /// <summary>The younger of two nodes leaves, and hands off its half of the entities.</summary>
    private static async Task LeaveAsync(Meter meter, int entities, int shards)
    {
        var nodes = await StartAsync(meter, members: 2, shards);
        await AskAllAsync(nodes[0], entities);
        await meter.MeasureAsync(() => CoordinatedShutdown.Get(nodes[1]).Run(CoordinatedShutdown.ClrExitReason.Instance));
    }

    /// <summary>Starts singletons with their proxies, and asks each.</summary>
    private static async Task SingletonsAsync(Meter meter, int count)
    {
        var node = (await StartAsync(meter, members: 1, shards: 1))[0];
        var ofManager = ClusterSingletonManagerSettings.Create(node);
        var ofProxy = ClusterSingletonProxySettings.Create(node);
        await meter.MeasureAsync(() => Task.WhenAll(Enumerable.Range(0, count).Select(i =>
        {
            node.ActorOf(ClusterSingletonManager.Props(Props.Create<Responder>(), PoisonPill.Instance, ofManager), $"manager{i}");
            return node.ActorOf(ClusterSingletonProxy.Props($"/user/manager{i}", ofProxy)).Ask<int>(0, Meter.Timeout);
        })));
    }

    private static Task<IActorRef[]> AskAllAsync(ActorSystem node, int entities)
    {
        var region = ClusterSharding.Get(node).ShardRegion(Carts);
        return Task.WhenAll(
            Enumerable.Range(0, entities).Select(i => region.Ask<IActorRef>(new ShardingEnvelope($"{i}", 0), Meter.Timeout)));
    }

    private static async Task<List<ActorSystem>> StartAsync(Meter meter, int members, int shards, Props? entity = null)
    {
        List<ActorSystem> nodes = [];
        for (var i = 0; i < members; i++)
        {
            var node = meter.StartMember(_settings);
            nodes.Add(node);
            await Cluster.Get(node).JoinAsync(Cluster.Get(nodes[0]).SelfAddress).WaitAsync(Meter.Timeout);
            var sharding = ClusterSharding.Get(node);
            await sharding.StartAsync(Carts, entity ?? Props.Create<Cart>(), sharding.Settings, new Extractor(shards));
        }
        var region = ClusterSharding.Get(nodes[0]).ShardRegion(Carts);
        while ((await region.Ask<CurrentRegions>(GetCurrentRegions.Instance, Meter.Timeout)).Regions.Count < members)
            await Task.Delay(TimeSpan.FromMilliseconds(50));
        return nodes;
    }

    private sealed class Extractor(int shards) : IMessageExtractor
    {
        // Akka opens its own envelopes.
        public string? EntityId(object message) => null;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => null;

        public string ShardId(string entityId, object? messageHint = null) => $"{int.Parse(entityId, provider: null) % shards}";
    }

    private sealed class Cart : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(Self);
    }

    private sealed class WritingCart : ReceivePersistentActor
    {
        public WritingCart()
        {
            JournalPluginId = "slow-journal";
            Command<int>(_ => Sender.Tell(Self));
            Command<string>(text =>
            {
                Persist(text, _ => { });
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
            });
        }

        public override string PersistenceId => Self.Path.Name;
    }

    /// <summary>It stores nothing, so its own work stays small.</summary>
    private sealed class SlowJournal : MemoryJournal
    {
        protected override async Task<System.Collections.Immutable.IImmutableList<Exception>> WriteMessagesAsync(
            IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500), cancellationToken);
            return null!;
        }
    }
}
