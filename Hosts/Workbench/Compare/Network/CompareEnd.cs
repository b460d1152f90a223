using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Pings;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using static ActorUdp.Workbench.Compare.Network.CompareSystem;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>
/// The actor system of <c>compare</c> in a <see cref="BenchNode"/>. Its commands come only from the parent process, never
/// from the network.
/// </summary>
internal sealed class CompareEnd
{
    private static readonly TimeSpan _arrivalLimit = TimeSpan.FromSeconds(60);

    private RemoteSystem? _node;
    private ArrivalTally[] _arrivals = [];
    private (RemoteSender Sender, IActorRef Recipient) _records;
    private (RemoteSender Sender, IActorRef Recipient) _large;
    private IActorRef _echo = ActorRefs.Nobody;

    /// <summary>Adds the commands that <see cref="NodeProcesses"/> sends.</summary>
    public static void AddTo(ProcessCommands commands)
    {
        var end = new CompareEnd();
        commands
            .On("compare-start", command => BenchNode.Value(end.Start(Argument<NodeOptions>(command))))
            .On("compare-connect", async command => BenchNode.Value(await end.TryConnectAsync(Argument<string>(command))))
            .On(
                "compare-measure",
                async command => BenchNode.Value(await end.MeasureAsync(Argument<PartRequest>(command), commands.Ended)))
            .On("compare-status", command => BenchNode.Value(end.Status()))
            .On("compare-runtime", command => BenchNode.Value(WebSettings.Describe()));
    }

    private static T Argument<T>(JsonObject command) => command["value"].Deserialize<T>()!;

    private NodeStatus Status() => new(_node!.HasUsedTcp(), _arrivals.Sum(tally => tally.Messages));

    private int Start(NodeOptions options)
    {
        _node = Create(options);
        if (options.IsListener)
        {
            _arrivals = [_node.AddCounter(RecordRecipient, Records), _node.AddCounter(CountingActor.Recipient, Large)];
            _node.System.ActorOf(Props.Create<EchoActor>(), PingResponder.Recipient);
        }
        return ((ExtendedActorSystem)_node.System).Provider.DefaultAddress.Port!.Value;
    }

    private async Task<bool> TryConnectAsync(string hostAndPort)
    {
        RemoteSender records = SenderOf(Records), large = SenderOf(Large);
        try
        {
            _records = (records, await records.ChooseCounterAsync(RecordRecipient, MessageFormat.Default.Create));
            _large = (large, await large.ChooseCounterAsync(CountingActor.Recipient));
            _echo = await large.FindAsync(PingResponder.Recipient);
            return true;
        }
        catch (ActorNotFoundException)
        {
            return false;
        }

        RemoteSender SenderOf(BenchOptions options) =>
            new(_node!, $"akka.tcp://{Name}@{hostAndPort}", options, lookups: (Count: 3, Seconds: 10));
    }

    // Only uses the clock of this machine.
    private async Task<PartFigures> MeasureAsync(PartRequest request, CancellationToken cancelled)
    {
        var questions = CompareSystem.Questions with { Time = request.Time };
        if (request.Part == NetworkPart.Ask)
            return new PartFigures(0, 0, await AskAsync(questions with { Interval = TimeSpan.Zero }, cancelled));
        var sending = SendAsync(request.Part == NetworkPart.Records ? _records : _large, request.Time, cancelled);
        var latency = request.Part == NetworkPart.AskBesideLarge ? await AskAsync(questions, cancelled) : null;
        return await sending with { Latency = latency };
    }

    private static async Task<PartFigures> SendAsync(
        (RemoteSender Sender, IActorRef Recipient) to, TimeSpan time, CancellationToken cancelled)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            var sent = await to.Sender.SendAsync(time, cancelled).WaitAsync(time + _arrivalLimit, cancelled);

            // Messages to one actor arrive in order, so it has counted all of them when it answers.
            await to.Recipient.Ask<ActorIdentity>(new Identify(""), cancelled).WaitAsync(_arrivalLimit, cancelled);
            return new PartFigures(sent, sent / Stopwatch.GetElapsedTime(started).TotalSeconds, null);
        }
        catch (TimeoutException)
        {
            throw new CommandException(
                $"messages didn't arrive within {_arrivalLimit.TotalSeconds} s; the network has failed, or is too slow");
        }
    }

    private async Task<LatencyFigures> AskAsync(BenchOptions options, CancellationToken cancelled) =>
        (await RemoteSender.PingAsync(_echo, options, cancelled)).Uncorrected;
}

/// <summary>The state of a <see cref="CompareEnd"/>. The listener sends it as a line, such as <c>udp 1500</c>.</summary>
/// <param name="HasUsedTcp">Whether the node has sent anything over TCP since the previous status.</param>
/// <param name="Received">The number of one-way messages since the start.</param>
internal sealed record NodeStatus(bool HasUsedTcp, long Received)
{
    /// <exception cref="ControlException">The line is invalid.</exception>
    public static NodeStatus Parse(string line) =>
        line.Split(' ') is [("udp" or "tcp") and var path, var count]
        && long.TryParse(count, NumberStyles.None, null, out var received)
            ? new NodeStatus(path == "tcp", received)
            : throw new ControlException($"it has sent the invalid status '{line}'");

    public override string ToString() => $"{(HasUsedTcp ? "tcp" : "udp")} {Received}";
}
