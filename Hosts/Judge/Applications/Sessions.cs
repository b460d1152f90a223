using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Applications;

/// <summary>
/// Persistent entities passivate when they are idle. They have their own stop message, as Akka's manual advises.
/// </summary>
internal sealed class Sessions : Application
{
    private const string Stop = "stop";

    public override int WriteTime => 50;

    public override void SetUp(Node node) => node.StartEntities("sessions", Props.Create<Session>(), Stop);

    public override void Work(Node front) => front.Every(260, turn => front.Ask("sessions", Node.Key(turn)));

    public override void Load(Node front) => front.EveryEntity(80, key => front.Ask("sessions", key));

    public override void Peak(Node front, string key) => front.Tell("sessions", key, count: 10);

    private sealed class Session : PersistentEntity
    {
        public Session()
        {
            Context.SetReceiveTimeout(TimeSpan.FromMilliseconds(900));
            Command<ReceiveTimeout>(_ => Context.Parent.Tell(new Passivate(Stop)));
            Command<string>(_ => Context.Stop(Self));
            Command<Job>(click => Persist(click, _ =>
            {
                Jobs.Do(click);
                Sender.Tell(click);
            }));
        }
    }
}
