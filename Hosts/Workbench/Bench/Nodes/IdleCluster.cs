using System.Diagnostics;
using ActorUdp.Cli.Clusters;

namespace ActorUdp.Workbench.Bench.Nodes;

/// <summary>Processes with Akka.Cluster's default settings and without actors of an application.</summary>
internal static class IdleCluster
{
    /// <summary>After this time, .NET has compiled the code of heartbeats and gossip with optimizations.</summary>
    public static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(100);

    /// <summary>Starts the seed node, then all others at once, and measures them while they are idle.</summary>
    public static async Task<IdleFigures> MeasureAsync(
        int nodes, bool isUdp, TimeSpan warmUp, TimeSpan idle, CancellationToken cancelled, bool losesOne = false)
    {
        using var cluster = new ProcessCluster(new(isUdp), cancelled);
        var clock = Stopwatch.StartNew();
        await cluster.StartAsync(cluster.Add(nodes));
        var forming = clock.Elapsed;

        await Task.Delay(warmUp, cancelled);
        var before = await cluster.AllDoAsync("processor");
        await Task.Delay(idle, cancelled);
        var used = before.Zip(await cluster.AllDoAsync("processor"), (a, b) => (double)b["seconds"]! - (double)a["seconds"]!);
        var memory = Median.Of(cluster.Members.Select(member => (double)member.Process.ResidentBytes));
        var figures = new IdleFigures(forming, Median.Of(used) / idle.TotalSeconds, (long)memory);
        if (!losesOne)
            return figures;

        var victim = cluster.Members[^1];
        var marks = cluster.Members.ToDictionary(member => member, member => member.Process.Mark);
        clock.Restart();
        cluster.Kill(victim);
        await Task.WhenAll(cluster.Running.Select(member => member.SeesAsync("UnreachableMember", victim, marks[member])));
        var noticed = clock.Elapsed;
        await Task.WhenAll(cluster.Running.Select(member => member.SeesAsync("MemberRemoved", victim)));
        return figures with { Noticed = noticed, Removed = clock.Elapsed };
    }
}

/// <summary>What a cluster needs. Processor time and memory are those of one idle node: the median of all.</summary>
/// <param name="Forming">The time from the start of the first process until all nodes see all as up.</param>
/// <param name="CoreShare">Processor time per time; 1 is a whole core.</param>
/// <param name="MemoryBytes">The resident memory of the process at the end.</param>
/// <param name="Noticed">The time until all others have marked a killed node as unreachable.</param>
/// <param name="Removed">The time until all have removed it.</param>
internal sealed record IdleFigures(
    TimeSpan Forming, double CoreShare, long MemoryBytes, TimeSpan Noticed = default, TimeSpan Removed = default);
