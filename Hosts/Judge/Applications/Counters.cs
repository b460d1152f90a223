namespace ActorUdp.Judge.Applications;

/// <summary>Entities without persistence answer each request at once.</summary>
internal sealed class Counters : Application
{
    public override void SetUp(Node node) => node.StartEntities("counters", Props.Create<Counter>());

    public override void Work(Node front) => front.Every(100, turn => front.Ask("counters", Node.Key(turn)));

    public override void Peak(Node front, string key) => front.Tell("counters", key, count: 20);

    private sealed class Counter : ReceiveActor
    {
        public Counter() => Receive<Job>(job =>
        {
            Jobs.Do(job);
            Sender.Tell(job);
        });
    }
}
