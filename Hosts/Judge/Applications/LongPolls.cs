namespace ActorUdp.Judge.Applications;

/// <summary>An entity and a singleton each have a child that awaits a long poll, and cancels it when it stops.</summary>
internal sealed class LongPolls : Application
{
    public override void SetUp(Node node)
    {
        node.StartEntities("devices", Props.Create<Owner>());
        node.StartSingleton("jobs", Props.Create<Owner>());
    }

    public override void Peak(Node front, string key)
    {
        front.Ask("devices", key);
        front.Ask("jobs", "jobs");
    }

    private sealed class Owner : ReceiveActor
    {
        public Owner() => Receive<Job>(job =>
        {
            Context.ActorOf(Props.Create<Poller>()).Tell(job);
            Jobs.Do(job);
            Sender.Tell(job);
        });
    }

    private sealed class Poller : ReceiveActor
    {
        private readonly CancellationTokenSource _stopped = new();

        public Poller() => ReceiveAsync<Job>(_ => Task.WhenAny(Task.Delay(TimeSpan.FromMinutes(1), _stopped.Token)));

        protected override void PostStop() => _stopped.Cancel();
    }
}
