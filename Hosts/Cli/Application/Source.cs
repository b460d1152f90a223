using System.Diagnostics;
using Akka;
using Akka.Cluster.Sharding;
using Akka.Util;

namespace ActorUdp.Cli.Application;

/// <summary>Sends a node's requests at fixed rates. It never waits for an answer, and never repeats a request.</summary>
internal sealed class Source(OrderService service) : UntypedActor, IWithTimers
{
    public const string Id = "source";

    /// <summary>Requests per second of each kind except the first.</summary>
    public const int LowRate = 10;

    // Consecutive requests go to the same entity. So one can overtake another, and some wait for an open write.
    private const int RequestsInRow = 3;

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(10);

    private readonly Random _random = new(MurmurHash.StringHash(service.Node));
    private readonly (double Due, int Sent, int Choice)[] _flows = new (double, int, int)[service.Plan.Kinds.Length];
    private int _rate;
    private long _last;
    private bool _isUnbound;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Answer answer:
                service.Note(Step.Answered, answer.By, answer.Request);
                break;
            case Tick when _rate > 0:
                SendDue();
                break;
            case SetRate set:
                (_rate, _last) = (set.Rate, service.Now);
                Timers.StartPeriodicTimer(nameof(Tick), new Tick(), _interval);
                Sender.Tell(Done.Instance);
                break;
            case Unbind:
                _isUnbound = true;
                Sender.Tell(Done.Instance);
                break;
        }
    }

    private void SendDue()
    {
        (var before, _last) = (_last, service.Now);
        var seconds = Stopwatch.GetElapsedTime(before, _last).TotalSeconds;
        foreach (var (index, kind) in service.Plan.Kinds.Index())
        {
            if (kind is Traffic.OrderToStock or Traffic.FromSingleton || (_isUnbound && kind != Traffic.FromConsumer))
                continue;
            ref var flow = ref _flows[index];
            for (flow.Due += seconds * (index == 0 ? _rate : LowRate); flow.Sent < flow.Due; flow.Sent++)
            {
                if (flow.Sent % RequestsInRow == 0)
                    flow.Choice = _random.Next();
                if (kind == Traffic.FromWorker)
                    service.RouteTo(Worker.Type).Tell(new ShardingEnvelope($"{Worker.Type}-{flow.Sent % Worker.Count}", "run"));
                else
                    service.Send(kind, Id, flow.Choice);
            }
        }
    }

    public sealed record SetRate(int Rate);

    /// <summary>The node begins to leave, and accepts no more requests from outside.</summary>
    public sealed record Unbind;

    private sealed record Tick;
}
