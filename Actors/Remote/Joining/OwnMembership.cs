using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.Joining;

/// <summary>Judges this node's place in its cluster. Thread-safe.</summary>
internal sealed class OwnMembership(LocalNode local, Cluster cluster)
{
    // In seconds. By then, Akka has asked the seed nodes four times, with its defaults.
    private const int UsualJoin = 20;

    private readonly long _startedAt = local.Clock.Now.Value;

    /// <summary>Why this node isn't a full member. Null if it is one, shuts down, or runs without remoting.</summary>
    public Problem? FindProblem()
    {
        if (local.StartsConfined || CoordinatedShutdown.Get(local.System).ShutdownReason is not null)
            return null;
        if (cluster.IsTerminated)
            return Problem.Bad(NodeProblemKind.ShutDown, "This node is no longer a member of the cluster. Restart it.");
        if (cluster.SelfMember.Status is MemberStatus.Joining or MemberStatus.WeaklyUp)
            return Problem.Note(NodeProblemKind.NotJoined, "This node has joined the cluster, but isn't Up yet.");
        if (!cluster.State.Members.IsEmpty)
            return null;
        return local.Clock.Now.Value - _startedAt < UsualJoin * MonotonicNanos.PerSecond
            ? Problem.Note(NodeProblemKind.NotJoined, "This node hasn't joined a cluster yet.")
            : Problem.Bad(NodeProblemKind.NotJoined, $"This node hasn't joined a cluster for more than {UsualJoin} s.");
    }
}
