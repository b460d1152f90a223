using System.Runtime.InteropServices;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Messages that wait until the executor has serialized them. Each key has a queue while it has messages, and the queues take
/// turns. Like a mailbox, they have no limit. Thread-safe.
/// </summary>
/// <typeparam name="TKey">Identifies messages that must stay in order.</typeparam>
/// <param name="local">This node.</param>
/// <param name="deadLetters">Gets the messages that are given up.</param>
/// <param name="waiting">Counts the messages until they have reached the next queue, and has the lock.</param>
/// <param name="maximumServed">How many queues are served at once.</param>
internal abstract class OutgoingQueues<TKey>(
    LocalNode local, DeadLetterLog deadLetters, UnserializedMessages waiting, int maximumServed) : IRunnable
    where TKey : struct
{
    // So many messages are sent before other work gets the thread.
    private const int MaximumTurn = 256;

    // Empty queues with room for so many messages in all are used again, so that a request allocates none.
    private const int MaximumSpare = 8_192;

    private readonly Dictionary<TKey, KeyQueue> _queues = [];

    // The queues that no thread serves. None of them is empty.
    private readonly Queue<KeyQueue> _ready = new();
    private readonly Stack<KeyQueue> _spare = new();

    // Those that must wait for the next stage.
    private readonly List<KeyQueue> _stalled = [];

    // Such a queue that comes before the others.
    private KeyQueue? _urgent;
    private int _spareRoom;
    private bool _isScheduled;

    private int ReadyCount => _ready.Count + (_urgent is null ? 0 : 1);

    public void GiveUp(Rejection why)
    {
        List<Outgoing> lost = [];
        lock (waiting.Lock)
        {
            foreach (var queue in _queues.Values)
            {
                while (queue.Count > 0)
                {
                    if (queue.TryTake(out var message))
                        lost.Add(message);
                }
            }
            _stalled.ForEach(MakeReady);
            _stalled.Clear();
            while (TakeReady() is { } empty)
                _queues.Remove(empty.Key);
            waiting.Count -= lost.Count;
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
        KeyQueue? queue = null;
        Outgoing message = default;
        var hasMessage = false;
        for (var taken = 0; taken == 0 || queue is not null; taken++)
        {
            var continues = taken == 0 || (taken < MaximumTurn && Environment.TickCount64 < end);
            bool schedules;
            lock (waiting.Lock)
            {
                waiting.Count -= hasMessage ? 1 : 0;
                if (queue is null)
                    _isScheduled = false;
                else
                    PutBack(queue);
                queue = continues ? TakeNext() : null;
                hasMessage = queue is not null && queue.TryTake(out message);
                schedules = MustSchedule();
            }
            if (schedules)
                local.Messages.Execute(this);
            if (hasMessage)
                Send(message, local.IsShutDown ? Rejection.ShuttingDown : null);
        }
        if (waiting.IsEmpty)
            OnEmpty();
    }

    /// <summary>Serves the queues again that <see cref="MustStall"/> no longer stops.</summary>
    public void Resume()
    {
        lock (waiting.Lock)
        {
            for (var i = _stalled.Count - 1; i >= 0; i--)
            {
                if (MustStall(_stalled[i].Key))
                    continue;
                MakeReady(_stalled[i]);
                _stalled.RemoveAt(i);
            }
            if (!MustSchedule())
                return;
        }
        local.Messages.Execute(this);
    }

    /// <summary>
    /// Whether the next stage takes no message with a key now. <see cref="Resume"/> must follow. The caller has the lock.
    /// </summary>
    protected virtual bool MustStall(TKey key) => false;

    /// <summary>Passes a message to the next stage.</summary>
    protected abstract void Continue(in Outgoing message);

    /// <summary>The last message has been passed on.</summary>
    protected virtual void OnEmpty()
    {
    }

    /// <summary>Whether no other queue is served while this one has messages. That may be true for only one key.</summary>
    protected virtual bool IsUrgent(TKey key) => false;

    /// <summary>Whether a message with a key waits, or is being passed on. The caller has the lock.</summary>
    protected bool HasQueue(TKey key) => _queues.ContainsKey(key);

    /// <returns>False if the queues are closed.</returns>
    protected bool TryAdd(TKey key, in Outgoing message)
    {
        lock (waiting.Lock)
        {
            if (waiting.IsClosed)
                return false;
            ref var queue = ref CollectionsMarshal.GetValueRefOrAddDefault(_queues, key, out _);
            if (queue is null)
            {
                _spareRoom -= _spare.TryPop(out queue) ? queue.Capacity : 0;
                (queue ??= new()).Key = key;
                MakeReady(queue);
            }
            queue.Enqueue(message);
            waiting.Count++;
            if (!MustSchedule())
                return true;
        }
        local.Messages.Execute(this);
        return true;
    }

    /// <summary>Lets a message follow those that wait in some queues now. Their later messages don't wait for it.</summary>
    /// <returns>False if there is no such queue.</returns>
    protected bool TryFollow(in Outgoing message, Func<TKey, bool> includes)
    {
        lock (waiting.Lock)
        {
            SharedEntry? entry = null;
            foreach (var (key, queue) in _queues)
            {
                if (!includes(key))
                    continue;
                (entry ??= new(message.Message)).Places++;
                queue.Enqueue(message with { Message = entry });
            }
            waiting.Count += entry is null ? 0 : 1;
            return entry is not null;
        }
    }

    // One request at a time. Each thread requests the next one before it calls a serializer, which may take long.
    private bool MustSchedule()
    {
        if (_isScheduled)
            return false;
        _isScheduled = ReadyCount > 0 && _queues.Count - ReadyCount - _stalled.Count < maximumServed;
        return _isScheduled;
    }

    private void MakeReady(KeyQueue queue)
    {
        if (IsUrgent(queue.Key))
            _urgent = queue;
        else
            _ready.Enqueue(queue);
    }

    private KeyQueue? TakeNext()
    {
        KeyQueue? next;
        while ((next = TakeReady()) is not null && MustStall(next.Key))
            _stalled.Add(next);
        return next;
    }

    private KeyQueue? TakeReady()
    {
        if (_urgent is not { } urgent)
            return _ready.TryDequeue(out var ready) ? ready : null;
        _urgent = null;
        return urgent;
    }

    private void PutBack(KeyQueue queue)
    {
        if (queue.Count > 0)
        {
            MakeReady(queue);
            return;
        }
        _queues.Remove(queue.Key);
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
                Continue(message);
        }
        catch (OutOfMemoryException e) when (refusal is null)
        {
            Send(message, WaitingMessages.NoMemory(e));
        }
        catch (Exception e)
        {
            // For example, a subscriber to dead letters that isn't an actor. The other messages must still be sent.
            local.Log.Error(
                e, "Sending {MessageType} to {Recipient} has failed.", message.Message.GetType(), message.Recipient);
        }
    }

    /// <summary>A message with a place in several queues. It is sent from the queue that reaches it last.</summary>
    private sealed class SharedEntry(object message)
    {
        public object Message => message;

        public int Places { get; set; }
    }

    private sealed class KeyQueue : Queue<Outgoing>
    {
        public TKey Key { get; set; }

        /// <summary>Removes the first entry. Returns false if that is a message that another queue still has to reach.</summary>
        public bool TryTake(out Outgoing message)
        {
            message = Dequeue();
            if (message.Message is not SharedEntry entry)
                return true;
            message = message with { Message = entry.Message };
            return --entry.Places == 0;
        }
    }
}
