namespace ActorUdp.Judge.Applications;

/// <summary>Persistent entities store each request before they answer, and take snapshots.</summary>
internal sealed class Accounts : Application
{
    public override int WriteTime => 30;

    public override void SetUp(Node node) => node.StartEntities("accounts", Props.Create<Account>());

    public override void Work(Node front) => front.Every(200, turn => front.Ask("accounts", Node.Key(turn)));

    public override void Load(Node front) => front.EveryEntity(48, key => front.Ask("accounts", key));

    public override void Peak(Node front, string key) => front.Tell("accounts", key, count: 20);

    private sealed class Account : PersistentEntity
    {
        public Account()
        {
            Command<Job>(job => Persist(job, Stored));
            CommandAny(_ => { });
        }

        private void Stored(Job job)
        {
            Jobs.Do(job);
            Sender.Tell(job);
            if (LastSequenceNr % 10 == 0)
                SaveSnapshot(LastSequenceNr);
        }
    }
}
