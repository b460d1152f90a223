using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using Google.Protobuf.WellKnownTypes;
using Proto;

namespace ActorUdp.ProtoActorBench;

/// <summary>Answers requests, and counts messages one way. All actors count together, and grant their sender more.</summary>
internal sealed class Recipient(ArrivalTally arrivals, int grant) : IActor
{
    private static readonly Empty _granted = new();
    private static PID? _teller;

    public Task ReceiveAsync(IContext context)
    {
        if (context.Message is Int64Value request)
            context.Respond(request);
        else if (context.Message is StringValue text && arrivals.AddShared(ProtobufMessages.IsLast(text)) % grant == 0)
            context.Send(_teller!, _granted);
        else if (context.Message is PID teller)
            context.Respond(_teller = teller);
        return Task.CompletedTask;
    }
}

/// <summary>
/// Sends messages one way as fast as the recipients allow. They have no sender, which is fastest in Proto.Actor.
/// </summary>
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
