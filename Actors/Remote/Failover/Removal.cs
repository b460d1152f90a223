using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote;

/// <summary>
/// Downs a member whose process has ended, and hurries its removal. Akka's intervals stay as they are, because the time that
/// gossip and the leader take is also the reserve of a member that is removed without a proof. Owned by
/// <see cref="FastFailover"/>.
/// </summary>
internal sealed class Removal(UdpRemoting remoting, Cluster cluster, IReadOnlyCollection<KnownMember> known, FailoverLog log)
{
    // Gossip agrees sooner if one member acts. The others follow in turn if it doesn't.
    private const long TurnInterval = MonotonicNanos.PerSecond / 2;

    // If a member hasn't seen the removal by then, it has a problem of its own.
    public const long LongestSpread = 3 * MonotonicNanos.PerSecond;

    private IEnumerable<KnownMember> Members => known.Where(other => other.RemovedAt is null);

    private IActorRef Daemon => field ??= FindDaemon();

    /// <summary>Does what is due for a member whose process has ended.</summary>
    /// <param name="ended">The member.</param>
    /// <param name="isTick">Whether gossip is repeated.</param>
    /// <param name="now">The current time.</param>
    public void Continue(KnownMember ended, bool isTick, MonotonicNanos now)
    {
        var ballot = ended.Ballot!;
        if (ended.RemovedAt is { } removedAt)
        {
            if (isTick && now.Value - removedAt.Value < LongestSpread && !Members.Any(IsSuspected))
                Gossip(ballot, cluster.State);
            return;
        }

        // Akka would remove both together. The other one would then have less time to stop its actors.
        if (Members.FirstOrDefault(other => IsSuspected(other) || other is { MayRun: true, Member.Status: MemberStatus.Exiting })
            is { } obstacle)
        {
            log.ExplainRemoval(ended, obstacle, now);
        }
        else if (!ballot.IsDowned && now.Value - ended.End!.At.Value >= Turn() * TurnInterval)
        {
            ballot.IsDowned = TryDown(ended.Id);
        }
        else if (isTick && ended is { IsUnreachable: true, Member.Status: MemberStatus.Down })
        {
            var state = cluster.State;
            Gossip(ballot, state);

            // Akka counts the ticks without convergence as time.
            if (cluster.SelfAddress.Equals(state.Leader) && HasConverged(state))
                Daemon.Tell(FailoverInternals.LeaderTick(), ActorRefs.NoSender);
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

    private void Gossip(Ballot ballot, ClusterEvent.CurrentClusterState state)
    {
        if (!ballot.IsDowned && !cluster.SelfAddress.Equals(state.Leader))
            return;

        // The leader must also learn who has seen the change.
        foreach (var other in Members.Where(other => other.MayRun
            && (!state.SeenBy.Contains(other.Id.Address) || other.Id.Address.Equals(state.Leader))))
        {
            Daemon.Tell(FailoverInternals.GossipTo(other.Id.Address), ActorRefs.NoSender);
        }
    }

    private int Turn() =>
        Members.Count(other => other is { IsUnreachable: false, MayRun: true, Watch: { HasFeature: true, Suspicion: null } }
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
        remoting.System.EventStream.Publish(new QuarantinedEvent(ended.Address, ended.Uid));
        cluster.Down(ended.Address);
        return true;
    }

    private IActorRef FindDaemon()
    {
        var daemon = remoting.Provider.ResolveActorRef(remoting.Provider.RootPath / FailoverInternals.ClusterDaemon.Split('/')[1..]);
        if (daemon is not EmptyLocalActorRef)
            return daemon;
        remoting.Log.Warning(
            "Fast failover can't hurry removals, because Akka lacks the actor {0}. Upgrade ActorUdp.", FailoverInternals.ClusterDaemon);
        return ActorRefs.Nobody;
    }
}
