using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects;
using Akka.Cluster;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Delivery;
using Akka.DistributedData;
using Akka.Streams;
using Akka.Util;
using Shop;
using Subscribe = Akka.Cluster.Tools.PublishSubscribe.Subscribe;

namespace ActorUdp.Workbench.Bench.Features;

/// <summary>The member of the cluster at which each <see cref="Feature"/> ends.</summary>
internal sealed class FeatureReceiver(BenchOptions options) : RemoteSystem(options, new NodePlace()), IReceivingEnd
{
    public const string Topic = "orders", StreamReader = "stream-reader", Consumer = "consumer", Service = "service";

    /// <summary>Asks a subscriber or routee how many orders have arrived since the last such question.</summary>
    public const string Count = "count";

    public static IReadOnlyList<string> Routees { get; } = ["routee1", "routee2", "routee3", "routee4"];

    public ArrivalTally Arrivals { get; } = new();

    public static async Task<FeatureReceiver> StartAsync(BenchOptions options)
    {
        var end = new FeatureReceiver(options);
        var system = end.System;
        await Cluster.Get(system).JoinAsync(Akka.Actor.Address.Parse(end.Address));
        var counter = Props.Create<Counter>();
        await DistributedPubSub.Get(system).Mediator.Ask<SubscribeAck>(new Subscribe(Topic, system.ActorOf(counter)));
        foreach (var name in Routees)
            system.ActorOf(counter, name);
        system.ActorOf(Props.Create<Reader>(system.Materializer()), StreamReader);
        var controller = system.ActorOf(ConsumerController.Create<Order>(system, Option<IActorRef>.None), Consumer);
        controller.Tell(new ConsumerController.Start<Order>(system.ActorOf(Props.Create<Confirmer>())));
        DistributedData.Get(system);
        ClusterClientReceptionist.Get(system).RegisterService(system.ActorOf(Props.Create<Returner>(), Service));
        return end;
    }

    private sealed class Counter : UntypedActor
    {
        private int _orders;

        protected override void OnReceive(object message)
        {
            if (message is Order)
            {
                _orders++;
                return;
            }
            Sender.Tell(_orders);
            _orders = 0;
        }
    }

    /// <summary>Reads a stream to its end, and answers with the number of its elements.</summary>
    private sealed class Reader(IMaterializer materializer) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            ((ISourceRef<Order>)message).Source.RunAggregate(0, (count, _) => count + 1, materializer).PipeTo(Sender);
    }

    // The usual echo checks that each order is the small one.
    private sealed class Returner : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    private sealed class Confirmer : UntypedActor
    {
        protected override void OnReceive(object message) =>
            ((ConsumerController.Delivery<Order>)message).ConfirmTo.Tell(ConsumerController.Confirmed.Instance);
    }
}
