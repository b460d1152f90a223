namespace ActorUdp.Protocol;

/// <summary>
/// What one receiving lane uses of the <see cref="ReceiveMemory"/>: for the message that it assembles, and for complete ones that
/// aren't delivered yet. Thread-safe. Sizes are in bytes.
/// </summary>
internal sealed class LaneMemory
{
    // More would only make the recipients' delay longer.
    private const long MaximumUndelivered = 8 << 20;

    private long _undelivered;
    private volatile int _admitted;
    private volatile int _wanted;
    private bool _wasFull;

    public LaneMemory(ConnectionMemory connection, bool isControl)
    {
        Connection = connection;
        IsControl = isControl;
        Request = new(this);
    }

    public ConnectionMemory Connection { get; }

    /// <summary>The control lane never waits for the memory of others.</summary>
    public bool IsControl { get; }

    /// <summary>Its place among the lanes that wait. It exists before, because memory is scarce by then.</summary>
    public LinkedListNode<LaneMemory> Request { get; }

    /// <summary>The size of the message that waits for memory; 0: none. The node sets it.</summary>
    public int Wanted
    {
        get => _wanted;
        set => _wanted = value;
    }

    /// <summary>The size of the message that has got its memory; 0: none.</summary>
    public int Admitted => _admitted;

    /// <summary>The buffers with complete messages.</summary>
    public long Undelivered => Volatile.Read(ref _undelivered);

    public bool IsWaiting => _wanted > 0;

    public bool IsInReserve => Node.IsInReserve(this);

    public ReceiveMemory Node => Connection.Node;

    // A lane that has delivered everything always goes on, because others may wait for its messages.
    private bool IsFull => Undelivered switch
    {
        0 => false,
        > MaximumUndelivered => true,
        _ => Node.IsFull || IsInReserve,
    };

    /// <summary>A lane that belongs to no connection.</summary>
    public static LaneMemory Unlimited() => new ConnectionMemory(MemoryBudget.Unlimited().Receiving, lanes: 1)[0];

    /// <summary>Whether the lane must deliver messages before it takes more. The connection is woken when that ends.</summary>
    public bool MustPause()
    {
        if (!IsFull)
            return false;

        // The last message may have been delivered meanwhile, without a wake-up.
        Interlocked.Exchange(ref _wasFull, true);
        return IsFull;
    }

    /// <summary>Counts a buffer with complete messages.</summary>
    public void Add(long bytes)
    {
        Interlocked.Add(ref _undelivered, bytes);
        Node.AddMessages(bytes);
    }

    /// <summary>The messages of such buffers are delivered.</summary>
    public void Release(long bytes)
    {
        Add(-bytes);
        Node.OnReleased(this);
        if (!Volatile.Read(ref _wasFull) || IsFull)
            return;
        Interlocked.Exchange(ref _wasFull, false);
        Connection.Wake?.Invoke();
    }

    /// <summary>Only for the node, which has its lock.</summary>
    public void SetAdmitted(int length)
    {
        Connection.AddAdmitted(length - _admitted);
        _admitted = length;
    }
}
