namespace ActorUdp.Judge.Applications;

/// <summary>
/// A singleton starts a child for each request, which asks all entities, and answers when it has their results.
/// </summary>
internal sealed class Search : Application
{
    public override void SetUp(Node node)
    {
        var indexes = node.StartEntities("indexes", Props.Create<Index>());
        node.StartSingleton("search", Props.Create<Dispatcher>(indexes));
    }

    public override void Work(Node front) => front.Every(500, _ => front.Ask("search", "search"));

    private sealed class Dispatcher : ReceiveActor
    {
        public Dispatcher(IActorRef indexes) => Receive<Job>(query =>
        {
            Jobs.Begin(query);
            Context.ActorOf(Props.Create<Collector>(indexes, query, Sender));
        });
    }

    private sealed class Collector : ReceiveActor
    {
        private int _missing = Node.Shards;

        public Collector(IActorRef indexes, Job query, IActorRef caller)
        {
            for (var shard = 0; shard < Node.Shards; shard++)
                indexes.Tell(query with { Key = Node.Key(shard) });
            Context.SetReceiveTimeout(TimeSpan.FromSeconds(5));
            Receive<ReceiveTimeout>(_ => Context.Stop(Self));
            Receive<Job>(_ =>
            {
                if (--_missing > 0)
                    return;
                Jobs.Finish(query);
                caller.Tell(query);
                Context.Stop(Self);
            });
        }
    }

    private sealed class Index : ReceiveActor
    {
        public Index() => Receive<Job>(query => Task.Delay(100).PipeTo(Sender, success: () => query));
    }
}
