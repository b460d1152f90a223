using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>The members and seed nodes of the cluster. Thread-safe.</summary>
internal interface IMembers
{
    /// <summary>All members. It is the same list until something in it changes.</summary>
    IReadOnlyList<MemberFacts> Members { get; }

    /// <summary>
    /// The failed member whose shards and singletons haven't started elsewhere yet. Null if there isn't exactly one.
    /// </summary>
    Address? Awaited { get; }

    /// <summary>Whether an address is that of a member or a seed node.</summary>
    bool Reserves(PeerAddress name);

    /// <summary>Whether messages to a member use TCP if they can, because some member lacks ActorUdp.</summary>
    bool PrefersTcp(PeerAddress name);

    /// <summary>A node has turned out to lack ActorUdp, or has it now.</summary>
    void OnTransportKnown();

    /// <summary>Who must know about the attempts to reach an address; usually nobody.</summary>
    IPeerObserver? ObserverOf(PeerAddress name);

    /// <summary>A process has refused this node, because the cluster has removed this node.</summary>
    void OnRemovedBy(PeerAddress name, AkkaUid uid);

    /// <summary>A process has stopped responding to the transport, or responds again.</summary>
    void OnSilence(PeerAddress name, AkkaUid uid, bool isSilent);

    /// <summary>Whether a member has an address and a UID.</summary>
    bool Contains(PeerAddress name, ulong uid) => Members.Any(
        member => member.Uid == AkkaUid.In(uid) && AkkaAddresses.TryToPeer(member.Address, out var own) && own == name);
}

/// <summary>A member of the cluster, as the rest of the node sees it.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Uid">Its process.</param>
internal sealed record MemberFacts(Address Address, AkkaUid Uid)
{
    public bool IsSelf { get; init; }

    public bool IsUnreachable { get; init; }

    public bool IsDown { get; init; }

    public bool IsExiting { get; init; }

    /// <summary>Whether it isn't Up yet, and doesn't count for a majority.</summary>
    public bool IsJoining { get; init; }
}
