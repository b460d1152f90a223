using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>What a <see cref="DeployRun"/> does.</summary>
/// <param name="Replacements">How often a node is replaced. Each fourth time, two leave together.</param>
/// <param name="Kinds">The kinds of traffic. The first is <see cref="Traffic.Orders"/>.</param>
/// <param name="StateStore">Akka's <c>state-store-mode</c>.</param>
/// <param name="Settings">HOCON for nodes with ActorUdp.</param>
/// <param name="Postgres">The connection string of the journal's database. Null: the journal uses files.</param>
internal sealed record DeployPlan(
    int Replacements, Traffic[] Kinds, string StateStore = "ddata", string Settings = "", string? Postgres = null)
{
    public const int DefaultShards = 30, DefaultRate = 2_000;

    /// <summary>Commands per second, of all nodes together.</summary>
    public int Rate { get; init; } = DefaultRate;

    /// <summary>
    /// The nodes send for at least this time. If the replacements end sooner, both transports get the same load.
    /// </summary>
    public TimeSpan Sending { get; init; }

    public int Shards { get; init; } = DefaultShards;

    /// <summary>Whether shards remember their entities.</summary>
    public bool Remembers { get; init; }

    public int Entities => Math.Max(DeployRun.Entities, 3 * Shards);
}

/// <summary>One or two nodes have left.</summary>
/// <param name="Began">When they were told to.</param>
/// <param name="IsPair">Whether they were two.</param>
/// <param name="Taken">The time until both had ended.</param>
internal sealed record Replacement(long Began, bool IsPair, TimeSpan Taken);

/// <summary>The result of a <see cref="DeployRun"/>.</summary>
/// <param name="Kinds">The faults of each kind of traffic.</param>
/// <param name="Sending">For how long the nodes have sent.</param>
/// <param name="Replacements">In their order.</param>
/// <param name="Timeline">The steps, warnings, faults and long waits.</param>
internal sealed record DeployResult(
    IDictionary<Traffic, TrafficVerdict> Kinds, TimeSpan Sending, List<Replacement> Replacements, Timeline Timeline)
{
    /// <summary>The usual timeout of a request.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(5);

    /// <summary>The commands to persistent entities.</summary>
    public TrafficVerdict Verdict => Kinds[Traffic.Orders];

    /// <summary>Whether nothing was harmed, except for lost requests of kinds that break a rule.</summary>
    public bool IsFlawless => Kinds.All(kind => kind.Value.Harms.All(
        harm => harm.Entries is [] || (kind.Key.HasRule() && harm.Entries == kind.Value.Lost)));

    public double Rate => Verdict.Sent / Sending.TotalSeconds;

    public int LongWaits => Timed(Verdict).Count(entry => entry.Wait > Timeline.LongWait);

    /// <summary>The requests of any kind that were handled after a caller would have given up.</summary>
    public int Late => Kinds.Values.Sum(LateOf);

    public int LateOf(TrafficVerdict kind) => Timed(kind).Count(entry => entry.Wait > Timeout);

    public IEnumerable<Entry> Timed(TrafficVerdict kind) => kind.Handled.Where(entry => entry.SentAt >= Replacements[0].Began);

    /// <param name="kind">The requests.</param>
    /// <param name="ofPairs">Whether two nodes have left, or one; null: both.</param>
    public double LongestWaitSeconds(TrafficVerdict kind, bool? ofPairs = null) => Timed(kind)
        .Where(entry => ofPairs is null || Replacements.FindLast(one => one.Began <= entry.At)?.IsPair == ofPairs)
        .MaxBy(entry => entry.Wait)?.Wait.TotalSeconds ?? 0;

    public double LongestLeaveSeconds(bool ofPairs) =>
        Replacements.Where(one => one.IsPair == ofPairs).MaxBy(one => one.Taken)?.Taken.TotalSeconds ?? 0;
}

/// <summary>A cluster with one transport, whose workers are replaced while all nodes send commands.</summary>
internal sealed class DeployRun(ProcessCluster cluster, int share, CancellationToken cancelled)
{
    public const int Workers = 3;

    /// <summary>With 10 ms for each write, an entity writes for 7 % of the time.</summary>
    public const int Entities = 300;

    // Code is compiled meanwhile.
    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(3);

    // Shards are still being rebalanced after this time, so some move while the next node leaves.
    private static readonly TimeSpan _betweenReplacements = TimeSpan.FromSeconds(2);

    // Who leaves, by age. The oldest worker is 1, and has the coordinators and the singleton.
    private static readonly int[][] _leaving = [[2], [1], [1], [1, 2], [2], [1], [1], [1, 3], [2], [1], [1], [2, 3]];

    private readonly List<Replacement> _replacements = [];
    private readonly Timeline _timeline = new();
    private readonly Member _proxy =
        cluster.Add(change: all => all with { Settings = all.Settings + "\nakka.cluster.roles = []" });

    /// <param name="plan">What to do.</param>
    /// <param name="isUdp">Whether the nodes use ActorUdp. Otherwise, they use DotNetty.</param>
    /// <param name="replaced">Called after each replacement.</param>
    /// <param name="cancelled">Ends the run early.</param>
    public static async Task<DeployResult> MeasureAsync(DeployPlan plan, bool isUdp, Action replaced, CancellationToken cancelled)
    {
        using var cluster = new ProcessCluster(new(), cancelled, hasLedger: true);
        await using var store = plan.Postgres is null
            ? new FileStore(cluster.FolderFor("store"))
            : await PostgresStore.CreateAsync(plan.Postgres, cancelled).ConfigureAwait(false);

        // With Akka's interval of 10 s, a new node would often have no shard before the next replacement.
        var settings = $$"""
            akka { loglevel = WARNING, cluster.roles = [worker] }
            akka.cluster.sharding { role = worker, rebalance-interval = 2 s, state-store-mode = {{plan.StateStore}} }
            akka.cluster.sharding.remember-entities = {{(plan.Remembers ? "on" : "off")}}
            akka.cluster.sharding.distributed-data.durable.store-actor-class = "{{typeof(FileDurableStore).AssemblyQualifiedName}}"
            {{store.Settings}}
            {{(isUdp ? plan.Settings : "")}}
            """;
        cluster.Options = new(isUdp, settings, new ServicePlan(plan.Kinds, plan.Entities, plan.Shards));
        var run = new DeployRun(cluster, share: plan.Rate / (Workers + 1), cancelled);
        try
        {
            return await run.MeasureAsync(plan, store, replaced).ConfigureAwait(false);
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
            cluster.Dispose(); // before the store is removed
        }
    }

    private async Task<DeployResult> MeasureAsync(DeployPlan plan, IJournalStore store, Action replaced)
    {
        // The oldest starts alone, because it creates the tables of a database.
        await StartAsync(NewWorkers(1), regions: 1);
        await cluster.StartAsync([_proxy, .. NewWorkers(Workers - 1)]);
        await cluster.AllDoAsync("regions", ("count", Workers));
        await _proxy.DoAsync("check");
        var sending = Stopwatch.StartNew();
        await cluster.AllDoAsync("send", ("rate", share));
        await Task.Delay(_warmUp, cancelled);
        await _proxy.DoAsync("check");

        for (var i = 0; i < plan.Replacements; i++)
        {
            await ReplaceAsync([.. _leaving[i % _leaving.Length].Select(age => cluster.Running[age])]);
            replaced();
        }
        if (plan.Sending - sending.Elapsed is { Ticks: > 0 } rest)
            await Task.Delay(rest, cancelled);
        _timeline.Add("all nodes stop sending");
        sending.Stop();
        var noted = await cluster.SettleAsync(1.5 * Cart.TimeLimit);

        var kinds = Ledger.Judge(Ledger.WithJournal(noted, await store.ReadAsync(cancelled)));
        var result = new DeployResult(kinds, sending.Elapsed, _replacements, _timeline);
        AddEventsOfNodes();
        foreach (var (kind, verdict) in kinds)
            _timeline.AddFaults(kind, verdict);
        _timeline.AddWaits(kinds.Where(kind => !kind.Key.HasRule()).SelectMany(kind => result.Timed(kind.Value)));
        return result;
    }

    private Member[] NewWorkers(int count) => [.. Enumerable.Range(cluster.Members.Count, count).Select(number => cluster.Add(
        change: all => all with
        {
            Settings =
                $"{all.Settings}\nakka.cluster.sharding.distributed-data.durable.folder = \"{cluster.FolderFor($"{number}")}\"",
        }))];

    // As with a readiness probe, a new node gets work when its region has registered.
    private async Task StartAsync(Member[] workers, int regions)
    {
        await cluster.StartAsync(workers);
        await Task.WhenAll(workers.Select(worker => worker.DoAsync("regions", ("count", regions))));
    }

    private async Task ReplaceAsync(Member[] old)
    {
        var names = string.Join(
            " and ", old.Select(node => node == cluster.Running[1] ? $"{node.Name} (the oldest)" : node.Name));
        _timeline.BeginReplacement($"the leave of {names} begins");

        // The proxy sends the share of the missing workers, so that the total stays the same.
        await _proxy.DoAsync("send", ("rate", (1 + old.Length) * share));
        var began = Stopwatch.GetTimestamp();
        await Task.WhenAll(old.Select(cluster.LeaveAsync));
        _replacements.Add(new(began, IsPair: old.Length > 1, Stopwatch.GetElapsedTime(began)));
        _timeline.Add($"the leave has ended, and node {cluster.Members.Count} starts");
        var next = NewWorkers(old.Length);
        await StartAsync(next, Workers);
        await cluster.AllDoAsync("send", ("rate", share));
        _timeline.Add($"{next[0].Name} begins to send");
        await next[0].SeesAsync("FirstEntity");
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
