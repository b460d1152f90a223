using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Pings;
using Akka.Cluster.Sharding;
using HdrHistogram;

namespace ActorUdp.Cli.Clusters;

/// <summary>Asks the entities and the singleton for their nodes. A question is repeated until it is answered.</summary>
internal sealed class Probes(OrderService service, CancellationToken cancelled)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private const string Question = "where are you?";
    private const int UnderWay = 1_000;

    private static readonly TimeSpan _repeatAfter = TimeSpan.FromSeconds(1);

    private readonly string[] _recipients = service.HasSingleton ? [.. service.EntityIds, Billing.Id] : service.EntityIds;
    private readonly Lock _gate = new();
    private readonly LongHistogram _times = Latencies.NewHistogram();
    private string[] _places = [];
    private int _repeated;

    private IActorRef Region => service.RouteTo(_recipients[0]);

    /// <summary>Asks until it is cancelled. Each actor gets one question at a time.</summary>
    public Task RunAsync() => Task.WhenAll(_recipients.Select(async id =>
    {
        while (true)
        {
            await AskAsync(id, _repeatAfter);
            await Task.Delay(Interval, cancelled);
        }
    }));

    /// <summary>Waits until all have answered once more. Repeats questions sooner, because a dead node loses them.</summary>
    public Task AnswersAsync() => Task.WhenAll(_recipients.Select(id => AskAsync(id, Interval)));

    /// <summary>Waits until all have answered once more.</summary>
    /// <returns>The nodes of the actors, and figures of all questions to other nodes since the last call.</returns>
    public async Task<JsonObject> CheckAsync()
    {
        // Questions to many entities are repeated later, so that they don't add to an overload.
        var nodes = await Task.WhenAll(_recipients.Select(id => AskAsync(id, (1 + _recipients.Length / 50) * _repeatAfter)));
        lock (_gate)
        {
            _places = nodes[..service.Plan.Entities];
            var result = new JsonObject
            {
                ["singleton"] = service.HasSingleton ? nodes[^1] : null,
                ["entities"] = new JsonObject(
                    _places.CountBy(node => node).Select(count => KeyValuePair.Create(count.Key, (JsonNode?)count.Value))),
                ["answered"] = _times.TotalCount,
                ["repeated"] = Interlocked.Exchange(ref _repeated, 0),
                ["p99Microseconds"] = _times.At(99).TotalMicroseconds,
            };
            _times.Reset();
            return result;
        }
    }

    /// <summary>Waits until the coordinator knows so many regions.</summary>
    public async Task RegionsAsync(int count)
    {
        while ((await AskAsync<CurrentRegions>(Region, GetCurrentRegions.Instance, _repeatAfter)).Regions.Count != count)
            await Task.Delay(Interval, cancelled);
    }

    /// <summary>Sends as many requests as possible to the entities that the last check has found on other nodes.</summary>
    public async Task<JsonObject> MeasureAsync(ActorSystem system, object content, TimeSpan time)
    {
        object[] requests =
        [
            .. service.EntityIds.Where((_, i) => _places[i] != service.Node).Select(id => new ShardingEnvelope(id, content)),
        ];
        var client = system.ActorOf(Props.Create(() => new PingPongClient(Region, requests)));
        var result = await PingPongClient.MeasureAsync([client], UnderWay, time);
        system.Stop(client);
        return result;
    }

    private async Task<string> AskAsync(string id, TimeSpan repeatAfter)
    {
        var started = Stopwatch.GetTimestamp();
        var node = await AskAsync<string>(
            service.RouteTo(id), id == Billing.Id ? Question : new ShardingEnvelope(id, Question), repeatAfter);
        if (node != service.Node)
        {
            lock (_gate)
                _times.Record((long)Stopwatch.GetElapsedTime(started).TotalNanoseconds);
        }
        return node;
    }

    // A late answer to an earlier question counts, too. Otherwise, an overloaded cluster would never seem to answer.
    private async Task<T> AskAsync<T>(IActorRef recipient, object question, TimeSpan repeatAfter)
    {
        using var open = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        var first = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        for (; ; Interlocked.Increment(ref _repeated))
        {
            cancelled.ThrowIfCancellationRequested();
            _ = recipient.Ask<T>(question, open.Token).ContinueWith(
                asked => asked.IsCompletedSuccessfully && first.TrySetResult(asked.Result), TaskScheduler.Default);
            if (await Task.WhenAny(first.Task, Task.Delay(repeatAfter, open.Token)) == first.Task)
                break;
        }
        open.Cancel();
        return await first.Task;
    }
}
