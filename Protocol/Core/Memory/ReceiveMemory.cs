namespace ActorUdp.Protocol;

/// <summary>
/// The share of a <see cref="MemoryBudget"/> for what has arrived, and hasn't reached its recipient. A lane without memory leaves
/// its data in the window, so flow control stops the sender. Thread-safe. Sizes are in bytes.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><b>Windows</b> count in full, because a peer may fill them at any time.</item>
/// <item><b>Messages</b> count from their first byte until their delivery. One is only begun if all of it fits.</item>
/// <item>
/// <b>The reserve</b> holds one message that doesn't fit. Lanes take turns, in the order of their requests. A lane only gets it
/// when it has delivered all earlier messages. So it waits for no other lane, which might need the reserve first.
/// </item>
/// <item>
/// <b>Sending makes room for the reserve.</b> The message waits for that, but only for a while. Two nodes might otherwise wait
/// for each other.
/// </item>
/// </list>
/// </remarks>
/// <param name="windows">The limit for flow control windows.</param>
/// <param name="messages">The limit for messages, without the reserve.</param>
/// <param name="largest">The size of the reserve.</param>
/// <param name="sending">The share from which the reserve is taken.</param>
internal sealed class ReceiveMemory(long windows, long messages, long largest, SendMemory sending)
{
    // Room for the header of a message whose payload fills the reserve.
    private const int Header = 64 << 10;

    // A new connection gets this part of the free memory for windows. Most lanes stay idle, and the others grow.
    private const int NewConnectionPart = 32;

    // A connection with less than this part of the memory for messages delays nobody.
    private const int HarmlessPart = 16;

    // Within this time, a peer confirms messages, or counts as silent.
    private const long ConfirmationTimeout = MonotonicNanos.PerSecond;

    private readonly Lock _lock = new();

    // The lanes that wait for memory, the oldest request first.
    private readonly LinkedList<LaneMemory> _requests = [];
    private int _requestCount;
    private long _windows;
    private long _messages;

    // The lane that has the reserve, and the size of its message.
    private volatile LaneMemory? _inReserve;
    private long _reserved;

    // Since when that message waits until sending has made room, and whether it has waited long enough.
    private long _waitsSince = Deadline.Never;
    private bool _isOverdue;

    /// <summary>The largest message that can ever be received.</summary>
    public int LargestMessage { get; } = (int)Math.Min(largest + Header, int.MaxValue);

    /// <summary>All that is counted now.</summary>
    public long Used => Volatile.Read(ref _windows) + Volatile.Read(ref _messages);

    public long FreeForWindows => windows - Volatile.Read(ref _windows);

    /// <summary>Whether lanes must deliver what they have before they take more.</summary>
    public bool IsFull => FreeForMessages <= 0;

    private long FreeForMessages => messages - (Volatile.Read(ref _messages) - Volatile.Read(ref _reserved));

    /// <summary>The window with which each lane of a new connection begins.</summary>
    public int InitialWindow(int wanted, int lanes)
    {
        var share = (FreeForWindows / NewConnectionPart / lanes) & -ChunkBuffer.ChunkSize;
        return (int)Math.Min(wanted, Math.Max(share, ChunkBuffer.ChunkSize));
    }

    public void AddWindows(long bytes) => Interlocked.Add(ref _windows, bytes);

    public void AddMessages(long bytes) => Interlocked.Add(ref _messages, bytes);

    public void BeforeAllocation() => sending.BeforeAllocation();

    public bool IsInReserve(LaneMemory lane) => _inReserve == lane;

    /// <summary>Whether a lane of a connection has the reserve, and waits until sending has made room.</summary>
    public bool AwaitsSending(ConnectionMemory connection) =>
        _inReserve is { IsWaiting: true } lane && lane.Connection == connection;

    /// <summary>
    /// Looks again whether sending has made room. The connection that waits for that calls it from time to time.
    /// </summary>
    /// <param name="now">The current time in nanoseconds.</param>
    /// <param name="forSilentPeers">How long silent peers may need to give way.</param>
    public void Retry(long now, long forSilentPeers)
    {
        lock (_lock)
        {
            _waitsSince = Math.Min(_waitsSince, now);
            _isOverdue = now - _waitsSince >= ConfirmationTimeout + (sending.HasSilentPeers ? forSilentPeers : 0);
        }
        Serve();
    }

    /// <summary>Asks for the memory of a message. If there is none, the connection is woken when its lane has got it.</summary>
    /// <returns>Whether the message may be begun now.</returns>
    public bool TryAdmit(LaneMemory lane, int length)
    {
        lock (_lock)
        {
            if (lane.Admitted > 0 || lane.Connection.IsClosed)
                return true;
            if (lane.IsControl || length <= FreeForMessages)
            {
                Admit(lane, length);
                return true;
            }
            lane.Wanted = length;
            _requests.AddLast(lane.Request);

            // With a barrier, because others release memory without the lock, and then read the count.
            Interlocked.Increment(ref _requestCount);
        }
        Serve();
        return lane.Admitted > 0;
    }

    /// <summary>A lane no longer needs the memory of <see cref="TryAdmit"/>, or no longer waits for it.</summary>
    public void Dismiss(LaneMemory lane)
    {
        lock (_lock)
        {
            if (lane.IsWaiting)
                EndRequest(lane);
            AddMessages(-lane.Admitted);
            lane.SetAdmitted(0);
        }
        OnReleased(lane);
    }

    /// <summary>A lane has released memory, which others may wait for.</summary>
    public void OnReleased(LaneMemory lane)
    {
        if (Volatile.Read(ref _requestCount) > 0 || IsInReserve(lane))
            Serve();
    }

    /// <summary>Whether other connections wait for memory that the begun messages of this one have.</summary>
    public bool IsInTheWay(ConnectionMemory connection)
    {
        lock (_lock)
        {
            var hasMuch = _inReserve?.Connection == connection || connection.Admitted >= messages / HarmlessPart;
            return hasMuch && _requests.Any(lane => lane.Connection != connection);
        }
    }

    // A wake-up may run other code, so the lock isn't held for it.
    private void Serve()
    {
        while (ServeNext() is { } lane)
            lane.Connection.Wake?.Invoke();
    }

    private LaneMemory? ServeNext()
    {
        lock (_lock)
        {
            if (_inReserve is { Admitted: 0, Undelivered: 0, IsWaiting: false })
            {
                _inReserve = null;
                sending.Lent = 0;
                sending.IsLentAwaited = false;
                Volatile.Write(ref _reserved, 0);
            }
            foreach (var lane in _requests)
            {
                if (TryServe(lane))
                    return lane;
            }
            return null;
        }
    }

    /// <returns>Whether the lane has got its memory, or the reserve.</returns>
    private bool TryServe(LaneMemory lane)
    {
        var length = lane.Wanted;
        if (lane != _inReserve && length > FreeForMessages)
            return TryTakeReserve(lane);
        if (lane == _inReserve)
        {
            if (sending.Used > sending.Limit && !_isOverdue)
                return false;
            Volatile.Write(ref _reserved, length);
            sending.IsLentAwaited = false;
        }
        Admit(lane, length);
        EndRequest(lane);
        return true;
    }

    private bool TryTakeReserve(LaneMemory lane)
    {
        if (_inReserve is not null || lane.Undelivered > 0)
            return false;
        _waitsSince = Deadline.Never;
        _isOverdue = false;
        sending.IsLentAwaited = true;
        sending.Lent = lane.Wanted;
        _inReserve = lane;
        return true;
    }

    private void Admit(LaneMemory lane, int length)
    {
        AddMessages(length);
        lane.SetAdmitted(length);
    }

    private void EndRequest(LaneMemory lane)
    {
        _requests.Remove(lane.Request);
        _requestCount--;
        lane.Wanted = 0;
    }
}
