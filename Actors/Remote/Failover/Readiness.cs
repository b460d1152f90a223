using System.Collections.Concurrent;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// Says whether <c>fast-failover</c> could act if a member crashed now, as far as this node knows. Thread-safe.
/// </summary>
internal sealed class Readiness
{
    private readonly ConcurrentDictionary<AkkaUid, (bool? HasFeature, bool IsOpen)> _watches = new();

    public void Publish(KnownMember member)
    {
        var state = (member.Watch.HasFeature, member.Watch.IsOpen);
        if (member.RemovedAt is not null)
            _watches.TryRemove(member.Id.Uid, out _);
        else if (_watches.GetValueOrDefault(member.Id.Uid) != state)
            _watches[member.Id.Uid] = state;
    }

    /// <param name="victim">The member that might crash.</param>
    /// <param name="self">This node.</param>
    /// <param name="members">All members, and whether each is responsive and reachable.</param>
    /// <returns>"ready", or what is in the way.</returns>
    public string Of(Member victim, UniqueAddress self, IReadOnlyList<(Member Member, bool Works)> members)
    {
        var others = members.Where(other => !other.Member.UniqueAddress.Equals(victim.UniqueAddress)).ToArray();
        var counted = others.Where(other => other.Member.Status is MemberStatus.Up or MemberStatus.Leaving).ToArray();
        var voters = counted.Count(other => other.Works && WatchOf(other.Member).HasFeature == true);
        return WatchOf(victim) switch
        {
            _ when counted.Length < 2 => "needs 3 members",
            { HasFeature: false } => "it lacks the setting",
            { IsOpen: false } => "no idle connection to it",
            _ when 2 * voters <= counted.Length + 1 => "too few members can vote",
            _ when others.FirstOrDefault(other => !other.Works).Member is { Address: var late } =>
                $"waits for {late.Host}:{late.Port}",
            _ => "ready",
        };

        (bool? HasFeature, bool IsOpen) WatchOf(Member member) =>
            member.UniqueAddress.Equals(self) ? (true, true) : _watches.GetValueOrDefault(member.UniqueAddress.Uid);
    }
}
