using System.Runtime.InteropServices;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The messages that shard regions forward to a peer, until the executor has serialized them. So a region doesn't wait for a
/// serializer. Each shard has a queue while it has messages, and the queues take turns. Thread-safe.
/// </summary>
internal sealed class ShardQueues(LocalNode local, DeadLetterLog deadLetters, RemotePeer peer, MessageSender next) : IRunnable
{
    /// <summary>How many queues are served at once. With two, one slow message delays no other shard.</summary>
    public const int MaximumServed = 2;

    // So many messages are sent before other work gets the thread.
    private const int MaximumTurn = 256;

    // Empty queues with room for so many messages in all are used again, so that a request allocates none.
    private const int MaximumSpare = 8_192;

    private readonly ForwardedMessages _forwarded = peer.Forwarded;
    private readonly Dictionary<Sequence, ShardQueue> _queues = [];

    // The queues that no thread serves. None of them is empty.
    private readonly Queue<ShardQueue> _ready = new();
    private readonly Stack<ShardQueue> _spare = new();
    private int _spareRoom;
    private bool _isScheduled;

    /// <summary>Adds a message to the queue of its shard.</summary>
    /// <returns>False if the peer is retired.</returns>
    public bool TryAdd(in Outgoing message)
    {
        lock (_forwarded.Lock)
        {
            if (_forwarded.IsClosed)
                return false;
            ref var queue = ref CollectionsMarshal.GetValueRefOrAddDefault(_queues, message.Sequence, out _);
            if (queue is null)
            {
                _spareRoom -= _spare.TryPop(out queue) ? queue.Capacity : 0;
                (queue ??= new()).Sequence = message.Sequence;
                _ready.Enqueue(queue);
            }
            queue.Enqueue(message);
            _forwarded.Count++;
            if (!MustSchedule())
                return true;
        }
        local.Messages.Execute(this);
        return true;
    }

    /// <summary>Lets a message follow those that wait for a region now. Later messages of its shards don't wait for it.</summary>
    /// <param name="message">The message.</param>
    /// <param name="region">The path of the region or of its proxy, without an address.</param>
    /// <returns>False if no message waits for that region.</returns>
    public bool TryFollow(in Outgoing message, string region)
    {
        lock (_forwarded.Lock)
        {
            Follower? follower = null;
            foreach (var (sequence, queue) in _queues)
            {
                if (!ShardInternals.IsRegionOrProxy(region, sequence.Region!))
                    continue;
                (follower ??= new(message.Message)).Places++;
                queue.Enqueue(message with { Message = follower });
            }
            _forwarded.Count += follower is null ? 0 : 1;
            return follower is not null;
        }
    }

    public void GiveUp(Rejection why)
    {
        List<Outgoing> lost = [];
        lock (_forwarded.Lock)
        {
            foreach (var queue in _queues.Values)
            {
                while (queue.Count > 0)
                {
                    if (queue.TryTake(out var message))
                        lost.Add(message);
                }
            }
            while (_ready.TryDequeue(out var empty))
                _queues.Remove(empty.Sequence);
            _forwarded.Count -= lost.Count;
        }
        foreach (var message in lost)
            Send(message, why);
    }

    public void Execute() => Run();

    public void Run()
    {
        // A simulation must not depend on the machine's speed.
        var end = local.Network.IsSimulated
            ? long.MaxValue
            : Environment.TickCount64 + DeliveryExecutor.MaximumTurn;
        ShardQueue? queue = null;
        Outgoing message = default;
        var hasMessage = false;
        for (var taken = 0; taken == 0 || queue is not null; taken++)
        {
            var continues = taken == 0 || (taken < MaximumTurn && Environment.TickCount64 < end);
            bool schedules;
            lock (_forwarded.Lock)
            {
                _forwarded.Count -= hasMessage ? 1 : 0;
                if (queue is null)
                    _isScheduled = false;
                else
                    PutBack(queue);
                queue = continues && _ready.TryDequeue(out var ready) ? ready : null;
                hasMessage = queue is not null && queue.TryTake(out message);
                schedules = MustSchedule();
            }
            if (schedules)
                local.Messages.Execute(this);
            if (hasMessage)
                Send(message, local.IsShutDown ? Rejection.ShuttingDown : null);
        }

        // It may be forgotten now.
        if (_forwarded.IsEmpty && !peer.Snapshot.IsConnected)
            peer.Wake();
    }

    // One request at a time. Each thread requests the next one before it calls a serializer, which may take long.
    private bool MustSchedule() =>
        !_isScheduled && (_isScheduled = _ready.Count > 0 && _queues.Count - _ready.Count < MaximumServed);

    private void PutBack(ShardQueue queue)
    {
        if (queue.Count > 0)
        {
            _ready.Enqueue(queue);
            return;
        }
        _queues.Remove(queue.Sequence);
        if (_spareRoom + queue.Capacity > MaximumSpare)
            return;
        _spareRoom += queue.Capacity;
        _spare.Push(queue);
    }

    private void Send(in Outgoing message, Rejection? refusal)
    {
        try
        {
            if (refusal is { } why)
                deadLetters.Reject(message.Message, message.Sender, message.Recipient, why);
            else
                next.Continue(peer, message);
        }
        catch (Exception e)
        {
            // For example, a subscriber to dead letters that isn't an actor. The other messages must still be sent.
            local.Log.Error(
                e, "Sending {MessageType} to {Recipient} has failed.", message.Message.GetType(), message.Recipient);
        }
    }

    /// <summary>A message with a place in several queues. It is sent from the queue that reaches it last.</summary>
    private sealed class Follower(object message)
    {
        public object Message => message;

        public int Places { get; set; }
    }

    private sealed class ShardQueue : Queue<Outgoing>
    {
        public Sequence Sequence { get; set; }

        /// <summary>Removes the first entry. Returns false if that is a message that another queue still has to reach.</summary>
        public bool TryTake(out Outgoing message)
        {
            message = Dequeue();
            if (message.Message is not Follower follower)
                return true;
            message = message with { Message = follower.Message };
            return --follower.Places == 0;
        }
    }
}
