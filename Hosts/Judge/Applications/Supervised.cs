using Akka.Cluster.Sharding;
using Akka.Pattern;

namespace ActorUdp.Judge.Applications;

/// <summary>A persistent entity runs under a <see cref="BackoffSupervisor"/>, and passivates after each third order.</summary>
internal sealed class Supervised : Application
{
    public override int WriteTime => 100;

    public override void SetUp(Node node)
    {
        var pause = TimeSpan.FromSeconds(1);
        node.StartEntities(
            "orders", BackoffSupervisor.Props(Backoff.OnFailure(Props.Create<Orders>(), "orders", pause, pause, 0, -1)));
    }

    public override void Load(Node front) => front.EveryEntity(152, key => front.Tell("orders", key));

    public override void Peak(Node front, string key) => front.Tell("orders", key, count: 10);

    private sealed class Orders : PersistentEntity
    {
        private int _accepted;

        public Orders() => Command<Job>(order => Persist(order, _ =>
        {
            Jobs.Do(order);
            if (++_accepted == 3)
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
        }));
    }
}
