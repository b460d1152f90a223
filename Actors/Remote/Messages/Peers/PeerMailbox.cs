using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The messages for one node that wait for a thread, or for a serializer of the application. Each shard, region, caller and other
/// recipient has a queue while it has messages. Like an actor's mailbox, it has no limit. Thread-safe.
/// </summary>
/// <remarks>It only asks for another writer when the last one that it has asked for has called <see cref="TakeNext"/>.</remarks>
internal sealed class PeerMailbox
{
    // Empty queues with room for so many messages in all are used again, so that a request allocates none.
    private const int MaximumSpare = 8_192;

    private readonly Lock _lock = new();
    private readonly Dictionary<MailboxKey, MailboxQueue> _queues = [];
    private readonly List<Followers> _followers = [];
    private readonly ReadyQueues _ready = new();
    private readonly Stack<MailboxQueue> _spare = new();
    private int _spareRoom;
    private long _order;
    private int _holding;
    private bool _isScheduled;
    private IRunnable? _writer;
    private volatile int _count;
    private volatile int _ofRegions;

    // Those for no region. Other messages needn't take the lock without them.
    private volatile int _others;

    /// <summary>How many messages wait, or are being written.</summary>
    public int Count => _count;

    /// <summary>Drains it. This class only stores it.</summary>
    public IRunnable? Writer => _writer;

    /// <summary>Returns the first writer that a thread has offered.</summary>
    public IRunnable KeepWriter(IRunnable writer) => Interlocked.CompareExchange(ref _writer, writer, null) ?? writer;

    /// <summary>False if a message certainly follows none in here. It takes no lock.</summary>
    public bool MayPrecede(in Outgoing message) =>
        _others > 0 || (_ofRegions > 0 && (message.Sequence.Region is not null || message.Message is DeathWatchNotification));

    /// <param name="message">The message.</param>
    /// <param name="mustWait">Whether it also waits if it follows no other message.</param>
    /// <param name="needsWriter">Whether the caller must schedule the writer.</param>
    /// <returns>False if the message needn't wait, so that the caller writes it.</returns>
    public bool TryAdd(in Outgoing message, bool mustWait, out bool needsWriter)
    {
        var key = MailboxKey.Of(message);
        var followed = FollowedMessages.Of(message);
        needsWriter = false;
        lock (_lock)
        {
            // A selection with a pattern may be for any actor. While it waits, and those behind it, all keep their order.
            var isHeld = _holding > 0 && message.Lane != LaneIds.Control && message.Sequence.Region is null;
            var numbered = message with { Order = ++_order, HoldsOthers = isHeld || message.Lane == LaneChoice.AllLanes };
            if (numbered.HoldsOthers)
                followed ??= new(Region: null, HasOthers: true);
            if (followed is { } many && FollowersOf(many) is { } followers)
                followers.Add(numbered);
            else if (mustWait || _queues.ContainsKey(key) || (_ready.HasDeployments && message.Lane != LaneIds.Control))
                Enqueue(key, numbered);
            else
                return false;
            AddToCounts(numbered, 1);
            foreach (var others in _followers)
                others.OnAdded(others.Followed.Include(message.Sequence) ? 1 : 0);
            needsWriter = NeedsWriter();
            return true;
        }
    }

    /// <summary>Removes the message that a writer has written, and gives it the next one.</summary>
    /// <param name="queue">The queue of its last message, or null in its first call. Afterwards, null means that it ends.</param>
    /// <param name="continues">Whether it takes another message.</param>
    /// <param name="message">That message.</param>
    /// <returns>Whether the caller must schedule another writer, because its own serializer may take long.</returns>
    public bool TakeNext(ref MailboxQueue? queue, bool continues, out Outgoing message)
    {
        lock (_lock)
        {
            if (queue is null)
                _isScheduled = false;
            else
                OnWritten(queue);
            queue = continues ? _ready.Take() : null;
            message = queue?.Peek() ?? default;
            return NeedsWriter();
        }
    }

    /// <summary>Takes out the messages that no thread has begun to write, in the order of sending.</summary>
    public List<Outgoing> TakeAll()
    {
        lock (_lock)
        {
            List<Outgoing> all = [.. _followers.SelectMany(followers => followers.Messages)];
            _followers.Clear();
            _ready.Clear();
            foreach (var queue in _queues.Values.ToArray())
            {
                Outgoing[] messages = [.. queue];
                all.AddRange(messages.Skip(queue.IsServed ? 1 : 0));
                queue.Clear();
                if (queue.IsServed)
                    queue.Enqueue(messages[0]);
                else
                    Remove(queue);
            }
            all.ForEach(message => AddToCounts(message, -1));
            return [.. all.OrderBy(message => message.Order)];
        }
    }

    /// <summary>Returns null if none of those messages wait.</summary>
    private Followers? FollowersOf(FollowedMessages followed)
    {
        foreach (var known in _followers)
        {
            if (known.Followed == followed)
                return known;
        }
        var earlier = followed.HasOthers ? _others : 0;
        if (followed.Region is not null && _ofRegions > 0)
        {
            var ofRegion = followed with { HasOthers = false };
            foreach (var (key, queue) in _queues)
                earlier += ofRegion.Include(key.Sequence) ? queue.Count : 0;
            foreach (var message in _followers.SelectMany(others => others.Messages))
                earlier += ofRegion.Include(message.Sequence) ? 1 : 0;
        }
        if (earlier == 0)
            return null;
        var followers = new Followers(followed);
        followers.OnAdded(earlier);
        _followers.Add(followers);
        return followers;
    }

    private void Enqueue(in MailboxKey key, in Outgoing message)
    {
        if (_queues.TryGetValue(key, out var queue))
        {
            queue.Enqueue(message);
            return;
        }
        _spareRoom -= _spare.TryPop(out queue) ? queue.Capacity : 0;
        queue ??= new();
        queue.Key = key;
        queue.Enqueue(message);
        _queues.Add(key, queue);
        _ready.Add(queue);
        _ready.HasDeployments |= message.Recipient.IsDaemon;
    }

    private void OnWritten(MailboxQueue queue)
    {
        _ready.OnWritten(queue);
        var written = queue.Dequeue();
        if (queue.Count > 0)
            _ready.Add(queue);
        else
            Remove(queue);
        for (var i = _followers.Count - 1; i >= 0; i--)
        {
            var followers = _followers[i];
            if (followers.Followed.Include(written.Sequence))
                followers.OnWritten(written.Order);
            while (followers.TryTake(out var free))
                Enqueue(MailboxKey.Of(free), free);
            if (followers.IsEmpty)
                _followers.RemoveAt(i);
        }
        AddToCounts(written, -1);
    }

    private void Remove(MailboxQueue queue)
    {
        _queues.Remove(queue.Key);
        _ready.HasDeployments = _ready.HasDeployments && queue.Key != MailboxKey.Deployments;
        if (_spareRoom + queue.Capacity > MaximumSpare)
            return;
        _spareRoom += queue.Capacity;
        _spare.Push(queue);
    }

    private void AddToCounts(in Outgoing message, int change)
    {
        if (message.Sequence.Region is not null)
            _ofRegions += change;
        else
            _others += change;
        _count += change;
        _holding += message.HoldsOthers ? change : 0;
    }

    // One request at a time. Each writer makes the next one before it calls a serializer.
    private bool NeedsWriter()
    {
        if (_isScheduled)
            return false;
        _isScheduled = _ready.HasNext;
        return _isScheduled;
    }
}
