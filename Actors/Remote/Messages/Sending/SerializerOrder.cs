using System.Runtime.CompilerServices;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Queues the messages that need their node's <see cref="SerializerTurn"/>, the <see cref="WaitingObjects"/>, and those that must
/// follow them. One thread at a time continues with them. Each lane has a queue, so messages to one actor keep their order, and a
/// backlog only delays its own lane. Thread-safe.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="deadLetters">Gets the messages that are given up.</param>
/// <param name="next">Continues with a message when it is its turn.</param>
internal sealed class SerializerOrder(LocalNode local, DeadLetterLog deadLetters, MessageSender next)
{
    // The key of the queue for remote deployments. They use the control lane, but heartbeats must not follow them.
    private const int Deployments = -1;

    private readonly ConditionalWeakTable<SerializerTurn, LaneQueues> _queues = [];

    /// <returns>False if the message needn't wait, so that the caller sends it.</returns>
    public bool TryAdd(RemotePeer peer, in Outgoing outgoing, int lane, bool needsTurn)
    {
        if (peer.OverflowQueue.Limits.Objects.AreKept)
            return QueuesOf(peer.Turn).TryAddObject(peer, outgoing, lane, needsTurn);
        return (needsTurn || !peer.Turn.Waiting.IsEmpty) && QueuesOf(peer.Turn).TryAdd(outgoing, lane, needsTurn);
    }

    /// <summary>A message from a queue has reached the next stage. If the budget is full now, those behind it stay.</summary>
    public void OnQueued(RemotePeer peer)
    {
        if (peer.OverflowQueue.Limits.Objects.AreKept)
            QueuesOf(peer.Turn).Follow(peer);
    }

    /// <summary>Makes dead letters of the messages that no thread has begun to serialize.</summary>
    public void GiveUp(SerializerTurn turn, Rejection why) => QueuesOf(turn).GiveUp(why);

    private LaneQueues QueuesOf(SerializerTurn turn) =>
        _queues.TryGetValue(turn, out var queues)
            ? queues
            : _queues.GetOrAdd(turn, new LaneQueues(local, deadLetters, turn, next));

    private sealed class LaneQueues(LocalNode local, DeadLetterLog deadLetters, SerializerTurn turn, MessageSender next)
        : OutgoingQueues<int>(local, deadLetters, turn.Waiting, maximumServed: 1)
    {
        private readonly DeadLetterLog _deadLetters = deadLetters;

        // The lanes whose queues have stalled. The others take messages also while the heap is full. Guarded by the lock.
        private readonly HashSet<int> _long = [];

        // The peer whose backlog stalls the lanes.
        private volatile RemotePeer? _full;

        public void Follow(RemotePeer peer)
        {
            if (_full == peer)
                return;
            peer.OverflowQueue.Limits.Objects.ResumeWith(Resume);
            _full = peer;
        }

        public bool TryAddObject(RemotePeer peer, in Outgoing outgoing, int lane, bool needsTurn)
        {
            Follow(peer);
            var isBackedUp = peer.IsBackedUp(lane);
            var needsRoom = outgoing.Message is not ISystemMessage && (isBackedUp || IsLong(lane));
            if (!needsRoom || peer.OverflowQueue.Limits.RefusalOfObject() is not { } why)
                return TryAdd(outgoing, lane, needsTurn || isBackedUp);

            // It overtakes no object, and the budget may have room for its bytes.
            if (!MustFollow(lane))
                return TryAdd(outgoing, lane, needsTurn);
            _deadLetters.Reject(outgoing.Message, outgoing.Sender, outgoing.Recipient, why);
            return true;
        }

        public bool TryAdd(in Outgoing outgoing, int lane, bool needsTurn)
        {
            // The last message of an actor must not overtake the others.
            if (outgoing.Message is DeathWatchNotification && TryFollow(outgoing, static _ => true))
                return true;
            var key = outgoing.Recipient.IsDaemon ? Deployments : lane;
            return (needsTurn || MustFollow(key)) && TryAdd(key, outgoing);
        }

        // Later messages may refer to an actor that a deployment creates.
        protected override bool IsUrgent(int key) => key == Deployments;

        protected override bool MustStall(int key)
        {
            if (key == Deployments || _full?.IsBackedUp(key) != true)
                return false;
            _long.Add(key);
            return true;
        }

        protected override void OnEmpty() => _full = null;

        protected override void Continue(in Outgoing message) => next.ContinueInTurn(message);

        private bool IsLong(int lane)
        {
            lock (turn.Waiting.Lock)
            {
                if (!HasQueue(lane))
                    _long.Remove(lane);
                return _long.Contains(lane);
            }
        }

        private bool MustFollow(int key)
        {
            lock (turn.Waiting.Lock)
                return HasQueue(key) || (key != LaneIds.Control && HasQueue(Deployments));
        }
    }
}
