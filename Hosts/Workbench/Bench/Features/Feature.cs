using Akka.Cluster;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Delivery;
using Akka.DistributedData;
using Akka.Routing;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Util;
using Shop;

namespace ActorUdp.Workbench.Bench.Features;

/// <summary>Sends an order several times, and returns how many have arrived.</summary>
internal delegate Task<int> Batch(Order order, int count);

/// <summary>A feature of Akka that carries orders to a <see cref="FeatureReceiver"/>.</summary>
/// <param name="Name">The name on the command line and in results.</param>
/// <param name="SmallBatch">How many small orders are sent before the sender waits for them.</param>
/// <param name="LargeBatch">The same for large ones.</param>
/// <param name="StartAsync">Prepares the sender's system. It gets the path of the receiver's root.</param>
internal sealed record Feature(string Name, int SmallBatch, int LargeBatch, Func<ActorSystem, ActorPath, Task<Batch>> StartAsync)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan _retry = TimeSpan.FromMilliseconds(200);

    public static IReadOnlyList<Feature> All { get; } =
    [
        new("publish-subscribe", 2_000, 40, PublishAsync),
        new("router", 2_000, 40, RouteAsync),
        new("stream-refs", 2_000, 40, StreamAsync),
        new("reliable-delivery", 2_000, 40, DeliverAsync),
        new("distributed-data", 200, 20, ReplicateAsync),

        // The receptionist creates an actor for each request, from an expression.
        new("cluster-client", 200, 20, AskAsync) { CompiledForEach = 1 },
    ];

    /// <summary>How many methods Akka has .NET compile for each order, also after the warm-up.</summary>
    public int CompiledForEach { get; private init; }

    private static async Task<Batch> PublishAsync(ActorSystem system, ActorPath receiver)
    {
        var mediator = DistributedPubSub.Get(system).Mediator;
        var question = new Publish(FeatureReceiver.Topic, FeatureReceiver.Count);
        await UntilAsync(async () => (await mediator.Ask<CurrentTopics>(GetTopics.Instance, _timeout)).Topics.Count > 0);
        return (order, count) =>
        {
            for (var i = 0; i < count; i++)
                mediator.Tell(new Publish(FeatureReceiver.Topic, order));
            return mediator.Ask<int>(question, _timeout);
        };
    }

    private static Task<Batch> RouteAsync(ActorSystem system, ActorPath receiver)
    {
        var paths = FeatureReceiver.Routees.Select(name => $"{receiver / "user" / name}");
        var router = system.ActorOf(new RoundRobinGroup(paths).Props());
        return Task.FromResult<Batch>(async (order, count) =>
        {
            for (var i = 0; i < count; i++)
                router.Tell(order);

            // One round of questions reaches each routee.
            var counts = await Task.WhenAll(paths.Select(_ => router.Ask<int>(FeatureReceiver.Count, _timeout)));
            return counts.Sum();
        });
    }

    private static async Task<Batch> StreamAsync(ActorSystem system, ActorPath receiver)
    {
        var materializer = system.Materializer();
        var reader = await system.ActorSelection(receiver / "user" / FeatureReceiver.StreamReader).ResolveOne(_timeout);
        return async (order, count) =>
        {
            var source = await Source.Repeat(order).Take(count).RunWith(StreamRefs.SourceRef<Order>(), materializer);
            return await reader.Ask<int>(source, _timeout);
        };
    }

    private static async Task<Batch> DeliverAsync(ActorSystem system, ActorPath receiver)
    {
        var consumer = await system.ActorSelection(receiver / "user" / FeatureReceiver.Consumer).ResolveOne(_timeout);
        var controller = system.ActorOf(ProducerController.Create<Order>(system, "bench", Option<Props>.None));
        var producer = system.ActorOf(Props.Create<Producer>());
        controller.Tell(new ProducerController.Start<Order>(producer));
        controller.Tell(new ProducerController.RegisterConsumer<Order>(consumer));
        long confirmed = 0;
        return async (order, count) =>
        {
            var before = confirmed;
            confirmed = await producer.Ask<long>((order, count), _timeout);
            return (int)(confirmed - before);
        };
    }

    private static async Task<Batch> ReplicateAsync(ActorSystem system, ActorPath receiver)
    {
        var replicator = DistributedData.Get(system).Replicator;
        var self = Cluster.Get(system).SelfUniqueAddress;
        await UntilAsync(async () => (await replicator.Ask<ReplicaCount>(Dsl.GetReplicaCount, _timeout)).N == 2);
        return (order, count) => CountAsync<UpdateSuccess>(count, number => replicator.Ask(
            Dsl.Update(new LWWRegisterKey<Order>($"{number % 20}"), new LWWRegister<Order>(self, order), new WriteAll(_timeout)),
            _timeout));
    }

    private static Task<Batch> AskAsync(ActorSystem system, ActorPath receiver)
    {
        system.Settings.InjectTopLevelFallback(ClusterClientReceptionist.DefaultConfig());
        var settings = ClusterClientSettings.Create(system).WithInitialContacts([receiver / "system" / "receptionist"]);
        var client = system.ActorOf(ClusterClient.Props(settings));
        const string Service = $"/user/{FeatureReceiver.Service}";
        return Task.FromResult<Batch>((order, count) =>
            CountAsync<Order>(count, _ => client.Ask(new ClusterClient.Send(Service, order), _timeout)));
    }

    /// <summary>Makes requests at once, and counts the answers of a type.</summary>
    private static async Task<int> CountAsync<T>(int count, Func<int, Task<object>> ask) =>
        (await Task.WhenAll(Enumerable.Range(0, count).Select(ask))).Count(answer => answer is T);

    private static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(_timeout);
        while (!await holds())
            await Task.Delay(_retry, limit.Token);
    }

    /// <summary>Gets an order with a count. Its sender gets the number of the last message, once that is confirmed.</summary>
    private sealed class Producer : UntypedActor
    {
        private IActorRef? _demand;
        private IActorRef _caller = ActorRefs.Nobody;
        private (Order Order, int Left) _batch;

        protected override void OnReceive(object message)
        {
            if (message is ProducerController.RequestNext<Order> next)
            {
                _demand = next.SendNextTo;
            }
            else
            {
                _batch = ((Order, int))message;
                _caller = Sender;
            }
            if (_demand is null || _batch.Left == 0)
                return;
            _batch.Left--;
            if (_batch.Left > 0)
                _demand.Tell(_batch.Order);
            else
                _demand.Tell(new ProducerController.MessageWithConfirmation<Order>(_batch.Order, _caller));
            _demand = null;
        }
    }
}
