namespace ActorUdp.Consensus;

/// <summary>A replica of a shard. Shards are also called groups or partitions.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Replica">The replica, unique within its shard.</param>
public readonly record struct ReplicaId(ulong Shard, ulong Replica);

/// <summary>Where a message comes from and goes to.</summary>
/// <param name="Shard">The shard of both replicas.</param>
/// <param name="From">The sending replica. 0: the message has no sending replica, so receivers don't learn its address.</param>
/// <param name="To">The receiving replica.</param>
/// <param name="Traffic">The class of the message.</param>
public readonly record struct MessageHeader(ulong Shard, ulong From, ulong To, TrafficClass Traffic);

/// <summary>
/// Classes of messages. Each has its own queue, and its own channel with a priority. Messages of one class stay in order.
/// </summary>
public enum TrafficClass : byte
{
    /// <summary>Heartbeats, votes and other small urgent messages. They overtake all others.</summary>
    Heartbeat,

    /// <summary>Log entries and their acknowledgements.</summary>
    Replication,

    /// <summary>Large messages that may take long. All others overtake them.</summary>
    Bulk,
}

/// <summary>The result of sending a message. Except for <see cref="Accepted"/>, the message was not queued.</summary>
public enum MessageResult : byte
{
    /// <summary>The message is queued.</summary>
    Accepted,

    /// <summary>The address of the receiving replica is not known.</summary>
    UnknownReplica,

    /// <summary>The peer doesn't answer. The transport tries to connect, and accepts messages again when it does.</summary>
    CircuitOpen,

    /// <summary>Too many bytes wait for the peer (<c>send-queue.replicas</c>).</summary>
    QueueFull,

    /// <summary>
    /// The message exceeds <c>maximum-message-size</c>, or <c>control-maximum-message-size</c> for heartbeats, of this node or
    /// the peer.
    /// </summary>
    TooLarge,

    /// <summary>The transport is closed.</summary>
    Closed,
}
