namespace ActorUdp.Judge.Applications;

/// <summary>
/// An entity's timer starts a child for each page, without end. A persistent singleton has two seconds of bookings to store.
/// </summary>
internal sealed class Crawler : Application
{
    public override int WriteTime => 100;

    public override void SetUp(Node node)
    {
        node.StartEntities("sites", Props.Create<Site>());
        node.StartSingleton("bookings", Props.Create<Bookings>());
    }

    public override void Work(Node front) => front.Every(110, _ => front.Tell("bookings", "bookings"));

    public override void Peak(Node front, string key)
    {
        front["sites"].Tell(new Job(key, 0));
        front.Tell("bookings", "bookings", count: 20);
    }

    private sealed class Site : ReceiveActor, IWithTimers
    {
        public Site()
        {
            Receive<Job>(_ => Timers.StartPeriodicTimer("next", "next", TimeSpan.FromMilliseconds(250)));
            Receive<string>(next => Context.ActorOf(Props.Create<Page>()).Tell(next));
        }

        public ITimerScheduler Timers { get; set; } = null!;
    }

    private sealed class Page : ReceiveActor
    {
        public Page()
        {
            ReceiveAsync<string>(async load =>
            {
                await Task.Delay(1_500);
                _ = Task.Delay(1_000).PipeTo(Self, success: () => true);
            });
            Receive<bool>(_ => Context.Stop(Self));
        }
    }

    private sealed class Bookings : PersistentEntity
    {
        public Bookings() => Command<Job>(booking => Persist(booking, Jobs.Do));
    }
}
