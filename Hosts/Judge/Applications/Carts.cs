using Akka.Cluster.Sharding;
using Akka.Cluster.Sharding.Delivery;
using Akka.Delivery;
using Akka.Persistence;
using Akka.Util;

namespace ActorUdp.Judge.Applications;

/// <summary>The front node sends purchases with Akka.Delivery. A cart under a consumer controller stores each one once.</summary>
internal sealed class Carts : Application
{
    public override void SetUp(Node node)
    {
        var consuming = ShardingConsumerController.Settings.Create(node.System);
        var cart = ShardingConsumerController.Create<Job>(controller => Props.Create<Cart>(controller), consuming);
        var carts = node.StartEntities("carts", cart);
        if (!node.IsWorker)
            node["till"] = node.System.ActorOf(Props.Create<Till>(carts));
    }

    public override void Work(Node front) => front.Every(250, turn => front.Tell("till", Node.Key(turn)));

    public override void Peak(Node front, string key) => front.Tell("till", key, count: 20);

    private sealed class Till : ReceiveActor, IWithUnboundedStash
    {
        public Till(IActorRef carts)
        {
            var settings = ShardingProducerController.Settings.Create(Context.System);
            var controller = Context.ActorOf(ShardingProducerController.Create<Job>("till", carts, Option<Props>.None, settings));
            controller.Tell(new ShardingProducerController.Start<Job>(Self));
            IActorRef? next = null;
            Receive<Job>(_ => next is null, _ => Stash.Stash());
            Receive<Job>(purchase =>
            {
                next!.Tell(new ShardingEnvelope(purchase.Key, purchase));
                next = null;
            });
            Receive<ShardingProducerController.RequestNext<Job>>(demand =>
            {
                next = demand.SendNextTo;
                Stash.UnstashAll();
            });
        }

        public IStash Stash { get; set; } = null!;
    }

    private sealed class Cart : ReceivePersistentActor
    {
        private readonly HashSet<Job> _stored = [];

        public Cart(IActorRef controller)
        {
            controller.Tell(new ConsumerController.Start<Job>(Self));
            Recover<Job>(purchase => { _stored.Add(purchase); });
            Command<ConsumerController.Delivery<Job>>(delivery =>
            {
                if (_stored.Add(delivery.Message))
                    Persist(delivery.Message, Jobs.Do);
                DeferAsync(delivery.ConfirmTo, asker => asker.Tell(ConsumerController.Confirmed.Instance));
            });
        }

        public override string PersistenceId => Self.Path.Parent.Name;
    }
}
