using System.Collections.Concurrent;
using System.Diagnostics;

namespace ActorUdp.Specs.Remote;

/// <summary>Begins requests, and collects the spans of ActorUdp as OpenTelemetry would.</summary>
internal sealed class Spans : IDisposable
{
    private readonly ConcurrentQueue<Activity> _ended = new();
    private readonly ActivityListener _listener;

    public Spans()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "ActorUdp" or nameof(Spans),
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public static ActivitySource Source { get; } = new(nameof(Spans));

    /// <summary>The ID of the calling thread's trace; empty: none.</summary>
    public static string CurrentTrace => Activity.Current?.TraceId.ToString() ?? "";

    public IEnumerable<Activity> All => _ended;

    /// <summary>Runs an action in a new trace.</summary>
    public static Activity Request(Action action)
    {
        using var request = Source.StartActivity("request")!;
        action();
        return request;
    }

    /// <summary>The spans of a request that have ended, without its own.</summary>
    public Activity[] Of(Activity request) =>
        [.. _ended.Where(span => span.TraceId == request.TraceId && span != request).OrderBy(span => span.StartTimeUtc)];

    /// <summary>Waits until a request has so many spans.</summary>
    public async Task<Activity[]> Of(Activity request, int count)
    {
        await Eventually.Holds(() => Of(request).Length >= count, () => $"The trace has {Of(request).Length} of {count} spans.");
        Assert.Equal(count, Of(request).Length);
        return Of(request);
    }

    /// <summary>Waits for the spans of a request, and checks that each is the child of the one before it.</summary>
    public async Task<Activity[]> Chain(Activity request, params string[] names)
    {
        var spans = await Of(request, names.Length);
        Assert.Equal(names, spans.Select(span => span.DisplayName));
        Assert.Equal(spans.Prepend(request).SkipLast(1).Select(span => span.SpanId), spans.Select(span => span.ParentSpanId));
        return spans;
    }

    public void Dispose() => _listener.Dispose();
}

/// <summary>Answers each message with the ID of the trace in which it is processed.</summary>
internal class Reporter : UntypedActor
{
    protected override void OnReceive(object message) => Sender.Tell(Spans.CurrentTrace);
}

/// <summary>Runs the actions that it receives.</summary>
internal sealed class Runner : ReceiveActor, IWithTimers
{
    public Runner()
    {
        Receive<Action>(action => action());
        Receive<Action<Runner>>(action => action(this));
        ReceiveAsync<Func<Task>>(action => action());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static IActorContext Inside => Context;
}
