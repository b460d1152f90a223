using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>All that the path of messages knows about the cluster and its features. Thread-safe.</summary>
internal interface IClusterFeatures
{
    /// <summary>All members. It is the same list until something in it changes.</summary>
    IReadOnlyList<MemberFacts> Members { get; }

    /// <summary>Why seed nodes that run haven't answered. Null if that isn't known, or if this node has joined a cluster.</summary>
    string? JoinProblem { get; }

    /// <summary>Who must know about the attempts to reach an address; usually nobody.</summary>
    IPeerObserver? ObserverOf(PeerAddress name);

    /// <summary>Whether an address is that of a member or a seed node.</summary>
    bool Reserves(PeerAddress name);

    /// <summary>All members, for operators.</summary>
    IReadOnlyList<MemberView> Describe();

    /// <summary>The transport is about to start. Returns what other nodes must know about the features.</summary>
    Features Prepare(UdpSettings settings);

    /// <summary>
    /// Whether a path, without an address, is that of a feature's actor. Messages to it use the control lane, and the feature
    /// reports their loss itself.
    /// </summary>
    bool Owns(string path);

    /// <summary>Called for each message to another node. Returns true if a feature takes it, and may send it later.</summary>
    bool TryTake(object message, IActorRef? sender, UdpActorRef recipient);

    /// <summary>Called for each system message to an actor of another node, also if Akka's remote watcher takes it.</summary>
    void OnSystemMessage(ISystemMessage message);

    /// <summary>A process has refused this node, because the cluster has removed this node.</summary>
    void OnRemovedBy(PeerAddress name, AkkaUid uid);
}

/// <summary>A member of the cluster, as the rest of the node sees it.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Uid">Its process.</param>
internal sealed record MemberFacts(Address Address, AkkaUid Uid)
{
    public bool IsSelf { get; init; }

    public bool IsUnreachable { get; init; }

    public bool IsDown { get; init; }

    /// <summary>Whether it isn't Up yet, and doesn't count for a majority.</summary>
    public bool IsJoining { get; init; }
}
