namespace ActorUdp.Judge.Applications;

/// <summary>Remembered entities store each alarm, and ring after a second, also if they have moved meanwhile.</summary>
internal sealed class Alarms : Application
{
    public override void SetUp(Node node) => node.StartEntities("alarms", Props.Create<Alarm>(), remembers: true);

    public override void Work(Node front) => front.Every(400, turn => front.Ask("alarms", Node.Key(turn)));

    public override void Load(Node front) => front.EveryEntity(32, key => front.Ask("alarms", key));

    private sealed record Due(Job Job);

    private sealed class Alarm : Akka.Persistence.ReceivePersistentActor, IWithTimers
    {
        public Alarm()
        {
            Recover<Job>(Set);
            Recover<int>(number => Timers.Cancel(number));
            Command<Job>(job => Persist(job, _ =>
            {
                Set(job);
                Sender.Tell(job);
            }));
            Command<Due>(due => Persist(due.Job.Number, _ => Jobs.Do(due.Job with { Key = $"{due.Job}" })));
        }

        public override string PersistenceId => Self.Path.Name;

        public ITimerScheduler Timers { get; set; } = null!;

        private void Set(Job job) => Timers.StartSingleTimer(job.Number, new Due(job), TimeSpan.FromSeconds(1));
    }
}
