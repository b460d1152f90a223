using Akka.Cluster;

namespace ActorUdp.Remote;

/// <summary>What has shown that a process has ended, after the operating system had closed its idle connection.</summary>
public enum EndProof
{
    /// <summary>Its TCP and UDP ports refused.</summary>
    PortsClosed,

    /// <summary>Another process answered at its address.</summary>
    Restarted,
}

/// <summary>
/// The process of a member has ended without leaving the cluster, and the member is removed now. Each node with
/// <c>actor-udp.fast-failover</c> publishes it to its event stream.
/// </summary>
/// <param name="Member">The member.</param>
/// <param name="Proof">What has shown it.</param>
/// <param name="Votes">How many members had a proof of their own.</param>
/// <param name="Members">The number of members, with the one that has ended.</param>
public sealed record MemberEnded(UniqueAddress Member, EndProof Proof, int Votes, int Members);

/// <summary>
/// The cluster has removed a member whose process has ended. Its shards and singletons can start on other nodes from now on.
/// Follows <see cref="MemberEnded"/>.
/// </summary>
/// <param name="Member">The member.</param>
/// <param name="Proof">What has shown that its process has ended.</param>
/// <param name="Duration">The time since this node saw the first sign of that.</param>
public sealed record FailoverCompleted(UniqueAddress Member, EndProof Proof, TimeSpan Duration);
