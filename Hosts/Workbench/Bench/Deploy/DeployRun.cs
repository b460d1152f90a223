using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>What a <see cref="DeployRun"/> does.</summary>
/// <param name="Replacements">How often a node is replaced.</param>
/// <param name="Kinds">The kinds of traffic. The first is <see cref="Traffic.Orders"/>.</param>
/// <param name="StateStore">Akka's <c>state-store-mode</c>.</param>
/// <param name="Settings">HOCON for nodes with ActorUdp.</param>
/// <param name="Postgres">The connection string of the journal's database. Null: the journal uses files.</param>
internal sealed record DeployPlan(
    int Replacements, Traffic[] Kinds, string StateStore = "ddata", string Settings = "", string? Postgres = null);

/// <summary>The result of a <see cref="DeployRun"/>.</summary>
/// <param name="Kinds">The faults of each kind of traffic.</param>
/// <param name="Sending">For how long the nodes have sent.</param>
/// <param name="Began">When the first replacement began.</param>
/// <param name="Timeline">The steps, warnings, faults and long waits.</param>
internal sealed record DeployResult(IDictionary<Traffic, TrafficVerdict> Kinds, TimeSpan Sending, long Began, Timeline Timeline)
{
    /// <summary>The commands to persistent entities, which ActorUdp must not harm.</summary>
    public TrafficVerdict Verdict => Kinds[Traffic.Orders];

    public double Rate => Verdict.Sent / Sending.TotalSeconds;

    public int LongWaits => Timed(Verdict).Count(entry => entry.Wait > Timeline.LongWait);

    public IEnumerable<Entry> Timed(TrafficVerdict kind) => kind.Handled.Where(entry => entry.SentAt >= Began);

    public double LongestWaitSeconds(TrafficVerdict kind) => Timed(kind).MaxBy(entry => entry.Wait)?.Wait.TotalSeconds ?? 0;
}

/// <summary>A cluster with one transport, whose workers are replaced while all nodes send commands.</summary>
internal sealed class DeployRun(ProcessCluster cluster, CancellationToken cancelled)
{
    public const int Workers = 3;

    /// <summary>Commands per second, of all nodes together.</summary>
    public const int Rate = 2_000;

    /// <summary>With 10 ms for each write, an entity writes for 7 % of the time.</summary>
    public const int Entities = 300;

    private const int Share = Rate / (Workers + 1);

    // Code is compiled meanwhile.
    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(3);

    // Shards are still being rebalanced after this time, so some move while the next node leaves.
    private static readonly TimeSpan _betweenReplacements = TimeSpan.FromSeconds(2);

    private readonly Timeline _timeline = new();
    private readonly Member _proxy =
        cluster.Add(change: all => all with { Settings = all.Settings + "\nakka.cluster.roles = []" });

    /// <param name="plan">What to do.</param>
    /// <param name="isUdp">Whether the nodes use ActorUdp. Otherwise, they use DotNetty.</param>
    /// <param name="replaced">Called after each replacement.</param>
    /// <param name="cancelled">Ends the run early.</param>
    public static async Task<DeployResult> MeasureAsync(DeployPlan plan, bool isUdp, Action replaced, CancellationToken cancelled)
    {
        await using var store = plan.Postgres is null
            ? new FileStore()
            : await PostgresStore.CreateAsync(plan.Postgres, cancelled).ConfigureAwait(false);

        // With Akka's interval of 10 s, a new node would often have no shard before the next replacement.
        var settings = $$"""
            akka { loglevel = WARNING, cluster.roles = [worker] }
            akka.cluster.sharding { role = worker, rebalance-interval = 2 s, state-store-mode = {{plan.StateStore}} }
            {{store.Settings}}
            {{(isUdp ? plan.Settings : "")}}
            """;
        var service = new ServicePlan(plan.Kinds, Entities, Shards: 30);
        using var cluster = new ProcessCluster(new(isUdp, settings, service), cancelled, hasLedger: true);
        var run = new DeployRun(cluster, cancelled);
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
    }

    private async Task<DeployResult> MeasureAsync(int replacements, IJournalStore store, Action replaced)
    {
        // The oldest starts alone, because it creates the tables of a database.
        await AddWorkerAsync(regions: 1);
        await cluster.StartAsync([_proxy, .. cluster.Add(Workers - 1)]);
        await cluster.AllDoAsync("regions", ("count", Workers));
        await _proxy.DoAsync("check");
        var sending = Stopwatch.StartNew();
        await cluster.AllDoAsync("send", ("rate", Share));
        await Task.Delay(_warmUp, cancelled);
        await _proxy.DoAsync("check");

        var began = Stopwatch.GetTimestamp();
        for (var i = 0; i < replacements; i++)
        {
            // Each round replaces all workers: first one without the coordinator, and then twice the oldest.
            await ReplaceAsync(isOldest: i % Workers != 0);
            replaced();
        }
        _timeline.Add("all nodes stop sending");
        sending.Stop();
        var noted = await cluster.SettleAsync(1.5 * Cart.Patience);

        // What an order has handled is read from the journal, not from its own notes.
        var kinds = Ledger.Judge([.. noted.Where(entry => entry.Sequence == 0), .. await store.ReadAsync(cancelled)]);
        var result = new DeployResult(kinds, sending.Elapsed, began, _timeline);
        AddEventsOfNodes();
        foreach (var (kind, verdict) in kinds)
            _timeline.AddFaults(kind, verdict);
        _timeline.AddWaits(result.Timed(result.Verdict));
        return result;
    }

    // As with a readiness probe, a new node gets work when its region has registered.
    private async Task<Member> AddWorkerAsync(int regions)
    {
        var worker = cluster.Add();
        await cluster.StartAsync(worker);
        await worker.DoAsync("regions", ("count", regions));
        return worker;
    }

    private async Task ReplaceAsync(bool isOldest)
    {
        var old = cluster.Running[isOldest ? 1 : 2];
        _timeline.BeginReplacement($"{old.Name} leaves{(isOldest ? ", the oldest" : "")}");

        // The proxy sends the share of the missing worker, so that the total stays the same.
        await _proxy.DoAsync("send", ("rate", 2 * Share));
        await cluster.LeaveAsync(old);
        _timeline.Add($"{old.Name} has ended, and node {cluster.Members.Count} starts");
        var next = await AddWorkerAsync(Workers);
        await cluster.AllDoAsync("send", ("rate", Share));
        _timeline.Add($"{next.Name} begins to send");
        await next.SeesAsync("FirstEntity");
        await Task.Delay(_betweenReplacements, cancelled);
    }

    private void AddEventsOfNodes()
    {
        foreach (var node in cluster.Members.Where(member => member.Address != ""))
        {
            foreach (var happened in node.Process.Events(happened => happened.Text("event") != ""))
            {
                var (name, text) = (happened.Text("event"), happened.Text("text"));
                var subject = cluster.Members.Find(other => other.Address == text && text != "");

                // All nodes report the cluster's events. Those of the proxy suffice.
                if (subject is null)
                    _timeline.Add(happened.At, $"{node.Name}: {name} {Human.Clean(text)}".TrimEnd());
                else if (node == _proxy)
                    _timeline.Add(happened.At, $"{node.Name}: {name} {subject.Name}");
            }
        }
    }
}
