namespace ActorUdp.Judge.Applications;

/// <summary>An entity stores each order, and starts a child that awaits the payment for 1.5 s.</summary>
internal sealed class Payments : Application
{
    public override int WriteTime => 20;

    public override int Lead => 100;

    public override void SetUp(Node node) => node.StartEntities("orders", Props.Create<Orders>());

    public override void Load(Node front) => front.EveryEntity(32, key => front.Tell("orders", key));

    public override void Peak(Node front, string key) => front.Tell("orders", key, count: 30);

    private sealed class Orders : PersistentEntity
    {
        public Orders() => Command<Job>(order => Persist(order, _ =>
        {
            Jobs.Begin(order);
            Context.ActorOf(Props.Create<Payment>()).Tell(order);
        }));
    }

    private sealed class Payment : ReceiveActor
    {
        public Payment() => ReceiveAsync<Job>(async order =>
        {
            await Task.Delay(1_500);
            Jobs.Finish(order);
            Context.Stop(Self);
        });
    }
}
