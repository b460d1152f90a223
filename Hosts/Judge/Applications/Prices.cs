using Akka.Persistence;

namespace ActorUdp.Judge.Applications;

/// <summary>
/// An entity collects trades in memory, and its timer stores their price every two seconds. After each third price it takes a
/// snapshot, and deletes what is older.
/// </summary>
internal sealed class Prices : Application
{
    public override int WriteTime => 30;

    public override void SetUp(Node node) => node.StartEntities("prices", Props.Create<Ticker>());

    public override void Work(Node front) => front.Every(150, turn => front.Tell("prices", Node.Key(turn)));

    public override void Peak(Node front, string key) => front.Tell("prices", key, count: 20);

    private sealed class Ticker : PersistentEntity, IWithTimers
    {
        private readonly List<Job> _trades = [];

        public Ticker()
        {
            Command<Job>(trade =>
            {
                Jobs.Begin(trade);
                _trades.Add(trade);
            });
            Command<string>(_ => _trades.Count > 0, _ => Store([.. _trades]));
            Command<SaveSnapshotSuccess>(saved =>
            {
                DeleteMessages(saved.Metadata.SequenceNr);
                DeleteSnapshots(new(saved.Metadata.SequenceNr - 1));
            });
            CommandAny(_ => { });
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void OnReplaySuccess() => Timers.StartPeriodicTimer("price", "store", TimeSpan.FromSeconds(2));

        private void Store(List<Job> trades)
        {
            _trades.Clear();
            PersistAsync(trades[^1], price =>
            {
                trades.ForEach(Jobs.Finish);
                if (LastSequenceNr % 3 == 0)
                    SaveSnapshot(price);
            });
        }
    }
}
