namespace ActorUdp.Judge.Applications;

/// <summary>An entity's child renders a report in about 50 steps of 80 ms. Further requests wait in the entity's stash.</summary>
internal sealed class Reports : Application
{
    public override void SetUp(Node node) => node.StartEntities("reports", Props.Create<Report>());

    public override void Load(Node front) => front.EveryEntity(6000, key => front.Tell("reports", key));

    public override void Peak(Node front, string key) => front.Tell("reports", key, count: 3);

    private sealed class Report : ReceiveActor, IWithUnboundedStash
    {
        private Job? _current;
        private int _pages = 55;
        private int _open;

        public Report()
        {
            var renderer = Context.ActorOf(Props.Create<Renderer>());
            Receive<Job>(_ => _open > 0, _ => Stash.Stash());
            Receive<Job>(job =>
            {
                Jobs.Begin(_current = job);
                for (; _open < _pages; _open++)
                    renderer.Tell(_open);
                _pages = Math.Max(45, _pages - 5);
            });
            Receive<bool>(_ =>
            {
                if (--_open > 0)
                    return;
                Jobs.Finish(_current!);
                Stash.Unstash();
            });
        }

        public IStash Stash { get; set; } = null!;
    }

    private sealed class Renderer : ReceiveActor
    {
        public Renderer() => ReceiveAsync<int>(async _ =>
        {
            await Task.Delay(80);
            Sender.Tell(true);
        });
    }
}
