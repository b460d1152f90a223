namespace ActorUdp.Protocol;

/// <summary>
/// The steps of a <see cref="Leave{TActor}"/>, in their order. At those that begin with <c>Akka</c>, it rests while Akka's own
/// phases run. Those that end with <c>Backlogs</c> belong to the long waits.
/// </summary>
internal enum LeaveStep
{
    NotBegun,

    /// <summary>With several roles, the answers decide which shards move first.</summary>
    AskWhoStays,
    AwaitEntityBacklogs,

    /// <summary>An entity may need a singleton that is moving.</summary>
    AwaitSingletons,

    /// <summary>Until each entity with a successor has got its stop message. All regions still run.</summary>
    MoveShards,

    /// <summary>
    /// Actors without a successor have run so far. They finish together, while they can still send to each other.
    /// </summary>
    AwaitLastBacklogs,
    DrainLast,
    MoveLastShards,
    AkkaStopsRegions,

    /// <summary>A singleton moves to the next oldest node. If that one leaves meanwhile, Akka waits for the margin.</summary>
    AwaitOlder,

    /// <summary>The next oldest nodes that leave, too, exit first. So the singletons skip them.</summary>
    AwaitYounger,

    /// <summary>The next coordinator wouldn't know about a shard that is half moved.</summary>
    FinishMoves,
    AwaitSingletonBacklogs,

    /// <summary>All members learn that singletons will move. With the long waits, their proxies hold from now on.</summary>
    Announce,
    AkkaLeaves,

    BecomeExiting,

    /// <summary>
    /// When the other members have seen that, a coordinator leaves this node out of its writes, and a manager takes over.
    /// </summary>
    AwaitSeen,

    /// <summary>This node's proxies find the singletons that are being handed over.</summary>
    AwaitProxies,

    /// <summary>
    /// If proxies have held for the whole leave: the other actors keep the time that Akka's slower gossip would have taken.
    /// </summary>
    Pad,
    AkkaExits,

    /// <summary>The stores of remembered entities count on this node's replicator until they have seen its removal.</summary>
    KeepReplicator,
    SettleRelays,
    FinishRelays,
    AkkaTerminates,
}
