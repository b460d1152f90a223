using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// Knows whether a crashed member is about to be removed. A shard coordinator waits for that: a write that begins before would
/// wait for the crashed member until its timeout, and no shard could move meanwhile. Only the actor may publish.
/// </summary>
internal sealed class NearRemovals
{
    // A removal that takes longer may need Akka's times.
    private const long Longest = MonotonicNanos.PerSecond;

    private readonly Dictionary<UniqueAddress, long> _ends = [];
    private long _until = long.MinValue;

    /// <summary>Any thread.</summary>
    public bool Any(MonotonicNanos now) => now.Value < Volatile.Read(ref _until);

    public void Publish(KnownMember member)
    {
        var isMember = member.RemovedAt is null && member.Member.Status is not (MemberStatus.Leaving or MemberStatus.Exiting);
        if (isMember && member.Watch.Suspicion is { } suspicion)
            _ends[member.Id] = suspicion.Began.Value + Longest;
        else if (!_ends.Remove(member.Id))
            return;
        Volatile.Write(ref _until, _ends.Values.DefaultIfEmpty(long.MinValue).Max());
    }
}
