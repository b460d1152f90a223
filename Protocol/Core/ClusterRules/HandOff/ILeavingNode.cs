namespace ActorUdp.Protocol;

/// <summary>Akka's view of the cluster, as a <see cref="Leave{TActor}"/> needs it.</summary>
internal interface IOwnMember
{
    bool IsUp { get; }

    bool IsExiting { get; }

    /// <summary>Whether it is still a member, and neither joining nor downed.</summary>
    bool LeavesInOrder { get; }

    /// <summary>Whether no other node can be counting down to start this node's actors.</summary>
    bool MayWait { get; }

    bool AreAllReachable { get; }

    /// <summary>Whether an unreachable member keeps the leader from making others Exiting.</summary>
    bool IsStuck { get; }

    /// <summary>Whether all members that are Up have seen that this one exits.</summary>
    bool IsExitSeen { get; }

    /// <summary>Whether it has sped up the gossip before it became Exiting.</summary>
    bool HasSpedUpGossip { get; }

    AkkasLeaveTimes Times { get; }
}

/// <summary>What follows from Akka's settings, in nanoseconds.</summary>
/// <param name="Regions">How long Akka lets a region hand its shards off.</param>
/// <param name="Singletons">How long Akka lets singletons stop.</param>
/// <param name="Exit">How long a member usually stays Leaving.</param>
/// <param name="Removal">How long others usually need to see the removal of a member that has exited.</param>
internal readonly record struct AkkasLeaveTimes(long Regions, long Singletons, long Exit, long Removal);

/// <summary>What the members that stay have said about the removal of a node that has exited.</summary>
internal enum RemovalNews
{
    /// <summary>One of them will answer when it has seen the removal.</summary>
    Owed,

    /// <summary>All have answered, but one doesn't know the question.</summary>
    Unknown,

    Seen,
}

/// <summary>
/// What a <see cref="Leave{TActor}"/> sees of its node, and does with it. A successor is a staying node with the role.
/// </summary>
internal interface ILeavingNode<TActor>
{
    /// <summary>Whether its actors have several roles, and members have yet to say whether they stay.</summary>
    bool AwaitsRoles { get; }

    bool AnyMemberStays { get; }

    /// <summary>Whether another member is leaving or exiting, or has said that it leaves.</summary>
    bool OthersLeave { get; }

    bool AnyActorHasSuccessor { get; }

    bool AllActorsHaveSuccessors { get; }

    /// <summary>Whether a shard or a singleton exists.</summary>
    bool HostsActors { get; }

    IEnumerable<TActor> Entities { get; }

    /// <summary>The entities that <see cref="MoveShards"/> has left.</summary>
    IEnumerable<TActor> LastEntities { get; }

    /// <summary>The shards whose entities haven't got their stop message.</summary>
    int UnmovedShards { get; }

    bool HasMovedShards { get; }

    bool IsShardDraining { get; }

    /// <summary>Whether a rebalance has closed a shard, whose callers wait behind a backlog.</summary>
    bool IsShardStalled { get; }

    bool IsCoordinatorBusy { get; }

    /// <summary>Those of the application.</summary>
    IEnumerable<TActor> Singletons { get; }

    /// <summary>Whether a singleton runs while messages are in its mailbox.</summary>
    bool IsSingletonBehind { get; }

    /// <summary>Whether it runs a singleton or coordinator that has a successor.</summary>
    bool HandsOver { get; }

    /// <summary>Whether an older node is handing over singletons that may come here.</summary>
    bool IsSingletonOnItsWay { get; }

    /// <summary>How many leaving members would get a singleton from this node before its successor does.</summary>
    int LeaversAhead { get; }

    /// <summary>Whether all members have answered <see cref="Announce"/>.</summary>
    bool IsAnnounced { get; }

    /// <summary>Whether proxies hold messages until this node has exited.</summary>
    bool ProxiesAwaitExit { get; }

    /// <summary>Whether each singleton's manager can ask the proxies for their last messages when it is about to stop.</summary>
    bool CanAskLate { get; }

    /// <summary>Whether a proxy of this node holds messages for a singleton that its home hands over.</summary>
    bool IsProxyHolding { get; }

    /// <summary>Whether it has a replicator on which other members count.</summary>
    bool SharesReplicator { get; }

    bool RemembersEntities { get; }

    /// <summary>The answers to <see cref="AskForRemoval"/>.</summary>
    RemovalNews RemovalNews { get; }

    bool AreRelaysSettled { get; }

    /// <summary>Lets the relays take over when regions and proxies stop.</summary>
    void Begin();

    /// <summary>Repeats that question from time to time.</summary>
    void AskWhoStays();

    /// <summary>Moves the shards that have a successor.</summary>
    void MoveShards();

    /// <summary>Applies the <see cref="Intake{TActor}"/> to actors that have until a time.</summary>
    void LimitIntake(IEnumerable<TActor> actors, long until);

    void MoveLastShards();

    void Announce(bool holdsProxies);

    /// <summary>A member hasn't confirmed its last messages to the singletons, for some nanoseconds.</summary>
    void OnUnconfirmed(long waited);

    /// <summary>Exchanges gossip with the members that may have another state.</summary>
    void Gossip();

    void AskForRemoval();

    void FinishRelays();
}
