namespace ActorUdp.Remote.Messages;

/// <summary>
/// The messages that shard regions forward to a peer, with a queue for each shard. So a region doesn't wait for a serializer.
/// Thread-safe.
/// </summary>
internal sealed class ShardQueues(LocalNode local, DeadLetterLog deadLetters, RemotePeer peer, MessageSender next)
    : OutgoingQueues<Sequence>(local, deadLetters, peer.Forwarded, MaximumServed)
{
    /// <summary>How many queues are served at once. With two, one slow message delays no other shard.</summary>
    public const int MaximumServed = 2;

    /// <summary>Adds a message to the queue of its shard.</summary>
    /// <returns>False if the peer is retired.</returns>
    public bool TryAdd(in Outgoing message) => TryAdd(message.Sequence, message);

    /// <summary>Lets a message follow those that wait for a region now. Later messages of its shards don't wait for it.</summary>
    /// <param name="message">The message.</param>
    /// <param name="region">The path of the region or of its proxy, without an address.</param>
    /// <returns>False if no message waits for that region.</returns>
    public bool TryFollow(in Outgoing message, string region) =>
        TryFollow(message, shard => ShardInternals.IsRegionOrProxy(region, shard.Region!));

    protected override void Continue(in Outgoing message) => next.Continue(peer, message);

    // The peer may be forgotten now.
    protected override void OnEmpty()
    {
        if (!peer.Snapshot.IsConnected)
            peer.Wake();
    }
}
