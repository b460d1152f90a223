namespace ActorUdp.Judge.Applications;

/// <summary>A persistent entity stores each order, and then tells an entity of another type to reserve the goods.</summary>
internal sealed class Warehouse : Application
{
    public override int WriteTime => 100;

    public override void SetUp(Node node)
    {
        var stock = node.StartEntities("stock", Props.Create<Stock>());
        node.StartEntities("orders", Props.Create<Orders>(stock));
    }

    public override void Work(Node front) => front.Every(250, turn => front.Tell("orders", Node.Key(turn)));

    public override void Load(Node front) => front.EveryEntity(176, key => front.Tell("orders", key));

    public override void Peak(Node front, string key) => front.Tell("orders", key, count: 20);

    private sealed class Orders : PersistentEntity
    {
        public Orders(IActorRef stock) => Command<Job>(order => Persist(order, _ =>
        {
            Jobs.Begin(order);
            stock.Tell(order with { Key = Node.Key(order.Number) });
        }));
    }

    private sealed class Stock : ReceiveActor
    {
        public Stock() => Receive<Job>(Jobs.Finish);
    }
}
