using System.Diagnostics;
using Akka.Cluster.Sharding;

namespace ActorUdp.Cli.Demo.Node;

/// <summary>Sends requests to the entities at a fixed rate, and counts the answers. It never repeats a request.</summary>
internal sealed class CountedRequests
{
    /// <summary>Requests per second.</summary>
    public const int Rate = 2_000;

    // An answer can arrive after that of a later request, which has another sender.
    private static readonly TimeSpan _quietTime = TimeSpan.FromMilliseconds(500);

    private readonly Task<long> _sending;
    private volatile bool _stops;
    private long _answered;

    /// <summary>Begins to send.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="entities">The shard region.</param>
    public CountedRequests(ActorSystem system, IActorRef entities)
    {
        var counter = system.ActorOf(Props.Create<Counter>(this));
        _sending = Task.Factory.StartNew(
            () => Send(entities, counter), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Stops sending, and waits for the last answers.</summary>
    /// <param name="askAll">Waits until each entity has answered a new request, which follows all earlier ones.</param>
    /// <returns>The number of requests, and of those without an answer.</returns>
    public async Task<(long Sent, long Lost)> StopAsync(Func<Task> askAll)
    {
        _stops = true;
        var sent = await _sending;
        await askAll();
        for (var before = -1L; Volatile.Read(ref _answered) is var now && now != sent && now != before; before = now)
            await Task.Delay(_quietTime);
        return (sent, sent - Volatile.Read(ref _answered));
    }

    private long Send(IActorRef entities, IActorRef counter)
    {
        var started = Stopwatch.GetTimestamp();
        var sent = 0L;
        for (; !_stops; Thread.Sleep(1))
        {
            for (var due = Stopwatch.GetElapsedTime(started).TotalSeconds * Rate; sent < due; sent++)
                entities.Tell(new ShardingEnvelope($"{sent % DemoApplication.EntityCount}", sent), counter);
        }
        return sent;
    }

    private sealed class Counter(CountedRequests requests) : UntypedActor
    {
        protected override void OnReceive(object message) => Interlocked.Increment(ref requests._answered);
    }
}
