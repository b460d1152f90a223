using System.Security.Cryptography;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects;
using Shop;

namespace ActorUdp.Workbench.Bench.ManyPeers;

/// <summary>The peers of a <see cref="MeasuredNode"/>: actor systems in one process, each with its own port.</summary>
internal sealed class PeerNodes : IReceivingEnd
{
    public const string ActorName = "peer";

    /// <summary>The message that a peer answers with <see cref="AnswerSize"/> bytes.</summary>
    public const string Request = "document";

    public const int AnswerSize = 50_000;

    // With Akka's 10 ms, the idle schedulers of all peers would take much of the processors' time.
    private const string SlowScheduler = "akka.scheduler.tick-duration = 100 ms";

    private static readonly byte[] _answer = RandomNumberGenerator.GetBytes(AnswerSize);

    private readonly RemoteSystem[] _nodes;
    private readonly Lock _lock = new();

    // How many peers have each broadcast that hasn't reached all of them. Guarded by the lock.
    private readonly Dictionary<long, int> _reached = [];

    public PeerNodes(BenchOptions options)
    {
        _nodes = [.. Enumerable.Range(0, options.Peers).Select(_ => new RemoteSystem(options, new(Hocon: SlowScheduler)))];
        foreach (var node in _nodes)
            node.System.ActorOf(Props.Create(() => new Peer(this)), ActorName);
    }

    /// <summary>The addresses of all peers, separated by spaces.</summary>
    public string Address => string.Join(' ', _nodes.Select(node => node.Address));

    public ArrivalTally Arrivals { get; } = new();

    public Task WhenOnPathAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_nodes.Select(node => node.WhenOnPathAsync(cancellationToken)));

    // Each node is asked, because it only reports what has happened since the last call.
    public string? CheckPath() => _nodes.Select(node => node.CheckPath()).ToList().Find(problem => problem is not null);

    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));

    // Each peer gets the broadcasts in order, so they are also complete in order.
    private void OnNews(long number)
    {
        lock (_lock)
        {
            var reached = _reached[number] = _reached.GetValueOrDefault(number) + 1;
            if (reached < _nodes.Length)
                return;
            _reached.Remove(number);
            Timetable.Arrive();
        }
    }

    /// <summary>The message of a broadcast. It has no answer.</summary>
    public sealed record News(Order Order);

    private sealed class Peer(PeerNodes all) : UntypedActor
    {
        private long _orders;
        private long _news;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Order order:
                    OrderNumber.Sample(order, _orders++);
                    Sender.Tell(order);
                    break;
                case Request:
                    Sender.Tell(_answer);
                    break;
                case News news:
                    OrderNumber.Sample(news.Order, _news);
                    all.OnNews(_news++);
                    break;
            }
        }
    }
}
