using System.Diagnostics;
using ActorUdp.Workbench.Bench.Failover;

namespace ActorUdp.Workbench.Bench.Nodes;

/// <summary>Processes with Akka.Cluster's default settings and without actors of an application. Disposing kills them.</summary>
internal sealed class IdleCluster(bool isUdp, CancellationToken cancelled) : IDisposable
{
    // Until all members have seen the last change, gossip is faster.
    private static readonly TimeSpan _settling = TimeSpan.FromSeconds(5);

    private readonly List<FailoverMember> _members = [];

    /// <summary>Forms a new cluster, and measures it while it is idle.</summary>
    public static async Task<IdleFigures> MeasureAsync(int nodes, bool isUdp, TimeSpan idle, CancellationToken cancelled)
    {
        using var cluster = new IdleCluster(isUdp, cancelled);
        return await cluster.FormAsync(nodes, idle).ConfigureAwait(false);
    }

    /// <summary>Starts the seed node, then all others at once, and measures them while they are idle.</summary>
    public async Task<IdleFigures> FormAsync(int nodes, TimeSpan idle)
    {
        var started = Stopwatch.GetTimestamp();
        await StartAsync(seed: null).ConfigureAwait(false);
        await _members[0].SeesAsync("MemberUp").ConfigureAwait(false);
        await Task.WhenAll(Enumerable.Range(1, nodes - 1).Select(_ => StartAsync(_members[0]))).ConfigureAwait(false);
        foreach (var member in _members)
            await AllSeeAsync("MemberUp", member).ConfigureAwait(false);
        var forming = Stopwatch.GetElapsedTime(started);

        await Task.Delay(_settling, cancelled).ConfigureAwait(false);
        var shares = await Task.WhenAll(_members.Select(member => CoreShareAsync(member, idle))).ConfigureAwait(false);
        return new(forming, Median.Of(shares), (long)Median.Of(_members.Select(member => (double)member.Process.ResidentBytes)));
    }

    /// <summary>Kills the last node.</summary>
    /// <returns>The times until all others have marked it as unreachable, and until all have removed it.</returns>
    public async Task<(TimeSpan Noticed, TimeSpan Removed)> LoseOneAsync()
    {
        using var victim = _members[^1];
        _members.Remove(victim);
        var marks = _members.ToDictionary(member => member, member => member.Process.Mark);
        var killed = Stopwatch.GetTimestamp();
        victim.Process.Kill();
        await Task.WhenAll(_members.Select(member => member.SeesAsync("UnreachableMember", victim.Address, marks[member])))
            .ConfigureAwait(false);
        var noticed = Stopwatch.GetElapsedTime(killed);
        await AllSeeAsync("MemberRemoved", victim).ConfigureAwait(false);
        return (noticed, Stopwatch.GetElapsedTime(killed));
    }

    public void Dispose() => _members.ForEach(member => member.Dispose());

    private async Task<double> CoreShareAsync(FailoverMember member, TimeSpan idle)
    {
        var before = await member.DoAsync("processor").ConfigureAwait(false);
        await Task.Delay(idle, cancelled).ConfigureAwait(false);
        var after = await member.DoAsync("processor").ConfigureAwait(false);
        return ((double)after["seconds"]! - (double)before["seconds"]!) / idle.TotalSeconds;
    }

    private Task StartAsync(FailoverMember? seed)
    {
        _members.Add(new FailoverMember(cancelled) { HasEntities = false });
        return _members[^1].StartAsync(isUdp ? FailoverMember.WithActorUdp : "", seed);
    }

    private Task AllSeeAsync(string happened, FailoverMember subject) =>
        Task.WhenAll(_members.Select(member => member.SeesAsync(happened, subject.Address)));
}

/// <summary>What a cluster needs. Processor time and memory are those of one idle node: the median of all.</summary>
/// <param name="Forming">The time from the start of the first process until all nodes see all as up.</param>
/// <param name="CoreShare">Processor time per time; 1 is a whole core.</param>
/// <param name="MemoryBytes">The resident memory of the process at the end.</param>
internal sealed record IdleFigures(TimeSpan Forming, double CoreShare, long MemoryBytes);
