using Akka.Routing;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace ActorUdp.Judge.Applications;

/// <summary>An entity runs a stream for each site, which downloads six pages, and has a pool of children parse them.</summary>
internal sealed class Downloads : Application
{
    public override void SetUp(Node node) => node.StartEntities("downloads", Props.Create<Downloader>());

    public override void Work(Node front) => front.Every(500, turn => front.Tell("downloads", Node.Key(turn)));

    public override void Peak(Node front, string key) => front.Tell("downloads", key, count: 5);

    private sealed record Parsed(Job Site);

    private sealed class Downloader : ReceiveActor
    {
        public Downloader()
        {
            var materializer = Context.Materializer();
            var parsers = Context.ActorOf(Props.Create<Parser>().WithRouter(new RoundRobinPool(3)));
            Receive<Job>(site =>
            {
                Jobs.Begin(site);
                Source.From(Enumerable.Range(0, 6))
                    .SelectAsyncUnordered(2, Download)
                    .SelectAsyncUnordered(2, page => parsers.Ask<int>(page, TimeSpan.FromSeconds(10)))
                    .RunWith(Sink.Ignore<int>(), materializer)
                    .PipeTo(Self, success: _ => new Parsed(site));
            });
            Receive<Parsed>(parsed => Jobs.Finish(parsed.Site));
        }

        private static async Task<int> Download(int page)
        {
            await Task.Delay(Random.Shared.Next(100, 400));
            return page;
        }
    }

    private sealed class Parser : ReceiveActor
    {
        public Parser() => ReceiveAsync<int>(async page =>
        {
            await Task.Delay(50);
            Sender.Tell(page);
        });
    }
}
