using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Samples.Raft.Histories;
using ActorUdp.Samples.Raft.Node;

namespace ActorUdp.Samples.Raft.Run;

/// <summary>
/// Kills the replica that leads most shards, lets another one rejoin through a snapshot, and checks the answers that clients got
/// meanwhile.
/// </summary>
internal sealed class RaftRun(RunOptions options, CancellationToken cancelled)
{
    private const int LargeShard = 1;

    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan _reportInterval = TimeSpan.FromSeconds(5);

    /// <exception cref="Cli.Processes.NodeProcessException">A replica failed.</exception>
    public async Task<RunReport> RunAsync()
    {
        Note($"starts {StoreCluster.Replicas} replicas of {StoreNode.Shards} shards");
        using var cluster = new StoreCluster(options.IsGrpc, cancelled);
        await using var client = await StoreClient.StartAsync();
        await cluster.StartAsync([.. Enumerable.Range(0, StoreCluster.Replicas)]);
        _ = await cluster.SettleAsync();

        var workload = new Workload(cluster, client);
        using var stopped = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        var clients = Task.WhenAll(workload.RunAsync(stopped.Token), ReportProgressAsync(workload, stopped.Token));
        try
        {
            await Task.Delay(_warmUp, cancelled);
            Note($"measures writes for {Human.Duration(options.Load)}");
            var from = Stopwatch.GetTimestamp();
            await Task.Delay(options.Load, cancelled);
            var until = Stopwatch.GetTimestamp();

            var failover = await KillLeaderAsync(cluster, workload);
            (var rejoin, var elections) = await RejoinAsync(cluster);
            await stopped.CancelAsync();
            await clients;
            await workload.ReadAllAsync(cancelled);

            var history = workload.History;
            Note($"checks {Human.Count(history.Count)} operations");
            var latencies = workload.WriteLatencies(from, until);
            return new RunReport
            {
                Name = options.Name,
                WritesPerSecond = Human.PerSecond(latencies.TotalCount, Stopwatch.GetElapsedTime(from, until)),
                WriteP99 = latencies.At(99),
                Failover = failover,
                Rejoin = rejoin,
                ElectionsDuringSnapshot = elections,
                Operations = history.Count,
                LostWrites = LostWrites.Find(history),
                Violations = Linearizability.FindViolations(history),
            };
        }
        finally
        {
            await stopped.CancelAsync();
            await clients;
        }
    }

    private async Task<TimeSpan> KillLeaderAsync(StoreCluster cluster, Workload workload)
    {
        var shards = await cluster.SettleAsync();
        var most = shards.GroupBy(shard => shard.Leader).MaxBy(group => group.Count())!;
        Note($"kills node {most.Key + 1}, which leads {most.Count()} shards");
        cluster.Kill(most.Key);
        var killed = Stopwatch.GetTimestamp();
        await cluster.SettleAsync();
        await workload.WriteAllAsync(cancelled);
        var failover = Stopwatch.GetElapsedTime(killed);
        Note($"all keys could be written again after {Human.Duration(failover)}; restarts node {most.Key + 1}");
        await cluster.StartAsync(most.Key);
        return failover;
    }

    private async Task<(TimeSpan Rejoin, int Elections)> RejoinAsync(StoreCluster cluster)
    {
        var shards = await cluster.SettleAsync();
        var follower = Enumerable.Range(0, StoreCluster.Replicas)
            .Where(replica => replica != shards[LargeShard - 1].Leader)
            .MinBy(replica => shards.Count(shard => shard.Leader == replica));
        Note($"kills node {follower + 1} and writes {Human.Bytes(options.SnapshotBytes)} to shard {LargeShard}");
        cluster.Kill(follower);
        shards = await cluster.SettleAsync();
        var leader = shards[LargeShard - 1].Leader;
        await cluster.DoAsync(leader, "fill", ("shard", LargeShard), ("bytes", options.SnapshotBytes));
        shards = await cluster.SettleAsync();
        await cluster.DoAsync(shards[LargeShard - 1].Leader, "shorten", ("shard", LargeShard));
        for (var kill = 1; kill <= options.Kills && !options.IsGrpc; kill++)
        {
            Note($"starts node {follower + 1}, and kills it during its snapshot");
            await cluster.KillInSnapshotAsync(follower);
        }
        Note($"starts node {follower + 1}, which needs a snapshot");
        var started = Stopwatch.GetTimestamp();
        await cluster.StartAsync(follower);
        await cluster.WhenInstalledAsync(follower, LargeShard);
        var rejoin = Stopwatch.GetElapsedTime(started);
        var after = await cluster.SettleAsync();
        var elections = shards.Zip(after).Count(pair => pair.First.Term != pair.Second.Term);

        Note(
            $"the snapshot was installed after {Human.Duration(rejoin)}; node {follower + 1} takes over shard {LargeShard}, "
                + "and its data is read");
        await cluster.DoAsync(
            after[LargeShard - 1].Leader, "transfer", ("shard", LargeShard), ("to", cluster.Addresses[follower]));
        await cluster.DoAsync(follower, "verify", ("shard", LargeShard), ("bytes", options.SnapshotBytes));
        return (rejoin, elections);
    }

    private async Task ReportProgressAsync(Workload workload, CancellationToken stopped)
    {
        using var timer = new PeriodicTimer(_reportInterval);
        var last = 0;
        try
        {
            while (await timer.WaitForNextTickAsync(stopped))
            {
                var count = workload.Count;
                Note($"{Human.Count(count)} operations, {Human.PerSecond(count - last, _reportInterval):0}/s");
                last = count;
            }
        }
        catch (OperationCanceledException)
        {
            // The clients have stopped.
        }
    }

    private void Note(string text) => Output.Note($"{options.Name}: {text}");
}
