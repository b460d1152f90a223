namespace ActorUdp.Judge.Applications;

/// <summary>
/// A remembered board stores each stroke with <c>PersistAsync</c>, and then shows it to its viewers. A viewer on the front node
/// watches its board, and subscribes again when that has stopped.
/// </summary>
internal sealed class Whiteboards : Application
{
    private const int Subscription = -1;

    public override int WriteTime => 40;

    public override void SetUp(Node node) => node.StartEntities("boards", Props.Create<Board>(), remembers: true);

    public override void Work(Node front)
    {
        for (var shard = 0; shard < Node.Shards; shard++)
            front.System.ActorOf(Props.Create<Viewer>(front["boards"], new Job(Node.Key(shard), Subscription)));
        // The first turn is left to the subscriptions.
        front.Every(100, turn => front.Tell("boards", Node.Key(turn), count: turn == 0 ? 0 : 1));
    }

    public override void Peak(Node front, string key) => front.Tell("boards", key, count: 30);

    private sealed class Viewer : ReceiveActor, IWithTimers
    {
        public Viewer(IActorRef boards, Job subscription)
        {
            Receive<string>(_ => boards.Tell(subscription));
            Receive<Job>(subscription.Equals, _ =>
            {
                Timers.CancelAll();
                Context.Watch(Sender);
            });
            Receive<Job>(Jobs.Finish);
            Receive<Terminated>(_ => Subscribe());
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Subscribe();

        private void Subscribe() => Timers.StartPeriodicTimer("retry", "subscribe", TimeSpan.Zero, TimeSpan.FromSeconds(0.5));
    }

    private sealed class Board : PersistentEntity
    {
        private readonly HashSet<IActorRef> _viewers = [];

        public Board()
        {
            Command<Job>(request => request.Number == Subscription, request =>
            {
                _viewers.Add(Sender);
                Sender.Tell(request);
            });
            Command<Job>(stroke => PersistAsync(stroke, _ =>
            {
                Jobs.Begin(stroke);
                foreach (var viewer in _viewers)
                    viewer.Tell(stroke);
            }));
        }
    }
}
