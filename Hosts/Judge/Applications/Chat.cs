using Akka.Cluster.Tools.PublishSubscribe;

namespace ActorUdp.Judge.Applications;

/// <summary>Entities publish each message to a topic, to which the front node subscribes.</summary>
internal sealed class Chat : Application
{
    private const string Topic = "chat";

    public override void SetUp(Node node)
    {
        var mediator = DistributedPubSub.Get(node.System).Mediator;
        node.StartEntities("rooms", Props.Create<Room>(mediator));
        if (node.IsWorker)
            return;
        var screen = node.System.ActorOf(Props.Create<Screen>());
        mediator.Tell(new Subscribe(Topic, screen), screen);
    }

    public override void Work(Node front) => front.Every(200, turn => front.Tell("rooms", Node.Key(turn)));

    private sealed class Room : ReceiveActor
    {
        public Room(IActorRef mediator) => Receive<Job>(line =>
        {
            Jobs.Begin(line);
            mediator.Tell(new Publish(Topic, line));
        });
    }

    private sealed class Screen : ReceiveActor
    {
        public Screen()
        {
            Receive<Job>(Jobs.Finish);
            Receive<SubscribeAck>(_ => { });
        }
    }
}
