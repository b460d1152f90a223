using System.Runtime.CompilerServices;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Queues what <see cref="SharedActors"/> and <see cref="Routers"/> send, so that they don't wait for a serializer. Each
/// recipient has a queue while it has such messages. Only its own messages follow that, and <c>Terminated</c>. Thread-safe.
/// </summary>
/// <remarks>The queues belong to the node's <see cref="SerializerTurn"/>, because another peer may take over meanwhile.</remarks>
/// <param name="local">This node.</param>
/// <param name="deadLetters">Gets the messages that are given up.</param>
/// <param name="next">Continues with a message when it is its turn.</param>
internal sealed class RecipientOrder(LocalNode local, DeadLetterLog deadLetters, MessageSender next)
{
    private readonly ConditionalWeakTable<SerializerTurn, RecipientQueues> _queues = [];

    /// <returns>False if the message needn't wait, so that the caller sends it.</returns>
    public bool TryAdd(RemotePeer peer, in Outgoing outgoing)
    {
        var isShared = SharedActors.IsRunning;
        var beginsQueue = (isShared || outgoing.Recipient.IsRoutee) && MayBeginQueue(peer, outgoing);
        if (!beginsQueue && peer.Turn.ForRecipients.IsEmpty)
            return false;

        // Shards have their own queues, which mustn't become one.
        return !outgoing.Sequence.IsShard && QueuesOf(peer.Turn).TryAdd(peer, outgoing, beginsQueue, isShared);
    }

    /// <summary>Makes dead letters of the messages that no thread has begun to serialize.</summary>
    public void GiveUp(SerializerTurn turn, Rejection why) => QueuesOf(turn).GiveUp(why);

    // Akka's own remoting serializes on another thread anyway.
    private static bool MayBeginQueue(RemotePeer peer, in Outgoing outgoing) =>
        outgoing.Message is not ISystemMessage && !peer.Snapshot.UsesAkkaRemote;

    private RecipientQueues QueuesOf(SerializerTurn turn) =>
        _queues.TryGetValue(turn, out var queues)
            ? queues
            : _queues.GetOrAdd(turn, new RecipientQueues(local, deadLetters, turn, next));

    private sealed class RecipientQueues(LocalNode local, DeadLetterLog deadLetters, SerializerTurn turn, MessageSender next)
        : OutgoingQueues<int>(local, deadLetters, turn.ForRecipients, ShardQueues.MaximumServed)
    {
        private readonly DeadLetterLog _deadLetters = deadLetters;

        public bool TryAdd(RemotePeer peer, in Outgoing outgoing, bool beginsQueue, bool isShared)
        {
            // The last message of an actor must not overtake the others.
            if (outgoing.Message is DeathWatchNotification)
                return TryFollow(outgoing, static _ => true);
            var key = outgoing.Recipient.HashFor(outgoing.Message);

            // Such a message only moves here from a mailbox.
            if (isShared && beginsQueue)
                return TryAdd(key, outgoing);
            if (!MustFollow(key))
                return beginsQueue && TryAdd(key, outgoing);

            // The serializer no longer slows this sender down, so the heap is its limit.
            if (outgoing.Message is ISystemMessage || peer.OverflowQueue.Limits.RefusalOfObject() is not { } why)
                return TryAdd(key, outgoing);
            _deadLetters.Reject(outgoing.Message, outgoing.Sender, outgoing.Recipient, why);
            return true;
        }

        protected override void Continue(in Outgoing message) => next.ContinueInOrder(message);

        private bool MustFollow(int key)
        {
            lock (turn.ForRecipients.Lock)
                return HasQueue(key);
        }
    }
}
