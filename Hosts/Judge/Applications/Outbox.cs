using Akka.Persistence;

namespace ActorUdp.Judge.Applications;

/// <summary>The front node sends with <c>AtLeastOnceDelivery</c>. Persistent entities confirm, and ignore repetitions.</summary>
internal sealed class Outbox : Application
{
    public override void SetUp(Node node)
    {
        var inboxes = node.StartEntities("inboxes", Props.Create<Inbox>());
        if (!node.IsWorker)
            node["outbox"] = node.System.ActorOf(Props.Create<Mailer>(inboxes.Path));
    }

    // A repetition may follow later mails, so each has its own key.
    public override void Work(Node front) => front.Every(300, turn => front.Tell("outbox", $"mail{turn}-{turn % Node.Shards}"));

    private sealed class Mailer : AtLeastOnceDeliveryReceiveActor
    {
        private readonly Dictionary<Job, long> _deliveries = [];

        public Mailer(ActorPath inboxes)
        {
            Command<Job>(_deliveries.ContainsKey, mail => ConfirmDelivery(_deliveries[mail]));
            Command<Job>(mail => Persist(mail, _ => Deliver(inboxes, id =>
            {
                _deliveries[mail] = id;
                return mail;
            })));
        }

        public override string PersistenceId => "outbox";
    }

    private sealed class Inbox : ReceivePersistentActor
    {
        public Inbox()
        {
            Recover<Job>(_ => { });
            Command<Job>(_ => LastSequenceNr > 0, Confirm);
            Command<Job>(mail => Persist(mail, _ =>
            {
                Jobs.Do(mail);
                Confirm(mail);
            }));
        }

        public override string PersistenceId => Self.Path.Name;

        private void Confirm(Job mail)
        {
            Sender.Tell(mail);
            Context.Parent.Tell(new Akka.Cluster.Sharding.Passivate(PoisonPill.Instance));
        }
    }
}
