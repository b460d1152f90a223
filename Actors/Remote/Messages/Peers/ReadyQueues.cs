using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Chooses the queue of a <see cref="PeerMailbox"/> whose first message is written next. Queues take turns, as far as their lane
/// has room and their serializer is free. Guarded by the lock of the mailbox.
/// </summary>
internal sealed class ReadyQueues
{
    /// <summary>How many threads may be in thread-safe serializers. With two, one slow message delays no other queue.</summary>
    public const int MaximumWriters = 2;

    // Those with queues, the next one first. None of their queues is served.
    private readonly List<Group> _ready = [];
    private readonly List<Lane> _lanes = [];
    private readonly Group _deployments = new(new(LaneIds.Control), needsTurn: true);
    private int _writers;
    private bool _isTurnTaken;

    /// <summary>Says whether a lane takes no further message now; null: all do. Any thread may set it.</summary>
    public Func<int, bool>? IsFull { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether deployments wait. They come first, because later messages may refer to their actors.</summary>
    public bool HasDeployments { get; set; }

    public bool HasNext => FindNext() >= 0;

    public Lane LaneOf(int number)
    {
        while (_lanes.Count <= number)
            _lanes.Add(new(_lanes.Count));
        return _lanes[number];
    }

    /// <summary>Adds a queue that has messages, and isn't served.</summary>
    public void Add(MailboxQueue queue)
    {
        var group = GroupOf(queue.Peek());
        group.Enqueue(queue);
        if (group.Count == 1)
            _ready.Add(group);
    }

    /// <summary>Returns null if no message can be written now. Otherwise, <see cref="OnWritten"/> must follow.</summary>
    public MailboxQueue? Take()
    {
        var next = FindNext();
        if (next < 0)
            return null;
        var group = _ready[next];
        var queue = group.Dequeue();
        _ready.RemoveAt(next);
        if (group.Count > 0)
            _ready.Add(group);
        queue.IsServed = true;
        queue.HasTurn = group.NeedsTurn;
        _isTurnTaken |= queue.HasTurn;
        _writers += queue.HasTurn ? 0 : 1;
        return queue;
    }

    public void OnWritten(MailboxQueue queue)
    {
        queue.IsServed = false;
        _isTurnTaken &= !queue.HasTurn;
        _writers -= queue.HasTurn ? 0 : 1;
    }

    public void Clear()
    {
        _ready.ForEach(group => group.Clear());
        _ready.Clear();
    }

    private Group GroupOf(in Outgoing first)
    {
        if (first.Recipient.IsDaemon)
            return _deployments;
        return first.NeedsTurn ? LaneOf(first.Lane).InTurn : LaneOf(first.Lane).Free;
    }

    private int FindNext()
    {
        for (var i = 0; i < _ready.Count; i++)
        {
            var group = _ready[i];
            var isBusy = group.NeedsTurn ? _isTurnTaken : _writers == MaximumWriters;
            if (isBusy || (HasDeployments && group != _deployments))
                continue;
            if (IsFull?.Invoke(group.Lane.Number) != true)
                return i;
            group.Lane.HasStalled = true;
        }
        return -1;
    }

    internal sealed class Lane(int number)
    {
        public int Number => number;

        /// <summary>How many of its messages are in the mailbox.</summary>
        public int Messages { get; set; }

        /// <summary>Whether it has been full since it last had no messages.</summary>
        public bool HasStalled { get; set; }

        public Group Free => field ??= new(this, needsTurn: false);

        public Group InTurn => field ??= new(this, needsTurn: true);
    }

    /// <summary>The queues whose first messages wait for the same things.</summary>
    internal sealed class Group(Lane lane, bool needsTurn) : Queue<MailboxQueue>
    {
        public Lane Lane => lane;

        public bool NeedsTurn => needsTurn;
    }
}
