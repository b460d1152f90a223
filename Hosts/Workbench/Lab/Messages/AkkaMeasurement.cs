using System.Diagnostics;
using System.Text.Json;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary>
/// Builds the network of a scenario, measures Akka's messages on each transport, and removes the network. The runs of a transport
/// share their processes, but each has new actor systems, connections and TCP flows.
/// </summary>
/// <param name="scenario">The path and the traffic.</param>
/// <param name="options">The transports, their settings, and the number and length of runs.</param>
/// <param name="cancelled">Ends the measurement early. The network is removed then, too.</param>
internal sealed class AkkaMeasurement(AkkaScenario scenario, BenchOptions options, CancellationToken cancelled)
{
    private const int MaximumWaitsForAnswers = 4;

    private static readonly TimeSpan _headStart = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _pollLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _look = TimeSpan.FromMilliseconds(100);

    private readonly LabPlan _plan = new(scenario.Path, Environment.ProcessId);

    /// <summary>What is measured without options.</summary>
    public static BenchOptions Defaults { get; } = new()
    {
        Kind = BenchKind.Bulk,
        Main = Subject.AkkaUdp,
        Rivals = [Subject.Akka],
        Size = AkkaScenario.LargeSize,
        Runs = 1,
        Time = TimeSpan.FromSeconds(5),
        WarmUp = TimeSpan.FromSeconds(3),
    };

    /// <param name="say">Gets each step.</param>
    /// <param name="needsRival">
    /// Decides from ActorUdp's figures whether DotNetty runs, although the options have no rival.
    /// </param>
    public async Task<AkkaReport> RunAsync(Action<string> say, Func<AkkaReport, bool>? needsRival = null)
    {
        await using var network = await LabNetwork.BuildAsync(_plan, cancelled);
        new Bottleneck(_plan).Build(scenario.Policer).ToList().ForEach(tool => tool.Run());
        var actorUdp = await MeasureAsync(Subject.AkkaUdp, step => say($"{scenario}: ActorUdp, {step}"));
        var conditions = LabConditions.Now(options.Runs, options.WarmUp, options.Time, TimeSpan.Zero);
        var report = new AkkaReport(scenario, conditions, Forwarder: null, actorUdp, DotNetty: null);
        if (options.Rivals.Count > 0 || needsRival?.Invoke(report) == true)
            report = report with { DotNetty = await MeasureAsync(Subject.Akka, step => say($"{scenario}: DotNetty, {step}")) };
        return report with { Forwarder = await network.EndForwarderAsync() };
    }

    private async Task<AkkaFigures> MeasureAsync(Subject subject, Action<string> say)
    {
        await using var pair = new SubjectPair(subject, cancelled, _plan);
        NodeProcess[] senders =
            [pair.Sender, .. Enumerable.Range(2, scenario.Senders - 1).Select(i => pair.Start($"sender {i}", _plan.HostA))];
        List<PeriodFigures[]> runs = [];
        for (var run = 1; run <= options.Runs; run++)
        {
            say($"run {run} of {options.Runs}");
            runs.Add(await RunOnceAsync(pair, senders));
            if (run < options.Runs)
                await Task.WhenAll(senders.Append(pair.Receiver).Select(node => pair.AskAsync(node, "akka-end")));
        }
        return new AkkaFigures(
            PeriodFigures.Of([.. runs.Select(run => run[0])]),
            scenario.AfterFlowsSeconds is null ? null : PeriodFigures.Of([.. runs.Select(run => run[1])]));
    }

    // Returns the figures beside the flows and, if wanted, those after them.
    private async Task<PeriodFigures[]> RunOnceAsync(SubjectPair pair, NodeProcess[] senders)
    {
        await using var flows = new TcpFlows(scenario.Flows, _plan, cancelled);
        var address = await StartNodesAsync(pair, senders);
        if (scenario is { Flows: > 0, FlowsStartLate: false })
        {
            await flows.StartAsync();
            await Task.Delay(_headStart, cancelled);
        }
        await Task.WhenAll(senders.Select((node, i) => pair.AskAsync(node, "akka-connect", ("address", address), ("sender", i))));
        if (scenario.FlowsStartLate)
            await flows.StartAsync();
        await StartMessagesAsync(pair, senders);

        // The code for a look is compiled during the warm-up.
        await LookAsync();
        List<(Look From, Look To)> periods = [await WatchAsync(options.WarmUp)];
        if (scenario.AfterFlowsSeconds is { } pause)
        {
            await flows.EndAsync();
            periods.Add(await WatchAsync(TimeSpan.FromSeconds(pause)));
        }

        // On a busy machine, questions that were due may not have been sent yet.
        await PollAsync<PingLog>(
            pair, pair.Sender, "akka-asked", log => log.Sent is [.., var last] && last >= periods[^1].To.Began);
        await Task.WhenAll(senders.Select(node => pair.AskAsync(node, "akka-stop")));
        await flows.EndAsync();

        // The last answers may be the slowest.
        var asks = await PollAsync<PingLog>(pair, pair.Sender, "akka-asked", log => !log.Answered.Contains(0));
        for (var round = 1; round < MaximumWaitsForAnswers && periods.Exists(period => !HasAnswers(period)); round++)
            asks = await PollAsync<PingLog>(pair, pair.Sender, "akka-asked", log => !log.Answered.Contains(0));
        return [.. periods.Select(period => PeriodFigures.Between(period.From, period.To, asks, scenario))
            .Select(of =>
                of.Asks.Answered > 0
                    ? of
                    : of with { Problems = [.. of.Problems, $"none of {of.Asks.Unanswered} questions was answered"] })];

        bool HasAnswers((Look From, Look To) period) => asks.Between(period.From.Ended, period.To.Began).Answered > 0;

        async Task<(Look, Look)> WatchAsync(TimeSpan pause)
        {
            await Task.Delay(pause, cancelled);
            var from = await LookAsync();
            await Task.Delay(options.Time, cancelled);
            return (from, await LookAsync());
        }

        async Task<Look> LookAsync()
        {
            var began = Stopwatch.GetTimestamp();
            var nodes = Task.WhenAll(senders.Prepend(pair.Receiver).Select(node => pair.AskAsync<NodeLook>(node, "akka-look")));
            var neighbours = flows.LookAsync();
            var packets = new Bottleneck(_plan).Count();
            return new Look(began, await nodes, await neighbours, packets, Stopwatch.GetTimestamp())
            {
                Machine = MachineTime.Now(),
            };
        }
    }

    // Returns the address of the receiver.
    private async Task<string> StartNodesAsync(SubjectPair pair, NodeProcess[] senders)
    {
        var buffer = scenario.ReceiveBufferBytes is { } bytes ? $"actor-udp.socket-receive-buffer = {bytes} B\n" : "";
        var own = options with
        {
            Main = pair.Subject,
            Size = scenario.Size,
            Entities = scenario.Sharded is null ? 0 : 1_000,
            Window = scenario.Window,
            Content = MessageContent.Random,
            Settings = buffer + options.Settings,
        };
        return (await Task.WhenAll(senders.Prepend(pair.Receiver).Select(node => pair.AskAsync<string>(
            node, "akka-start", ("options", JsonSerializer.SerializeToNode(own)!), ("isReceiver", node == pair.Receiver)))))[0];
    }

    // Returns when the first messages have arrived. Compiling their code takes seconds on a busy machine.
    private async Task StartMessagesAsync(SubjectPair pair, NodeProcess[] senders)
    {
        await pair.AskAsync(pair.Sender, "akka-ask");
        await PollAsync<PingLog>(pair, pair.Sender, "akka-asked", log => log.Answered.Exists(at => at != 0));
        if (scenario.OnlyAsks)
            return;
        await Task.WhenAll(senders.Select(node => pair.AskAsync(node, "akka-tell", ("sharded", scenario.Sharded ?? ""))));
        await PollAsync<NodeLook>(pair, pair.Receiver, "akka-look", look => !look.Arrived[..senders.Length].Contains(0));
    }

    // Repeats a command until its result is as expected, or for a limited time.
    private async Task<T> PollAsync<T>(SubjectPair pair, NodeProcess node, string command, Func<T, bool> isDone)
    {
        for (var started = Stopwatch.GetTimestamp(); ; await Task.Delay(_look, cancelled))
        {
            var result = await pair.AskAsync<T>(node, command);
            if (isDone(result) || Stopwatch.GetElapsedTime(started) > _pollLimit)
                return result;
        }
    }
}
