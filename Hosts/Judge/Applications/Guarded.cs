using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Applications;

/// <summary>
/// An entity is a hand-written parent of a persistent actor. It passivates after each fifth order that it forwards.
/// </summary>
internal sealed class Guarded : Application
{
    public override int WriteTime => 50;

    public override void SetUp(Node node) => node.StartEntities("orders", Props.Create<Guard>());

    public override void Load(Node front) => front.EveryEntity(76, key => front.Tell("orders", key));

    public override void Peak(Node front, string key) => front.Tell("orders", key, count: 12);

    private sealed class Guard : ReceiveActor
    {
        private int _forwarded;

        public Guard()
        {
            var orders = Context.ActorOf(Props.Create<Orders>(), "orders");
            Receive<Job>(order =>
            {
                orders.Forward(order);
                if (++_forwarded == 5)
                    Context.Parent.Tell(new Passivate(PoisonPill.Instance));
            });
        }
    }

    private sealed class Orders : PersistentEntity
    {
        public Orders() => Command<Job>(order => Persist(order, Jobs.Do));
    }
}
