using Akka.Cluster;

namespace ActorUdp.Remote;

/// <summary>
/// Keeps the replicator of a leaving node alive while other nodes count on it. In a small cluster, each write of Akka's sharding
/// needs all replicators, so one that has stopped makes it wait for seconds, or fail. Thread-safe.
/// </summary>
internal sealed class ReplicatorExit(ActorSystem system, TimeProvider time)
{
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

    private int _isStarted;
    private volatile bool _remembersEntities;
    private volatile bool _lingers;

    private Cluster Cluster => Cluster.Get(system);

    /// <summary>Returns the gate for a replicator of Akka's sharding.</summary>
    public MailboxGate NewGate(HandOffContext context, IActorRef replicator)
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 0)
        {
            AddTask(CoordinatedShutdown.PhaseClusterExiting, WaitUntilSeenAsync);
            AddTask(CoordinatedShutdown.PhaseClusterShutdown, LingerAsync);
        }
        return new ReplicatorGate(context, replicator, this);
    }

    /// <summary>A region stores its remembered entities with the replicators.</summary>
    public void OnRemembersEntities() => _remembersEntities = true;

    private void AddTask(string phase, Func<TimeSpan, Task> wait)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(phase, "actor-udp-replicator", async () =>
        {
            await wait(TimeSpan.FromTicks(Math.Min(_limit.Ticks, shutdown.Timeout(phase).Ticks * 4 / 5))).ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>A coordinator leaves this node out of its writes when its own node has seen that this one exits.</summary>
    private async Task WaitUntilSeenAsync(TimeSpan limit)
    {
        var start = time.GetTimestamp();
        _lingers = _remembersEntities && Others().Any();

        // Twice in a row, because the view of the cluster changes in steps, and for the writes that have just begun.
        for (var looks = 0; Others().Any() && time.GetElapsedTime(start) < limit;)
        {
            var isSeen = Cluster.SelfMember.Status == MemberStatus.Exiting && Others().All(Cluster.State.SeenBy.Contains);
            if ((looks = isSeen ? looks + 1 : 0) == 2)
                break;
            await Task.Delay(_interval, time).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The stores of remembered entities count on this node until they have seen its removal. It can't know when that is, because
    /// it has left the cluster. So it waits for the leader's next turn and three rounds of gossip.
    /// </summary>
    private async Task LingerAsync(TimeSpan limit)
    {
        var wait = Cluster.Settings.LeaderActionsInterval + (3 * Cluster.Settings.GossipInterval);
        if (_lingers)
            await Task.Delay(wait < limit ? wait : limit, time).ConfigureAwait(false);
        _lingers = false;
    }

    /// <summary>The members that stay; none unless this node leaves a cluster whose members are all reachable.</summary>
    private IEnumerable<Address> Others() =>
        Cluster is { IsTerminated: false, State: { Unreachable.Count: 0 } state }
            && Cluster.SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting
            ? state.Members.Where(member => member.Status == MemberStatus.Up).Select(member => member.Address)
            : [];

    /// <summary>
    /// When the cluster ends, Akka tells its subscribers that all members were removed. That would stop the replicator.
    /// </summary>
    private sealed class ReplicatorGate(HandOffContext context, IActorRef replicator, ReplicatorExit exit) : MailboxGate(
        context, replicator)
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
