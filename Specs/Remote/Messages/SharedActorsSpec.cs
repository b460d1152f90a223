using Akka.Cluster.Routing;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.DistributedData;
using Akka.Routing;
using Subscribe = Akka.Cluster.Tools.PublishSubscribe.Subscribe;

namespace ActorUdp.Specs.Remote;

/// <summary>An actor that serves a whole node sends a message whose serializer doesn't return until the spec allows it.</summary>
public sealed class SharedActorsSpec : IAsyncLifetime
{
    // The replicator's gossip would call the serializer itself, with any transport.
    private const string Settings = $$"""
        {{ObservedSerializer.ParallelSettings}}
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        akka.cluster.pub-sub.gossip-interval = 50 ms
        akka.cluster.distributed-data { gossip-interval = 1 h, delta-crdt.enabled = off }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly Numbered _slow = new("slow", 0);

    private readonly ClusterOfNodes _cluster = new(pause: "60 s");
    private RemoteNode _near = null!;
    private RemoteNode _far = null!;

    public async Task InitializeAsync()
    {
        _near = await _cluster.Add(Remoting.Udp, settings: Settings);
        _far = await _cluster.Add(Remoting.Udp, settings: Settings);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task The_mediator_serves_other_topics_and_its_publications_keep_their_order()
    {
        var mediator = DistributedPubSub.Get(_near.System).Mediator;
        var (words, prices) = (await SubscribeAsync(_near, "words"), await SubscribeAsync(_far, "prices"));
        await Eventually.Holds(
            () =>
            {
                mediator.Tell(new Publish("prices", "who listens?"));
                return prices.HasMessages;
            },
            () => "The mediator doesn't know the other subscriber.");
        Numbered[] all = [.. Enumerable.Range(0, 1_000).Select(number => _slow with { Number = number })];
        using var gate = new SerializerGate(_near, _slow);

        Array.ForEach(all, price => mediator.Tell(new Publish("prices", price)));
        mediator.Tell(new Publish("words", "hello"));

        await gate.Reached.WaitAsync(_timeout);
        await words.ExpectMsgAsync("hello", _timeout);
        gate.Open();
        Assert.Equal(_slow, await prices.FishForMessageAsync(message => message is Numbered, _timeout));
        Assert.Equal(all[1..], prices.ReceiveN(all.Length - 1, _timeout));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_replicator_serves_its_own_node()
    {
        var (near, far) = (DistributedData.Get(_near.System), DistributedData.Get(_far.System));
        var key = new GSetKey<Numbered>("prices");
        await near.UpdateAsync(key, GSet.Create(_slow), WriteLocal.Instance).WaitAsync(_timeout);
        await Eventually.Holds(() => CountsBoth(far) && CountsBoth(near), () => "The replicators don't know each other.");
        using var gate = new SerializerGate(_near, _slow);

        var read = far.GetAsync(key, new ReadAll(_timeout));

        await gate.Reached.WaitAsync(_timeout);
        Assert.Equal(_slow, Assert.Single(await near.GetAsync(key, ReadLocal.Instance).WaitAsync(_timeout)));
        gate.Open();
        Assert.Equal(_slow, Assert.Single(await read));

        static bool CountsBoth(DistributedData data) =>
            data.Replicator.Ask<ReplicaCount>(Dsl.GetReplicaCount, _timeout).GetAwaiter().GetResult().N == 2;
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task No_Tell_to_a_router_of_the_cluster_waits()
    {
        _far.Echo("echo");
        var settings = new ClusterRouterGroupSettings(totalInstances: 1, ["/user/echo"], allowLocalRoutees: false);
        var router = _near.System.ActorOf(new ClusterRouterGroup(new RoundRobinGroup(), settings).Props());
        await Eventually.Holds(HasRoutee, () => "The router has no routee.");
        var caller = _near.Probe();
        using var gate = new SerializerGate(_near, _slow);

        await Task.Run(() => router.Tell(_slow, caller)).WaitAsync(_timeout);

        gate.Open();
        await caller.ExpectMsgAsync(_slow, _timeout);

        bool HasRoutee() => router.Ask<Routees>(new GetRoutees(), _timeout).GetAwaiter().GetResult().Members.Any();
    }

    private static async Task<TestProbe> SubscribeAsync(RemoteNode node, string topic)
    {
        var subscriber = node.Probe();
        await DistributedPubSub.Get(node.System).Mediator.Ask<SubscribeAck>(new Subscribe(topic, subscriber), _timeout);
        return subscriber;
    }
}
