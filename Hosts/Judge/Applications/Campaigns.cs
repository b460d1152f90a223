using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Applications;

/// <summary>
/// The child of a campaign has 20 s of mails to send. Its user cancels it, so it passivates, and then asks for its state.
/// </summary>
internal sealed class Campaigns : Application
{
    private const int Launch = -1, Cancel = -2;

    public override int Lead => 400;

    public override void SetUp(Node node) => node.StartEntities("campaigns", Props.Create<Campaign>());

    public override void Work(Node front) => front.Every(250, turn => front.Ask("campaigns", Node.Key(turn)));

    public override void Peak(Node front, string key)
    {
        front["campaigns"].Tell(new Job(key, Launch));
        front.System.Scheduler.ScheduleTellOnce(200, front["campaigns"], new Job(key, Cancel), ActorRefs.NoSender);
    }

    private sealed class Campaign : ReceiveActor
    {
        private bool _isCancelled;

        public Campaign()
        {
            var mailer = Context.ActorOf(Props.Create<Mailer>(new Func<bool>(() => _isCancelled)));
            Receive<Job>(job => job.Number == Launch, _ => Enumerable.Range(0, 200).ToList().ForEach(mail => mailer.Tell(mail)));
            Receive<Job>(job => job.Number == Cancel, _ =>
            {
                _isCancelled = true;
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
            });
            Receive<Job>(job =>
            {
                Jobs.Do(job);
                Sender.Tell(job);
            });
        }
    }

    private sealed class Mailer : ReceiveActor
    {
        public Mailer(Func<bool> isCancelled) => ReceiveAsync<int>(async _ =>
        {
            await Task.Delay(100);
            if (isCancelled())
                Jobs.Unwanted();
        });
    }
}
