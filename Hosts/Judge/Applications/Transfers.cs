using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Applications;

/// <summary>
/// A payer stores each debit, which starts a persistent saga. That has the payee credited, stores the result, and passivates.
/// </summary>
internal sealed class Transfers : Application
{
    public override int WriteTime => 30;

    public override void SetUp(Node node)
    {
        var payees = node.StartEntities("payees", Props.Create<Payee>());
        var sagas = node.StartEntities("sagas", Props.Create<Saga>(payees));
        node.StartEntities("payers", Props.Create<Payer>(sagas));
    }

    public override void Work(Node front) => front.Every(400, turn => front.Tell("payers", Node.Key(turn)));

    public override void Load(Node front) => front.EveryEntity(104, key => front.Tell("payers", key));

    public override void Peak(Node front, string key) => front.Tell("payers", key, count: 10);

    private static Job ForSaga(Job transfer) => transfer with { Key = $"saga{transfer.Number}-{transfer.Number % Node.Shards}" };

    private sealed class Payer : PersistentEntity
    {
        public Payer(IActorRef sagas) => Command<Job>(transfer => Persist(transfer, _ =>
        {
            Jobs.Begin(transfer);
            sagas.Tell(ForSaga(transfer));
        }));
    }

    private sealed class Saga : PersistentEntity
    {
        public Saga(IActorRef payees)
        {
            Command<Job>(_ => LastSequenceNr == 0, debit => Persist(debit, _ =>
                payees.Tell(debit with { Key = Node.Key(debit.Number + 1) })));
            Command<Job>(credit => Persist(credit, _ =>
            {
                Jobs.Finish(credit);
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
            }));
        }
    }

    private sealed class Payee : PersistentEntity
    {
        public Payee() => Command<Job>(credit => Persist(credit, _ =>
            ClusterSharding.Get(Context.System).ShardRegion("sagas").Tell(ForSaga(credit))));
    }
}
