using System.Diagnostics;
using System.Text.Json.Nodes;

namespace ActorUdp.Cli.Pings;

/// <summary>Measures how many messages an actor answers per second.</summary>
/// <param name="recipient">The actor. It must answer each message.</param>
/// <param name="messages">The messages to send, in turn.</param>
internal sealed class PingPongClient(IActorRef recipient, object[] messages) : UntypedActor
{
    private Run? _run;
    private IActorRef? _caller;
    private long _answered;
    private int _open;
    private int _next;

    /// <summary>Runs some clients together. Returns the number of answers, and the time.</summary>
    public static async Task<JsonObject> MeasureAsync(IEnumerable<IActorRef> clients, int underWay, TimeSpan time)
    {
        var started = Stopwatch.GetTimestamp();
        var run = new Run(underWay, started + (long)(time.TotalSeconds * Stopwatch.Frequency));
        var answered = await Task.WhenAll(clients.Select(client => client.Ask<long>(run, Timeout.InfiniteTimeSpan)));
        return new JsonObject { ["answered"] = answered.Sum(), ["seconds"] = Stopwatch.GetElapsedTime(started).TotalSeconds };
    }

    protected override void OnReceive(object message)
    {
        if (message is Run run)
        {
            (_run, _caller, _answered) = (run, Sender, 0);
            while (_open < run.UnderWay)
                Send();
            return;
        }
        _open--;
        _answered++;

        // Answers after the end of the time count, too. The run ends with the last one.
        if (Stopwatch.GetTimestamp() < _run!.Until)
            Send();
        else if (_open == 0)
            _caller!.Tell(_answered, Self);
    }

    private void Send()
    {
        _open++;
        _next = (_next + 1) % messages.Length;
        recipient.Tell(messages[_next], Self);
    }

    /// <param name="UnderWay">The number of messages that wait for an answer at the same time.</param>
    /// <param name="Until">When to stop sending, by <see cref="Stopwatch"/>.</param>
    private sealed record Run(int UnderWay, long Until) : INoSerializationVerificationNeeded;
}
