using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Parity.Nodes;
using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity;

/// <summary>Runs a scenario once, with a process for each node.</summary>
internal sealed class ScenarioRun
{
    // Longer than anything that a node waits for.
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    // Akka connects again after 5 s, and the cluster removes a member within some seconds.
    private static readonly TimeSpan _settling = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan _listening = TimeSpan.FromSeconds(8);

    // Akka waits 5 s before it connects again (retry-gate-closed-for).
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(10);

    // If the outcome isn't compared.
    private static readonly TimeSpan _shortTimeLimit = TimeSpan.FromSeconds(2);

    private readonly Scenario _scenario;
    private readonly Remoting _remoting;
    private readonly ProcessPool _pool;
    private readonly CancellationToken _cancelled;
    private readonly Dictionary<string, RunningNode> _nodes;

    // Later steps need the node.
    private bool _hasFailedStart;

    private ScenarioRun(Scenario scenario, Remoting remoting, ProcessPool pool, CancellationToken cancelled)
    {
        _scenario = scenario;
        _remoting = remoting;
        _pool = pool;
        _cancelled = cancelled;
        _nodes = scenario.Nodes.ToDictionary(plan => plan.Name, plan => new RunningNode(plan));
    }

    /// <summary>Returns an outcome for each step.</summary>
    public static async Task<IReadOnlyList<Outcome>> RunAsync(
        Scenario scenario, Remoting remoting, ProcessPool pool, CancellationToken cancelled)
    {
        var run = new ScenarioRun(scenario, remoting, pool, cancelled);
        var outcomes = new List<Task<Outcome>>();
        try
        {
            for (var i = 0; i < scenario.Steps.Count; i++)
            {
                var step = scenario.Steps[i];
                if (!step.IsAlongside)
                    await Task.WhenAll(outcomes).ConfigureAwait(false);
                outcomes.Add(
                    run._hasFailedStart
                        ? Task.FromResult(Outcome.NotReached)
                        : run.MeasureAsync(step, IntendedDifferences.IsUnimportant(scenario, i) ? _shortTimeLimit : _timeLimit));
            }
            return await Task.WhenAll(outcomes).ConfigureAwait(false);
        }
        finally
        {
            await Task.WhenAll(run._nodes.Values.Select(run.ReleaseAsync)).ConfigureAwait(false);
        }
    }

    private async Task<Outcome> MeasureAsync(Step step, TimeSpan timeLimit)
    {
        var started = Stopwatch.GetTimestamp();
        Outcome outcome;
        try
        {
            if (step.Act == Act.Kill)
            {
                await _pool.PrepareAsync(Configuration(_scenario.Nodes[0], port: 0), _limit, _cancelled).ConfigureAwait(false);
                started = Stopwatch.GetTimestamp();
            }
            outcome = await DoAsync(step, timeLimit).ConfigureAwait(false);
        }
        catch (NodeProcessException e)
        {
            _hasFailedStart |= step.Act is Act.Start or Act.Restart or Act.Rename or Act.Copy;
            outcome = Outcome.ProcessFailed with { Note = e.Message };
        }
        return outcome with { Seconds = Stopwatch.GetElapsedTime(started).TotalSeconds };
    }

    private async Task<Outcome> DoAsync(Step step, TimeSpan timeLimit)
    {
        var node = _nodes[step.Node];
        switch (step.Act)
        {
            case Act.Start or Act.Restart or Act.Rename or Act.Copy:
                return await StartAsync(node, step).ConfigureAwait(false);
            case Act.Kill:
                node.Process?.Kill();
                node.IsRunning = false;
                return Outcome.Best("killed");
            case Act.Log:
                return node.ReadLog().FirstOrDefault(entry => !IntendedDifferences.IncludeWarning(_scenario, entry)) is { } line
                    ? Outcome.Other("warnings", line)
                    : Outcome.Best("no warnings");
            case Act.Idle:
                await WaitAsync(step).ConfigureAwait(false);
                return Outcome.Best("waited");
            case var _ when !node.IsRunning:
                return Outcome.Other("doesn't run");
            case Act.Pause:
                return await PauseAsync(node, step).ConfigureAwait(false);
            case Act.Quiet:
                return await ListenAsync(node, _nodes[step.Peer]).ConfigureAwait(false);
            case Act.End:
                return await EndAsync(node).ConfigureAwait(false);
            case Act.Farewell when _nodes[step.Peer] is { IsRunning: true } leaving:
                var answered = await CommandAsync(node, step, timeLimit).ConfigureAwait(false);
                await EndAsync(leaving).ConfigureAwait(false);
                return answered;
            default:
                return await CommandAsync(node, step, timeLimit).ConfigureAwait(false);
        }
    }

    private Task WaitAsync(Step step) =>
        Task.Delay(TimeSpan.FromSeconds(int.Parse(step.Detail, CultureInfo.InvariantCulture)), _cancelled);

    private async Task<Outcome> PauseAsync(RunningNode node, Step step)
    {
        node.Process!.Pause();
        try
        {
            await WaitAsync(step).ConfigureAwait(false);
            return Outcome.Best("paused");
        }
        finally
        {
            node.Process.Resume();
        }
    }

    private async Task<Outcome> StartAsync(RunningNode node, Step step)
    {
        var port = 0;
        var system = node.Plan.System;
        if (step.Act is Act.Restart or Act.Rename && node.Address.Length > 0)
        {
            port = Address.Parse(node.Address).Port!.Value;
            system += step.Act == Act.Rename ? $"-{node.Lives}" : "";
        }
        node.Begin(step.Act == Act.Copy ? _nodes[step.Peer].Process! : _pool.Take(), system);
        var seed = !_scenario.IsCluster || step.Node == NodePlan.VisitorName
            ? ""
            : _nodes.Values.FirstOrDefault(other => other.IsRunning)?.Address ?? "self";
        var started = await SendAsync(
            node,
            "start",
            ("system", system),
            ("config", $"{Configuration(node.Plan, port)}\n{ClaimOf(step)}"),
            ("original", step.Act == Act.Copy ? step.Peer : ""),
            ("filter", _scenario.FiltersUdp),
            ("join", seed)).ConfigureAwait(false);
        var address = (string)started["address"]!;
        node.IsRunning = address.Length > 0;
        if (node.IsRunning)
            node.Address = address;
        else if (!node.Plan.IsCopy)
            node.Process!.Dispose();
        var outcome = OutcomeOf(started);
        _hasFailedStart |= !outcome.IsBest;
        return outcome;
    }

    private string Configuration(NodePlan plan, int port)
    {
        var kind = _scenario.IsCluster ? "Cluster" : "Remote";
        var provider = _remoting == Remoting.ActorUdp
            ? $"ActorUdp.Remote.Udp{kind}ActorRefProvider, ActorUdp.Remote"
            : kind.ToLowerInvariant();
        return $$"""
            akka.actor.provider = "{{provider}}"
            akka.stdout-loglevel = OFF
            akka.loggers = ["{{typeof(WarningLogger).FullName}}, {{typeof(WarningLogger).Assembly.GetName().Name}}"]
            akka.remote.dot-netty.tcp.port = {{port}}
            {{Workers.Settings}}
            {{Harness.TestThreads.Settings}}
            {{Security()}}
            {{string.Join('\n', plan.Settings)}}
            """;
    }

    private string ClaimOf(Step start)
    {
        if (!Enum.TryParse<Claim>(start.Detail, out var claim))
            return "";
        var (host, port) = claim == Claim.Closed ? ("localhost", _pool.ClosedPort.Number)
            : Address.Parse(_nodes[start.Peer].Address) is var other && claim == Claim.Taken ? (other.Host, other.Port)
            : (VisitDraw.SecondNameOf(other.Host), other.Port);
        return $"akka.remote.dot-netty.tcp {{ public-hostname = \"{host}\", public-port = {port} }}";
    }

    private string Security() => _scenario.HasSecret && _remoting == Remoting.ActorUdp
        ? $"""
            actor-udp.tls.secret-file = "{_pool.Certificates.SecretFile.Replace('\\', '/')}"
            actor-udp.path = {(_scenario.Seed % 2 == 1 ? "tcp" : "auto")}
            akka.remote.dot-netty.tcp.enable-ssl = {(_scenario.HasTls ? "on" : "off")}
            """
        : _scenario.HasTls ? _pool.Certificates.Settings : "";

    private async Task<Outcome> CommandAsync(RunningNode node, Step step, TimeSpan timeLimit)
    {
        var third = step is { Act: Act.Forward or Act.Open, Detail.Length: > 0 } ? _nodes[step.Detail].Address : "";
        var to = step.Peer.Length > 0 ? _nodes[step.Peer].Address : "";
        if (step.Act == Act.Knock)
            to = $"akka.tcp://nobody@127.0.0.1:{_pool.ClosedPort.Number}";
        return OutcomeOf(await SendAsync(
            node, "act", ("act", $"{step.Act}"), ("to", to), ("third", third),
            ("detail", step.Detail), ("seconds", timeLimit.TotalSeconds)).ConfigureAwait(false));
    }

    private Task<JsonObject> SendAsync(
        RunningNode node, string command, params ReadOnlySpan<(string Key, JsonNode Value)> arguments) =>
        node.Process!.AskAsync(command, _limit, _cancelled, [("node", node.Plan.Name), .. arguments]);

    /// <summary>Terminates the actor system. Its process can then run another one.</summary>
    private async Task<Outcome> EndAsync(RunningNode node)
    {
        var ended = OutcomeOf(await SendAsync(node, "end").ConfigureAwait(false));
        node.IsRunning = false;
        if (!node.Plan.IsCopy)
            _pool.Return(node.Process!);
        return ended;
    }

    private async Task<Outcome> ListenAsync(RunningNode node, RunningNode gone)
    {
        var port = $":{Address.Parse(gone.Address).Port}";
        await Task.Delay(_settling, _cancelled).ConfigureAwait(false);
        var start = Stopwatch.GetTimestamp();
        await Task.Delay(_listening, _cancelled).ConfigureAwait(false);
        string[] lines = [.. node.ReadLog(start).Where(line => line.Contains(port, StringComparison.Ordinal))];
        return lines.Length > 1 ? Outcome.Other("the log still mentions it", lines[^1]) : Outcome.Best("quiet");
    }

    /// <summary>The scenario is over.</summary>
    private async Task ReleaseAsync(RunningNode node)
    {
        if (!node.IsRunning || node.Plan.IsCopy)
            return;
        try
        {
            _cancelled.ThrowIfCancellationRequested();
            await EndAsync(node).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NodeProcessException or OperationCanceledException)
        {
            node.Process!.Dispose();
        }
    }

    private static Outcome OutcomeOf(JsonObject done) => done.Deserialize<Outcome>()!;
}
