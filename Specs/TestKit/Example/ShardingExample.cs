// docs/reference/testkit.md links to this example: sharding.
using Akka.Cluster.Sharding;

namespace Shop.Specs;

public sealed class OrderShardingSpec : TestKit
{
    private const string Settings = """
        akka.actor.provider = cluster
        akka.cluster.sharding.state-store-mode = ddata
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        """;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private readonly SimulatedNetwork _network = new(seed: 7, SimulatedTime.Virtual);

    [Fact]
    public async Task Every_order_is_confirmed()
    {
        IActorRef[] regions = [.. new[] { "a", "b", "c" }.Select(StartRegion)];

        // Akka moves shards to nodes that start later, and entities then start again. So wait for all nodes.
        while ((await _network.Until(regions[0].Ask<CurrentRegions>(GetCurrentRegions.Instance), _limit)).Regions.Count
            < regions.Length)
        {
            Assert.True(_network.Elapsed < _limit, "Not all regions have registered.");
            await _network.Advance(TimeSpan.FromSeconds(1));
        }

        for (var number = 0; number < 300; number++)
            regions[number % regions.Length].Tell(new Book($"order-{number / regions.Length}"));
        await _network.Advance(TimeSpan.FromSeconds(10));

        // The entities run on all nodes, and answer the test.
        var answers = ReceiveN(300).Cast<Booked>().ToList();
        Assert.Equal(100, answers.DistinctBy(answer => answer.Order).Count());
        Assert.Equal(3, answers.DistinctBy(answer => answer.Node).Count());

        // Each order was sent through all regions. No entity has answered from two nodes.
        Assert.Equal(100, answers.Distinct().Count());

        await _network.Shutdown();
    }

    protected override void AfterAll()
    {
        _network.Dispose();
        base.AfterAll();
    }

    private IActorRef StartRegion(string node)
    {
        var system = _network.CreateNode(node, Settings).System;
        return ClusterSharding.Get(system).Start(
            "orders",
            Props.Create(() => new Order(node)),
            ClusterShardingSettings.Create(system),
            HashCodeMessageExtractor.Create(30, message => (message as Book)?.Order));
    }

    private sealed record Book(string Order);

    private sealed record Booked(string Order, string Node);

    private sealed class Order : ReceiveActor
    {
        public Order(string node) => Receive<Book>(book => Sender.Tell(new Booked(book.Order, node)));
    }
}

