using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// Downs a member whose process has ended, and speeds up its removal. Akka's intervals stay as they are: a member that is removed
/// without a proof needs that time to stop its actors. Owned by <see cref="FastFailover"/>.
/// </summary>
internal sealed class Removal(
    LocalNode local, Cluster cluster, IReadOnlyCollection<KnownMember> known, LocalHomes homes, FailoverLog log)
{
    /// <summary>If a member hasn't seen the removal by then, it has a problem of its own.</summary>
    public const long LongestSpread = 3 * MonotonicNanos.PerSecond;

    // Gossip agrees sooner if one member acts. The others follow in turn if it doesn't.
    private const long TurnInterval = MonotonicNanos.PerSecond / 2;

    private const long FirstRepetition = 30 * MonotonicNanos.PerMillisecond;

    private long _leaderActsAt = long.MinValue;

    private IEnumerable<KnownMember> Members => known.Where(other => other.RemovedAt is null);

    private IActorRef Daemon => field ??= FindDaemon();

    /// <summary>Does what is due for a member whose process has ended.</summary>
    public void Continue(KnownMember ended, MonotonicNanos now)
    {
        var round = ended.Round!;
        if (ended.RemovedAt is { } removedAt)
        {
            if (!Members.Any(IsSuspected))
                Gossip(round, removedAt, now);
        }
        else if (ObstacleOf(ended, now) is { } obstacle)
        {
            log.ExplainRemoval(ended, obstacle, now);
        }
        else if (!round.IsDowned && now.Value - ended.End!.At.Value >= Turn() * TurnInterval)
        {
            round.IsDowned = TryDown(ended.Id);
        }
        else if (ended is { IsUnreachable: true, Member.Status: MemberStatus.Down })
        {
            // A busy member must see the change, too. Gossip is sped up when that member can receive it.
            round.DownAt = Members.Any(other => other.Watch.IsBusy) ? null : round.DownAt ?? now;
            if (round.DownAt is { } downAt)
                Gossip(round, downAt, now);

            // Akka counts the ticks without convergence as time.
            if (now.Value >= _leaderActsAt && cluster.State is var state && cluster.SelfAddress.Equals(state.Leader)
                && HasConverged(state))
            {
                _leaderActsAt = now.Value + (4 * FirstRepetition);
                Daemon.Tell(FailoverInternals.LeaderTick(), ActorRefs.NoSender);
            }
        }
    }

    // Akka removes nobody while a member that isn't exiting is unreachable, whatever that member has said.
    private static bool IsSuspected(KnownMember other) => other.End is null && other.Member.Status switch
    {
        MemberStatus.Down => other.MayRun,
        MemberStatus.Exiting => other.MayRun && other.IsUnreachable,
        _ => other.IsUnreachable,
    };

    private static bool HasConverged(ClusterEvent.CurrentClusterState state) => state.Members.All(member =>
        member.Status is not (MemberStatus.Up or MemberStatus.Leaving) || state.SeenBy.Contains(member.Address));

    /// <returns>Why the member must not be removed now; null: it may.</returns>
    private string? ObstacleOf(KnownMember ended, MonotonicNanos now)
    {
        // After the removal, a new node with such a role would be the oldest one, and start its singletons without any margin.
        Member[] staying = [.. Members.Where(other => other is { MayRun: true, Member.Status: MemberStatus.Up })
            .Select(other => other.Member).Append(cluster.SelfMember).Where(member => member.Status == MemberStatus.Up)];
        string[] orphaned = [.. ended.Member.Roles.Where(role => !staying.Any(member => member.HasRole(role)))];
        foreach (var other in known.Where(other => other != ended))
        {
            var why = other switch
            {
                // Akka would remove both together. The other one would then have less time to stop its actors.
                { RemovedAt: null } when IsSuspected(other) && other.IsUnreachable => "is unreachable, too",
                { RemovedAt: null, MayRun: true, IsLeaving: true }
                    when other.Member.Status != MemberStatus.Leaving || orphaned.Any(other.Member.HasRole) =>
                    $"is {other.Member.Status}, and may still run its actors",

                // It can't finish leaving before the removal.
                { RemovedAt: null, IsLeaving: true } => null,
                _ => orphaned is [] ? null : ended.Round!.DoubtAbout(other, homes.Margin, now),
            };
            if (why is not null)
                return $"{other.Id.Address} {why}";
        }
        return null;
    }

    /// <summary>Spreads a change at once, and then less and less often, so that a busy daemon isn't flooded.</summary>
    private void Gossip(VoteRound round, MonotonicNanos changedAt, MonotonicNanos now)
    {
        var last = round.GossipedAt is { } at && at.Value >= changedAt.Value ? at.Value : (long?)null;
        var state = cluster.State;
        if (now.Value - changedAt.Value > LongestSpread || !(round.IsDowned || cluster.SelfAddress.Equals(state.Leader))
            || now.Value - last < FirstRepetition + ((last - changedAt.Value) / 2))
        {
            return;
        }
        round.GossipedAt = now;

        // The leader must also learn who has seen the change.
        foreach (var other in Members.Where(other => other.MayRun
            && (!state.SeenBy.Contains(other.Id.Address) || other.Id.Address.Equals(state.Leader))))
        {
            Daemon.Tell(FailoverInternals.GossipTo(other.Id.Address), ActorRefs.NoSender);
        }
    }

    private int Turn() =>
        Members.Count(other =>
            other is { IsUnreachable: false, MayRun: true, Watch: { HasFeature: true, Suspicion: null, IsBusy: false } }
            && Member.AddressOrdering.Compare(other.Id.Address, cluster.SelfAddress) < 0);

    private bool TryDown(UniqueAddress ended)
    {
        // Akka downs by address, which a later process may have by now.
        var state = cluster.State;
        if (state.Members.FirstOrDefault(member => member.UniqueAddress.Equals(ended)) is not { } member)
            return false;
        if (member.Status == MemberStatus.Down && state.Unreachable.Any(other => other.UniqueAddress.Equals(ended)))
            return true;

        // This marks it as terminated, which replaces the failure detector.
        local.System.EventStream.Publish(new QuarantinedEvent(ended.Address, ended.Uid));
        cluster.Down(ended.Address);
        return true;
    }

    private IActorRef FindDaemon()
    {
        var daemon =
            local.Provider.ResolveActorRef(local.Provider.RootPath / FailoverInternals.ClusterDaemon.Split('/')[1..]);
        if (daemon is not EmptyLocalActorRef)
            return daemon;
        local.Log.Warning(
            "Fast failover can't hurry removals, because Akka lacks the actor {Path}. Upgrade ActorUdp.",
            FailoverInternals.ClusterDaemon);
        return ActorRefs.Nobody;
    }
}
