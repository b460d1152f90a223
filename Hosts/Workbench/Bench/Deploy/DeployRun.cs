using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench.Failover;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>What a <see cref="DeployRun"/> does.</summary>
/// <param name="Replacements">How often a node is replaced.</param>
/// <param name="StateStore">Akka's <c>state-store-mode</c>.</param>
/// <param name="Settings">HOCON for nodes with ActorUdp.</param>
/// <param name="Postgres">The connection string of the journal's database. Null: the journal uses files.</param>
internal sealed record DeployPlan(int Replacements, string StateStore = "ddata", string Settings = "", string? Postgres = null);

/// <summary>The result of a <see cref="DeployRun"/>.</summary>
/// <param name="Verdict">The faults.</param>
/// <param name="Rate">Commands per second, as they were sent.</param>
/// <param name="LongestWait">From sending to processing, of the commands since the first replacement began.</param>
/// <param name="LongWaits">How many of these commands waited for longer than <see cref="Timeline.LongWait"/>.</param>
/// <param name="Timeline">The steps, warnings, faults and long waits.</param>
internal sealed record DeployResult(DeployVerdict Verdict, double Rate, TimeSpan LongestWait, int LongWaits, Timeline Timeline);

/// <summary>A cluster with one transport, whose workers are replaced while all nodes send commands.</summary>
internal sealed class DeployRun
{
    public const int Workers = 3;

    /// <summary>Commands per second, of all nodes together.</summary>
    public const int Rate = 2_000;

    private const int Share = Rate / (Workers + 1);

    // Code is compiled meanwhile.
    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(3);

    // Shards are still being rebalanced after this time, so some move while the next node leaves.
    private static readonly TimeSpan _betweenReplacements = TimeSpan.FromSeconds(2);

    // A command that the last probe has overtaken can still arrive.
    private static readonly TimeSpan _afterProbe = TimeSpan.FromSeconds(1);

    // The index is the number of a node. The proxy is node 0.
    private readonly List<FailoverMember> _nodes = [];

    // The oldest is first.
    private readonly List<FailoverMember> _workers = [];
    private readonly Dictionary<int, int> _sent = [];
    private readonly Timeline _timeline = new();
    private readonly string _settings;
    private readonly CancellationToken _cancelled;

    private DeployRun(string settings, CancellationToken cancelled) => (_settings, _cancelled) = (settings, cancelled);

    private FailoverMember Proxy => _nodes[0];

    /// <param name="plan">What to do.</param>
    /// <param name="isUdp">Whether the nodes use ActorUdp. Otherwise, they use DotNetty.</param>
    /// <param name="replaced">Called after each replacement.</param>
    /// <param name="cancelled">Ends the run early.</param>
    public static async Task<DeployResult> MeasureAsync(DeployPlan plan, bool isUdp, Action replaced, CancellationToken cancelled)
    {
        await using var store = plan.Postgres is null
            ? new FileStore()
            : await PostgresStore.CreateAsync(plan.Postgres, cancelled).ConfigureAwait(false);
        var transport = isUdp ? FailoverMember.WithActorUdp + plan.Settings : "";
        var run = new DeployRun(
            $"{store.Settings}akka.cluster.sharding.state-store-mode = {plan.StateStore}\n{transport}", cancelled);
        try
        {
            return await run.MeasureAsync(plan.Replacements, store, replaced).ConfigureAwait(false);
        }
        catch (NodeProcessException e)
        {
            run.AddEventsOfNodes();
            var lines = string.Join('\n', run._timeline.ToLines());
            throw new CommandException(
                $"the run with {(isUdp ? "ActorUdp" : "DotNetty")} failed: {e.Message}\n{lines}", ExitCode.Failure, e);
        }
        finally
        {
            run._nodes.ForEach(node => node.Dispose());
        }
    }

    private async Task<DeployResult> MeasureAsync(int replacements, IJournalStore store, Action replaced)
    {
        await FormAsync().ConfigureAwait(false);
        var sending = Stopwatch.StartNew();
        await Task.WhenAll(_nodes.Select(node => SendAsync(node, Share))).ConfigureAwait(false);
        await Task.Delay(_warmUp, _cancelled).ConfigureAwait(false);
        await Proxy.DoAsync("probe").ConfigureAwait(false);

        var began = Stopwatch.GetTimestamp();
        for (var i = 0; i < replacements; i++)
        {
            // Each round replaces all workers: first one without the coordinator, and then twice the oldest.
            await ReplaceAsync(_workers[i % Workers == 0 ? 1 : 0]).ConfigureAwait(false);
            replaced();
        }

        FailoverMember[] remaining = [Proxy, .. _workers];
        _timeline.Add("all nodes stop sending");
        foreach (var node in remaining)
            await EndSendingAsync(node, "stop").ConfigureAwait(false);
        sending.Stop();
        await Task.WhenAll(remaining.Select(node => node.DoAsync("probe"))).ConfigureAwait(false);
        await Task.Delay(_afterProbe, _cancelled).ConfigureAwait(false);

        var rows = await store.ReadAsync(_cancelled).ConfigureAwait(false);
        var verdict = DeployVerdict.Of(_sent, rows);
        verdict.Conflicts.AddRange(
            from node in _nodes
            from refused in node.Process.Events(happened => happened.Is(DeployEntity.ConflictEvent))
            select new Fault(refused.Number("sender"), refused.Number("number"), refused.At));
        var timed = rows.Select(row => row.Event).Where(processed => processed.SentAt >= began).ToArray();
        AddEventsOfNodes();
        _timeline.AddFaults(verdict);
        _timeline.AddWaits(timed);
        return new DeployResult(
            verdict, verdict.Sent / sending.Elapsed.TotalSeconds,
            timed.Select(processed => processed.Wait).DefaultIfEmpty().Max(),
            timed.Count(processed => processed.Wait > Timeline.LongWait), _timeline);
    }

    private async Task FormAsync()
    {
        _nodes.Add(new FailoverMember(_cancelled, verb: DeployNode.VerbName) { HasEntities = false });
        var oldest = await StartWorkerAsync(seed: null).ConfigureAwait(false);
        await oldest.DoAsync("regions", ("count", 1)).ConfigureAwait(false);
        await Task.WhenAll(
            [Proxy.StartAsync(_settings, oldest), .. Enumerable.Range(1, Workers - 1).Select(_ => StartWorkerAsync(oldest))])
            .ConfigureAwait(false);
        await Task.WhenAll(_nodes.Select(node => node.DoAsync("regions", ("count", Workers)))).ConfigureAwait(false);
        await Proxy.DoAsync("probe").ConfigureAwait(false);
    }

    private async Task<FailoverMember> StartWorkerAsync(FailoverMember? seed)
    {
        var worker = new FailoverMember(_cancelled, verb: DeployNode.VerbName);
        _nodes.Add(worker);
        _workers.Add(worker);
        await worker.StartAsync(_settings, seed).ConfigureAwait(false);
        await worker.SeesAsync("MemberUp", worker.Address).ConfigureAwait(false);
        return worker;
    }

    private async Task ReplaceAsync(FailoverMember old)
    {
        _timeline.BeginReplacement($"{NameOf(old)} leaves{(old == _workers[0] ? ", the oldest" : "")}");
        _workers.Remove(old);

        // The proxy sends the share of the missing worker, so that the total stays the same.
        await SendAsync(Proxy, 2 * Share).ConfigureAwait(false);
        await EndSendingAsync(old, "leave").ConfigureAwait(false);
        old.Dispose();
        _timeline.Add($"{NameOf(old)} has ended, and node {_nodes.Count} starts");

        // As with a readiness probe, the new node gets work when its region has registered.
        var next = await StartWorkerAsync(Proxy).ConfigureAwait(false);
        await next.DoAsync("regions", ("count", Workers)).ConfigureAwait(false);
        await Task.WhenAll(SendAsync(next, Share), SendAsync(Proxy, Share)).ConfigureAwait(false);
        _timeline.Add($"{NameOf(next)} begins to send");
        await next.SeesAsync("FirstEntity").ConfigureAwait(false);
        await Task.Delay(_betweenReplacements, _cancelled).ConfigureAwait(false);
    }

    private async Task SendAsync(FailoverMember node, int rate) =>
        await node.DoAsync("send", ("sender", _nodes.IndexOf(node)), ("rate", rate)).ConfigureAwait(false);

    private async Task EndSendingAsync(FailoverMember node, string command) =>
        _sent[_nodes.IndexOf(node)] = (int)(await node.DoAsync(command).ConfigureAwait(false))["sent"]!;

    private string NameOf(FailoverMember node) => $"node {_nodes.IndexOf(node)}";

    private void AddEventsOfNodes()
    {
        foreach (var node in _nodes)
        {
            foreach (var happened in node.Process.Events(happened => happened.Text("event") != ""))
            {
                var (name, text) = (happened.Text("event"), happened.Text("text"));
                var subject = _nodes.Find(other => other.Address == text && text != "");

                // All nodes report the cluster's events. Those of the proxy suffice.
                if (subject is null)
                    _timeline.Add(happened.At, $"{NameOf(node)}: {name} {Human.Clean(text)}".TrimEnd());
                else if (node == Proxy)
                    _timeline.Add(happened.At, $"{NameOf(node)}: {name} {NameOf(subject)}");
            }
        }
    }
}
