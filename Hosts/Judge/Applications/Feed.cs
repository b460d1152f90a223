using Akka.Streams;
using Akka.Streams.Dsl;

namespace ActorUdp.Judge.Applications;

/// <summary>A singleton reads a stream, and gives each reading to a child. It stops reading at its termination message.</summary>
internal sealed class Feed : Application
{
    public override void SetUp(Node node) => node.StartSingleton("reader", Props.Create<Reader>(), stopMessage: "finish");

    private sealed class Reader : ReceiveActor
    {
        public Reader()
        {
            var self = Self;
            var (feed, done) = Source.From(Enumerable.Range(0, 100_000))
                .ViaMaterialized(KillSwitches.Single<int>(), Keep.Right)
                .SelectAsyncUnordered(4, _ => self.Ask<int>(Random.Shared.Next(1000), TimeSpan.FromSeconds(20)))
                .ToMaterialized(Sink.Ignore<int>(), Keep.Both)
                .Run(Context.Materializer());
            done.PipeTo(self, success: _ => PoisonPill.Instance);
            Receive<int>(
                id => Context.Child($"{id}").GetOrElse(() => Context.ActorOf(Props.Create<Device>(), $"{id}")).Forward(id));
            Receive<string>(_ => feed.Shutdown());
        }
    }

    private sealed class Device : ReceiveActor
    {
        public Device() => ReceiveAsync<int>(async id =>
        {
            await Task.Delay(Random.Shared.Next(150, 450));
            Sender.Tell(id);
        });
    }
}
