namespace ActorUdp.Remote.Messages;

/// <summary>A message that isn't serialized yet.</summary>
internal readonly record struct Outgoing(object Message, IActorRef? Sender, UdpActorRef Recipient, Sequence Sequence);

/// <summary>Tells the messages of shards apart. Thread-safe.</summary>
internal interface IShards
{
    /// <inheritdoc cref="ShardInternals.IsSharding"/>
    bool IsSharding(string path);

    ForwardedMessages QueuesFor(RemotePeer peer);

    /// <summary>The shards whose earlier messages a message must follow: one, all of its region, or none.</summary>
    /// <param name="message">A message to an actor for which <see cref="IsSharding"/> is true.</param>
    /// <param name="sender">Its sender.</param>
    /// <param name="recipient">The path of the reference that it is sent to.</param>
    /// <param name="region">That actor's path without an address.</param>
    Sequence SequenceOf(object message, IActorRef? sender, ActorPath recipient, string region);
}

/// <summary>The messages that shard regions forward to a peer, until they are serialized. Thread-safe.</summary>
internal abstract class ForwardedMessages
{
    /// <summary>How many messages haven't been passed on to the peer.</summary>
    public int Count { get => Volatile.Read(ref field); protected set => Volatile.Write(ref field, value); }

    public bool IsEmpty => Count == 0;

    /// <summary>Adds a message to the queue of its shard.</summary>
    /// <returns>False if the peer is retired.</returns>
    public abstract bool TryAdd(in Outgoing message);

    /// <summary>Lets a message follow those that wait for a region now. Later messages of its shards don't wait for it.</summary>
    /// <param name="message">The message.</param>
    /// <param name="region">The path of the region or of its proxy, without an address.</param>
    /// <returns>False if no message waits for that region.</returns>
    public abstract bool TryFollow(in Outgoing message, string region);

    /// <summary>Refuses further messages if none waits, and if the peer's overflow queue can be closed, too.</summary>
    public abstract bool TryClose();

    /// <summary>Makes dead letters of the messages that no thread has begun to serialize.</summary>
    public abstract void GiveUp(Rejection why);
}
