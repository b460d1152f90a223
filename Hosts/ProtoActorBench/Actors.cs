using System.Diagnostics;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using Google.Protobuf.WellKnownTypes;
using Proto;

namespace ActorUdp.ProtoActorBench;

/// <summary>Answers requests, and counts messages one way. All actors count together, and grant their sender more.</summary>
internal sealed class Recipient(Arrivals arrivals, int grant) : IActor
{
    private static readonly Empty _granted = new();

    public Task ReceiveAsync(IContext context)
    {
        if (context.Message is Int64Value request)
            context.Respond(request);
        else if (context.Message is StringValue text && arrivals.Add(ProtobufMessages.IsLast(text)) % grant == 0)
            context.Send(arrivals.Teller!, _granted);
        else if (context.Message is PID teller)
            context.Respond(arrivals.Teller = teller);
        return Task.CompletedTask;
    }
}

/// <summary>Sends messages one way as fast as the recipients allow. They have no sender, which is fastest in Proto.Actor.</summary>
internal sealed class Teller(PID[] targets, OneWayRun run) : IActor
{
    private readonly StringValue _more = ProtobufMessages.Text(isLast: false);
    private readonly StringValue _last = ProtobufMessages.Text(isLast: true);

    public Task ReceiveAsync(IContext context)
    {
        if (context.Message is OneWayRun.Start start)
            run.Begin(start);
        else if (context.Message is Empty)
            run.OnGranted();
        while (run.TryNext(out var recipient, out var isLast))
            context.Send(targets[recipient], isLast ? _last : _more);
        return Task.CompletedTask;
    }
}

/// <summary>Counts messages one way. Thread-safe.</summary>
internal sealed class Arrivals
{
    private long _total;
    private long _earlier;
    private long _lastAt;

    /// <summary>The actor that sends them.</summary>
    public PID? Teller { get; set; }

    public long Messages => Volatile.Read(ref _total) - _earlier;

    /// <summary>When the last message arrived, on the clock of <see cref="Stopwatch"/>.</summary>
    public long LastAt => Volatile.Read(ref _lastAt);

    /// <summary>Begins a new run. No messages may be on their way.</summary>
    public void Reset() => _earlier = _total;

    /// <returns>The number of messages in all runs.</returns>
    public long Add(bool isLast)
    {
        if (isLast)
            Volatile.Write(ref _lastAt, Stopwatch.GetTimestamp());
        return Interlocked.Increment(ref _total);
    }
}
