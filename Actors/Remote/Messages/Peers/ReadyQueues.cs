namespace ActorUdp.Remote.Messages;

/// <summary>
/// Chooses the queue of a <see cref="PeerMailbox"/> whose first message is written next. Queues take turns, as far as their
/// serializer is free. Guarded by the lock of the mailbox.
/// </summary>
internal sealed class ReadyQueues
{
    /// <summary>How many threads may be in thread-safe serializers. With two, one slow message delays no other queue.</summary>
    public const int MaximumWriters = 2;

    // The queues that have messages and aren't served, by what their first message needs.
    private readonly Queue<MailboxQueue> _free = new();
    private readonly Queue<MailboxQueue> _inTurn = new();
    private readonly Queue<MailboxQueue> _deployments = new();
    private int _writers;
    private bool _isTurnTaken;
    private bool _wasLastInTurn;

    /// <summary>Whether deployments wait. They come first, because later messages may refer to their actors.</summary>
    public bool HasDeployments { get; set; }

    public bool HasNext => FindNext() is not null;

    public void Add(MailboxQueue queue)
    {
        var first = queue.Peek();
        if (first.Recipient.IsDaemon)
            _deployments.Enqueue(queue);
        else
            (first.NeedsTurn ? _inTurn : _free).Enqueue(queue);
    }

    /// <summary>Returns null if no message can be written now. Otherwise, <see cref="OnWritten"/> must follow.</summary>
    public MailboxQueue? Take()
    {
        if (FindNext() is not { } ready)
            return null;
        var queue = ready.Dequeue();
        queue.IsServed = true;
        queue.HasTurn = _wasLastInTurn = ready != _free;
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
        _free.Clear();
        _inTurn.Clear();
        _deployments.Clear();
    }

    private Queue<MailboxQueue>? FindNext()
    {
        if (HasDeployments)
            return _deployments.Count > 0 && !_isTurnTaken ? _deployments : null;
        var free = _free.Count > 0 && _writers < MaximumWriters ? _free : null;
        var inTurn = _inTurn.Count > 0 && !_isTurnTaken ? _inTurn : null;
        return _wasLastInTurn ? free ?? inTurn : inTurn ?? free;
    }
}
