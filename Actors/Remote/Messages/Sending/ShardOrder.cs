using System.Runtime.CompilerServices;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>Where <see cref="ShardOrder"/> has left a message.</summary>
internal enum ShardPlace
{
    /// <summary>It follows no waiting message, so the caller sends it.</summary>
    None,

    Queued,

    /// <summary>The caller must find the next peer.</summary>
    PeerRetired,
}

/// <summary>
/// Puts the messages of shards, and those that must follow them, into the <see cref="ShardQueues"/>. Thread-safe.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="deadLetters">Gets the messages that are given up.</param>
/// <param name="next">Continues with a message when it is its turn.</param>
internal sealed class ShardOrder(LocalNode local, DeadLetterLog deadLetters, MessageSender next)
{
    private readonly ConditionalWeakTable<RemotePeer, ShardQueues> _queues = [];

    public ShardPlace Add(RemotePeer peer, in Outgoing outgoing)
    {
        var isEmpty = peer.Forwarded.IsEmpty;

        // Akka's own remoting serializes on another thread anyway.
        if (outgoing.Sequence.IsShard && !(isEmpty && peer.Snapshot.UsesAkkaRemote))
            return QueuesOf(peer).TryAdd(outgoing) ? ShardPlace.Queued : ShardPlace.PeerRetired;
        if (isEmpty || RegionBefore(outgoing) is not { } region)
            return ShardPlace.None;
        return QueuesOf(peer).TryFollow(outgoing, region) ? ShardPlace.Queued : ShardPlace.None;
    }

    /// <summary>Makes dead letters of the messages that no thread has begun to serialize.</summary>
    public void GiveUp(RemotePeer peer, Rejection why) => QueuesOf(peer).GiveUp(why);

    /// <summary>The region whose forwarded messages a message must follow: its recipient, or one that has stopped.</summary>
    private static string? RegionBefore(in Outgoing outgoing) =>
        outgoing.Message is DeathWatchNotification ended ? ended.Actor.Path.ToStringWithoutAddress() : outgoing.Sequence.Region;

    private ShardQueues QueuesOf(RemotePeer peer) =>
        _queues.TryGetValue(peer, out var queues)
            ? queues
            : _queues.GetOrAdd(peer, new ShardQueues(local, deadLetters, peer, next));
}
