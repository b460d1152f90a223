using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Remote;
using Akka.Serialization;

namespace ActorUdp.Specs.TestKit;

/// <summary>A cluster with sharded entities on a bad network, for ten minutes of virtual time.</summary>
public sealed class ClusterShardingSpec : NetworkSpec
{
    private const int Entities = 20;

    private static readonly TimeSpan _interval = Ms(500);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Sharding_and_death_watch_work_despite_loss_reordering_and_duplicates()
    {
        SimulatedNode[] nodes = [.. new[] { "a", "b", "c" }.Select(name => Network.CreateNode(
            name,
            """
            akka.actor.provider = cluster
            akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
            """))];
        IActorRef[] regions = [.. nodes.Select(node => ClusterSharding.Get(node.System).Start(
            "orders", Props.Create(() => new Order()), ClusterShardingSettings.Create(node.System), Order.Extractor))];

        // Wait until the coordinator knows all regions. It moves shards to regions that register later, which loses messages with
        // any transport.
        var known = CreateTestProbe(nodes[0].System);
        nodes[0].System.Scheduler.ScheduleTellRepeatedly(S(1), S(1), regions[0], GetCurrentRegions.Instance, known);
        await Network.Until(() => All<CurrentRegions>(known).Any(current => current.Regions.Count == nodes.Length), S(300));
        Network.Everywhere().Lose(0.05).Reorder(0.05, Ms(20)).Duplicate(0.05).Delay(Ms(5), Ms(2));

        TestProbe[] problems = [.. nodes.Select(node => Events(node, typeof(QuarantinedEvent)))];
        for (var i = 0; i < nodes.Length; i++)
        {
            nodes[i].System.EventStream.Subscribe(problems[i].Ref, typeof(ThisActorSystemQuarantinedEvent));
            var cluster = Cluster.Get(nodes[i].System);
            cluster.Subscribe(problems[i].Ref, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.UnreachableMember));
        }
        IActorRef[] customers =
            [.. nodes.Select((node, i) => node.System.ActorOf(Props.Create(() => new Customer(regions[i], node.Name))))];
        for (var minute = 0; minute < 10; minute++)
        {
            // Each node watches an actor of each other one.
            IActorRef[] watched = [.. nodes.Select(node => node.System.ActorOf(Props.Create(() => new Order())))];
            TestProbe[] watchers = [.. nodes.Select(node => CreateTestProbe(node.System))];
            foreach ((var node, var watcher) in nodes.Zip(watchers))
            {
                var provider = ((ExtendedActorSystem)node.System).Provider;
                foreach (var actor in watched.Where((_, i) => nodes[i] != node))
                    watcher.Watch(provider.ResolveActorRef(Serialization.SerializedActorPath(actor)));
            }
            await Network.Advance(S(30));
            Assert.All(watchers, watcher => Assert.False(watcher.HasMessages));
            Array.ForEach(watched, actor => actor.Tell(PoisonPill.Instance));
            await Network.Advance(S(30));
            Assert.All(watchers, watcher => Assert.Equal(nodes.Length - 1, All<Terminated>(watcher).Count));
        }
        foreach (var customer in customers)
            customer.Tell("stop", TestActor);
        await Network.Advance(S(10));
        foreach (var customer in customers)
            customer.Tell("report", TestActor);
        await Network.Advance(TimeSpan.Zero);
        foreach (var report in customers.Select(_ => ExpectMsg<Customer.Report>()))
        {
            Assert.Equal([], report.Errors);
            Assert.True(report.Sent > 1_000, $"{report.Sent} sent");
            Assert.Equal(report.Sent, report.Answered);
        }
        Assert.All(problems, probe => Assert.Equal([], All(probe)));
    }

    /// <summary>An entity. Answers each message, with an error if it isn't the next one of its customer.</summary>
    private sealed class Order : ReceiveActor
    {
        private readonly Dictionary<string, int> _last = [];

        public Order() => Receive<Item>(item =>
        {
            var due = _last.GetValueOrDefault(item.Customer) + 1;
            _last[item.Customer] = item.Number;
            Sender.Tell(item.Number == due ? "" : $"{item} instead of {due}");
        });

        public static IMessageExtractor Extractor { get; } =
            HashCodeMessageExtractor.Create(10, message => (message as Item)?.Order!, message => message);

        public sealed record Item(string Order, string Customer, int Number);
    }

    /// <summary>Sends numbered messages to all entities in turn.</summary>
    private sealed class Customer : ReceiveActor, IWithTimers
    {
        private readonly List<string> _errors = [];
        private int _sent;
        private int _answered;

        public Customer(IActorRef orders, string name)
        {
            Receive<int>(_ =>
            {
                orders.Tell(new Order.Item($"order-{_sent % Entities}", name, (_sent / Entities) + 1));
                _sent++;
            });
            Receive<string>(text => text == "stop", _ => Timers.CancelAll());
            Receive<string>(text => text == "report", _ => Sender.Tell(new Report(_sent, _answered, _errors)));
            Receive<string>(error =>
            {
                _answered++;
                if (error.Length > 0)
                    _errors.Add(error);
            });
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer("send", 0, _interval);

        public sealed record Report(int Sent, int Answered, IReadOnlyList<string> Errors);
    }
}
