using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Keeps the replicator of a leaving node alive while other nodes count on it. In a small cluster, each write of Akka's sharding
/// needs all replicators, so one that has stopped makes it wait for seconds, or fail. When the cluster ends, Akka tells its
/// subscribers that all members were removed. That would stop the replicator.
/// </summary>
internal sealed class ReplicatorFilter(Filters filters, IActorRef replicator, Leave<IActorRef> leave, Membership members)
    : MailboxFilter(filters, replicator)
{
    protected override bool IsWaiting => Held.Count > 0;

    protected override bool Passes(in Envelope envelope)
    {
        var isEnd = envelope.Message is ClusterEvent.MemberRemoved && members.Cluster.IsTerminated;
        if (!isEnd || !leave.KeepsReplicator)
            return true;
        Hold(envelope);
        return false;
    }

    protected override void Poll()
    {
        if (!leave.KeepsReplicator)
            ReleaseHeld();
    }
}
