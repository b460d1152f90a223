using System.Diagnostics;
using System.Runtime;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using ActorUdp.Workbench.Lab.Topology;
using Shop;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary>The state of a node at a moment.</summary>
/// <param name="At">The moment, on the clock of <see cref="Stopwatch"/>.</param>
/// <param name="Arrived">The number of large messages from each sender.</param>
/// <param name="CompilingMs">How long the process has compiled code so far.</param>
/// <param name="Statistics">ActorUdp's figures of the connection to the other node.</param>
/// <param name="Problem">What was wrong since the previous look, or null.</param>
internal sealed record NodeLook(long At, long[] Arrived, double CompilingMs, JsonObject? Statistics, string? Problem);

/// <summary>The actor system in a process of <c>lab akka</c>: the receiver or a sender. Each run has a new one.</summary>
internal sealed class LoadEnd(BenchOptions options, RemoteSystem node, ArrivalTally[] arrivals) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopped = new();
    private RemoteSender? _sender;
    private IActorRef _echo = ActorRefs.Nobody;
    private object[] _questions = [MessageFormat.Default.Create(OrderNumber.Of(0))];
    private PingSeries? _asks;

    private string Address => node.Address;

    /// <summary>Adds the commands that <see cref="AkkaMeasurement"/> sends.</summary>
    public static void AddTo(ProcessCommands commands)
    {
        LoadEnd node = null!;
        commands
            .On("akka-start", async command =>
            {
                node = await StartAsync(BenchNode.OptionsOf(command), (bool)command["isReceiver"]!);
                return BenchNode.Value(node.Address);
            })
            .On("akka-connect", command => node.ConnectAsync((string)command["address"]!, (int)command["sender"]!))
            .On("akka-tell", command => { _ = node.SendLargeAsync((string)command["sharded"]!); })
            .On("akka-ask", command => node.StartAsking())
            .On("akka-look", command => BenchNode.Value(node.Look()))
            .On("akka-stop", command => node.StopAsync())
            .On("akka-asked", command => BenchNode.Value(node._asks!.Log()))
            .On("akka-end", command => node.DisposeAsync().AsTask());
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        _stopped.Dispose();
    }

    private static async Task<LoadEnd> StartAsync(BenchOptions options, bool isReceiver)
    {
        if (!isReceiver)
            return new(options, new RemoteSystem(options, new NodePlace(LabPlan.ClientAddress)), []);
        var end = await RemoteReceiver.StartAsync(options, new NodePlace(LabPlan.ServerAddress));
        var others = Enumerable.Range(1, AkkaScenario.MaximumSenders - 1).Select(sender =>
            end.AddCounter(CounterOf(sender), options));
        return new(options, end, [end.Arrivals, .. others]);
    }

    private static string CounterOf(int sender) => sender == 0 ? CountingActor.Recipient : $"{CountingActor.Recipient}{sender}";

    private async Task ConnectAsync(string address, int sender)
    {
        _sender = new RemoteSender(node, address, options, lookups: (Count: 1, Seconds: 60));
        await _sender.ChooseCounterAsync(CounterOf(sender));

        // On the lane of the large messages, a question would wait for all of them, whatever the path does.
        string[] echoes = [.. Enumerable.Range(0, RemoteReceiver.MaximumClients).Select(RemoteReceiver.EchoOf)];
        _echo = await _sender.FindAsync(echoes.FirstOrDefault(echo => LaneOf(echo) != LaneOf(CounterOf(sender)), echoes[0]));
        if (options.Entities > 0)
        {
            var (shards, all) = (AnsweringEntity.Extractor, Query.ForAll(options.Entities, wantsList: false));
            _echo = await _sender.JoinAsync();
            _questions = [.. all.Where(query => shards.ShardId(query.Entity, query) != shards.ShardId(Transfer.Entity, null))];
        }
        await node.WhenOnPathAsync(_stopped.Token);

        int? LaneOf(string name) => NodeWiring.Of(node.System)?.Refs.Lanes.LaneOf($"/user/{name}");
    }

    private async Task SendLargeAsync(string sharded)
    {
        if (sharded == "")
            await _sender!.SendAsync(TimeSpan.FromDays(365), default);
        while (sharded != "" && !_stopped.IsCancellationRequested)
            await _echo.Ask(sharded == AkkaScenario.Requests ? Transfer.Large : Transfer.Empty);
    }

    private void StartAsking()
    {
        var asked = 0;
        _asks = new PingSeries(
            answered => ping => _ = AskAsync(() => answered(ping)), _stopped.Token, AkkaScenario.AsksPerSecond);

        async Task AskAsync(Action answered)
        {
            await _echo.Ask<object>(_questions[asked++ % _questions.Length]);
            answered();
        }
    }

    private NodeLook Look() => new(
        Stopwatch.GetTimestamp(), [.. arrivals.Select(tally => tally.Messages)],
        JitInfo.GetCompilationTime().TotalMilliseconds,
        options.Main == Subject.AkkaUdp && UdpTransport.Get(node.System).Peers() is [var peer]
            ? JsonResult.Of(peer.Statistics)
            : null,
        node.CheckPath());

    private Task StopAsync()
    {
        _sender!.Stop();
        return _stopped.CancelAsync();
    }
}
