using System.Diagnostics;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Bench.Subjects.Actors;

/// <summary>Sends messages to actors of another node as fast as they allow (<see cref="OneWayRun"/>).</summary>
internal sealed class TellingActor : ReceiveActor
{
    private const int MaximumBetweenLooks = 64;
    private const int BytesBetweenLooks = 64 * 1024;

    private static readonly ActivitySource _requests = new("ActorUdp");

    private readonly IActorRef[] _targets;
    private readonly int _sampleEvery;
    private readonly object[] _messages;
    private readonly object _last;
    private readonly OneWayRun _run;

    /// <param name="targets">The recipients: each a <see cref="CountingActor"/>, or one shard region.</param>
    /// <param name="create">Creates a message from a number (<see cref="OrderNumber"/>).</param>
    /// <param name="entities">The number of entities of a shard region, which get messages in turn; otherwise 1.</param>
    /// <param name="options">The size of messages, and how many may be on their way.</param>
    public TellingActor(IActorRef[] targets, Func<long, object> create, int entities, BenchOptions options)
    {
        _targets = targets;
        _sampleEvery = options.SampleEvery;
        _run = new(
            options.MaximumUncounted,
            options.Grant,
            targets.Length,
            Math.Clamp(BytesBetweenLooks / options.Size, 1, MaximumBetweenLooks));
        _messages = [.. Enumerable.Range(0, entities).Select(entity => create(OrderNumber.Of(entity)))];
        _last = create(OrderNumber.Of(0, isLast: true));
        Receive<OneWayRun.Start>(start =>
        {
            _run.Begin(start);
            Tell();
        });
        Receive<byte[]>(_ =>
        {
            _run.OnGranted();
            Tell();
        });
    }

    /// <summary>Sends messages for some time.</summary>
    /// <returns>The number of messages.</returns>
    public static Task<long> RunAsync(IActorRef teller, TimeSpan time, CancellationToken cancellationToken)
    {
        var start = new OneWayRun.Start(time);
        teller.Tell(start, ActorRefs.NoSender);
        return start.Sent.Task.WaitAsync(cancellationToken);
    }

    private void Tell()
    {
        // A grant may continue the trace of a message.
        if (_sampleEvery > 0)
            Activity.Current = null;
        var self = Self;
        for (var sent = _run.Sent; _run.TryNext(out var recipient, out var isLast); sent++)
        {
            using (_sampleEvery > 0 && sent % _sampleEvery == 0 ? _requests.StartActivity("request") : null)
                _targets[recipient].Tell(isLast ? _last : _messages[sent % _messages.Length], self);
        }
    }
}
