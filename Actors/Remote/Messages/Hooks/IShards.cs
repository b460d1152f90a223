namespace ActorUdp.Remote.Messages;

/// <summary>Tells the messages of shards apart. Thread-safe.</summary>
internal interface IShards
{
    /// <inheritdoc cref="ShardInternals.IsSharding"/>
    bool IsSharding(string path);

    /// <summary>The shard of a message that a local region is forwarding on this thread; null for other messages.</summary>
    string? ForwardedShard(object message, ActorPath recipient);

    /// <summary>The shards whose earlier messages a message must follow: one, all of its region, or none.</summary>
    /// <param name="message">A message to an actor for which <see cref="IsSharding"/> is true.</param>
    /// <param name="sender">Its sender.</param>
    /// <param name="recipient">The path of the reference that it is sent to.</param>
    /// <param name="region">That actor's path without an address.</param>
    Sequence SequenceOf(object message, IActorRef? sender, ActorPath recipient, string region);
}
