namespace ActorUdp.Judge.Applications;

/// <summary>
/// An entity lets its child work for 1.5 s, and keeps the result in its stash for the 0.5 s that storing takes.
/// </summary>
internal sealed class Quotes : Application
{
    public override void SetUp(Node node) => node.StartEntities("quotes", Props.Create<Quote>());

    public override void Peak(Node front, string key) => front.Tell("quotes", key);

    private sealed record Stored(Job Job);

    private sealed class Quote : ReceiveActor, IWithUnboundedStash
    {
        public Quote()
        {
            var calculator = Context.ActorOf(Props.Create<Calculator>());
            Receive<Job>(_ => !Sender.Equals(calculator), job => calculator.Tell(job));
            Receive<Job>(job =>
            {
                Stash.Stash();
                Task.Delay(500).PipeTo(Self, success: () => new Stored(job));
            });
            Receive<Stored>(stored =>
            {
                Stash.ClearStash();
                Jobs.Do(stored.Job);
            });
        }

        public IStash Stash { get; set; } = null!;
    }

    private sealed class Calculator : ReceiveActor
    {
        public Calculator() => ReceiveAsync<Job>(async job =>
        {
            await Task.Delay(1_500);
            Sender.Tell(job);
        });
    }
}
