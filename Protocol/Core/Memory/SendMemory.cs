namespace ActorUdp.Protocol;

/// <summary>
/// The share of a <see cref="MemoryBudget"/> for messages that peers haven't confirmed: in send queues, and waiting before them.
/// Thread-safe. Sizes are in bytes.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><b>Send queues get a quarter.</b> Their messages can't be given up one by one, so a backlog waits before them.</item>
/// <item><b>The last eighth is a reserve</b> for peers that answer, and have little backlog.</item>
/// <item><b>Silent peers give way.</b> If half of the reserve is in use, they give up messages until all of it is free.</item>
/// <item><b>Receiving comes first.</b> A large message that doesn't fit into the <see cref="ReceiveMemory"/> counts here.</item>
/// </list>
/// </remarks>
internal sealed class SendMemory(long limit, Action? beforeAllocation)
{
    private readonly long _reserve = limit / 8;
    private long _queued;
    private long _waiting;
    private long _lent;
    private volatile bool _hasSilentPeers;
    private volatile bool _isLentAwaited;

    public long Limit => limit;

    /// <summary>The buffers of all send queues, and the messages that they borrow.</summary>
    public long Queued => Volatile.Read(ref _queued);

    /// <summary>The messages that wait outside the send queues.</summary>
    public long Waiting => Volatile.Read(ref _waiting);

    /// <summary>The size of the received message that counts here, or is about to begin.</summary>
    public long Lent
    {
        get => Volatile.Read(ref _lent);
        set => Volatile.Write(ref _lent, value);
    }

    /// <summary>Whether that message still waits for its memory.</summary>
    public bool IsLentAwaited
    {
        get => _isLentAwaited;
        set => _isLentAwaited = value;
    }

    /// <summary>Whether some peers may still give way.</summary>
    public bool HasSilentPeers
    {
        get => _hasSilentPeers;
        set => _hasSilentPeers = value;
    }

    public SharedArrays Shared { get; } = new();

    public long Used => Queued + Waiting + Lent - Shared.Repeated;

    /// <summary>How much of the reserve is in use. It is negative if none is.</summary>
    public long InReserve => Used - (limit - _reserve);

    /// <summary>Whether a lane must be nearly empty to take another message.</summary>
    public bool AreQueuesFull => !FitsIntoQueues(1);

    /// <summary>Whether at most a quarter is in use.</summary>
    public bool IsRoomy => Used <= limit / 4;

    /// <summary>Whether less than a quarter is left beside the reserve.</summary>
    public bool IsTight => !Admits(limit / 4);

    /// <summary>Whether lanes may keep buffers for reuse.</summary>
    public bool KeepsSpares => Queued < limit / 8;

    /// <summary>Whether the send queues stay within their part if they get a message.</summary>
    public bool FitsIntoQueues(long size) => Queued + size <= limit / 4;

    /// <summary>Whether a message fits, and no silent peer has to give way for it.</summary>
    public bool HasRoomFor(long size) => InReserve + size <= _reserve / 2;

    /// <summary>Whether a message fits without the reserve.</summary>
    public bool Admits(long size) => InReserve + size <= 0;

    /// <summary>
    /// Giving way takes time, and the heap must hold the old and the new messages until then. That has this limit.
    /// </summary>
    public bool IsWithinMargin(long size) => Used + size <= limit + (2 * _reserve);

    /// <summary>Whether a message for a peer that answers fits, if the silent peers give way.</summary>
    /// <param name="size">The message.</param>
    /// <param name="own">What its peer has already.</param>
    /// <param name="silent">What silent peers have.</param>
    public bool AdmitsBefore(long size, long own, long silent)
    {
        var used = Used;
        if (used > limit && !IsWithinMargin(size))
            return false;
        var free = limit - Math.Max(Lent, used - silent);
        if (size <= free - _reserve)
            return true;

        // A peer that has just stopped still seems to answer. It leaves as much as it has, so something always remains.
        return size <= free && own <= free;
    }

    /// <summary>
    /// Whether a message for a peer without a backlog fits. Peers that have just stopped look the same, so only one of them may
    /// cross the limit. That leaves room for those that have answered since the memory has become short.
    /// </summary>
    public bool AdmitsSingle(long size, bool hasAnswered)
    {
        if (size > limit)
            return false;
        if (!hasAnswered)
            return Used <= limit && IsWithinMargin(size);
        return IsWithinMargin(size - _reserve - (IsLentAwaited ? Lent : 0));
    }

    public void AddQueued(long bytes) => Interlocked.Add(ref _queued, bytes);

    public void AddWaiting(long bytes) => Interlocked.Add(ref _waiting, bytes);

    public void BeforeAllocation() => beforeAllocation?.Invoke();
}

/// <summary>What the send queues of one connection use of the <see cref="SendMemory"/>. Thread-safe.</summary>
internal sealed class QueueMemory(SendMemory node)
{
    private readonly Lock _lock = new();
    private long _bytes;
    private bool _isClosed;

    public SendMemory Node => node;

    /// <summary>Its buffers, also empty ones, and the messages that it borrows.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    public void Add(long bytes)
    {
        lock (_lock)
        {
            if (_isClosed)
                return;
            _bytes += bytes;
            node.AddQueued(bytes);
        }
    }

    /// <summary>The connection is discarded, in whatever state its queues are.</summary>
    public void Close()
    {
        lock (_lock)
        {
            node.AddQueued(-_bytes);
            _bytes = 0;
            _isClosed = true;
        }
    }
}
