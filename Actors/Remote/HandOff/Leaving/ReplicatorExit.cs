using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Keeps the replicator of a leaving node alive while other nodes count on it. In a small cluster, each write of Akka's sharding
/// needs all replicators, so one that has stopped makes it wait for seconds, or fail. Thread-safe.
/// </summary>
internal sealed class ReplicatorExit(HandOffContext context)
{
    private const long SettleTime = 100 * MonotonicNanos.PerMillisecond;

    private volatile bool _remembersEntities, _lingers;

    private Cluster Cluster => context.Membership.Cluster;

    /// <summary>A region stores its remembered entities with the replicators.</summary>
    public void OnRemembersEntities() => _remembersEntities = true;

    /// <summary>A coordinator leaves this node out of its writes when its own node has seen that this one exits.</summary>
    public async Task WaitUntilSeenAsync(long limit)
    {
        _lingers = _remembersEntities;

        // A little longer, because the view of the cluster changes in steps, and for the writes that have just begun.
        var unseenAt = context.Now.Value;
        await context.Budget.UntilAsync(
            () =>
            {
                if (Cluster.SelfMember.Status != MemberStatus.Exiting || !Others().All(Cluster.State.SeenBy.Contains))
                    unseenAt = context.Now.Value;
                return !Others().Any() || context.Now.Value - unseenAt >= SettleTime;
            },
            limit).ConfigureAwait(false);
        _lingers &= Others().Any();
    }

    /// <summary>
    /// The stores of remembered entities count on this node until they have seen its removal. It can't know when that is, because
    /// it has left the cluster. So it waits for the leader's next turn and three rounds of gossip.
    /// </summary>
    public async Task LingerAsync(long limit)
    {
        var wait = MonotonicNanos.ToNanos(Cluster.Settings.LeaderActionsInterval + (3 * Cluster.Settings.GossipInterval));

        // Actors that haven't stopped must end at once, because the margin runs from the removal.
        await context.Budget.UntilAsync(() => !_lingers || context.HostsActors, Math.Min(wait, limit)).ConfigureAwait(false);
        _lingers = false;
    }

    /// <summary>The members that stay; none unless this node has a replicator, and all members are reachable.</summary>
    /// <remarks>Akka's view may still say that this node is Up.</remarks>
    private IEnumerable<Address> Others() =>
        context.Membership is { MayWait: true, AreAllReachable: true } members && context.Departure.Neighbours.AnyStays()
            && context.Filters<Filter>().Any()
            ? members.Others().Where(member => member.Status == MemberStatus.Up).Select(member => member.Address)
            : [];

    /// <summary>
    /// When the cluster ends, Akka tells its subscribers that all members were removed. That would stop the replicator.
    /// </summary>
    public sealed class Filter(HandOffContext context, IActorRef replicator, ReplicatorExit exit) : MailboxFilter(context, replicator)
    {
        private readonly List<Envelope> _removals = [];

        protected override bool IsWaiting => _removals.Count > 0;

        protected override bool Passes(in Envelope envelope)
        {
            if (!exit._lingers || envelope.Message is not ClusterEvent.MemberRemoved || !exit.Cluster.IsTerminated)
                return true;
            _removals.Add(envelope);
            return false;
        }

        protected override void Poll()
        {
            if (exit._lingers)
                return;
            _removals.ForEach(Release);
            _removals.Clear();
        }
    }
}
