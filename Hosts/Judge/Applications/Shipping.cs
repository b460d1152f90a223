namespace ActorUdp.Judge.Applications;

/// <summary>An entity stores each order in 100 ms, and gives it to its child, which awaits a service for 130 ms.</summary>
internal sealed class Shipping : Application
{
    public override int WriteTime => 100;

    public override void SetUp(Node node) => node.StartEntities("orders", Props.Create<Orders>());

    public override void Load(Node front) => front.EveryEntity(196, key => front.Tell("orders", key));

    public override void Peak(Node front, string key) => front.Tell("orders", key, count: 20);

    private sealed class Orders : PersistentEntity
    {
        public Orders()
        {
            var shipper = Context.ActorOf(Props.Create<Shipper>());
            Command<Job>(order => Persist(order, _ =>
            {
                Jobs.Begin(order);
                shipper.Tell(order);
            }));
        }
    }

    private sealed class Shipper : ReceiveActor
    {
        public Shipper() => ReceiveAsync<Job>(async order =>
        {
            await Task.Delay(130);
            Jobs.Finish(order);
        });
    }
}
