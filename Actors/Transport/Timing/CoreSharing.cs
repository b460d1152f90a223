namespace ActorUdp.Timing;

/// <summary>
/// Decides when the transport's thread yields its core to other threads. The kernel preempts a busy thread only at its timer
/// tick, which may be 4 ms away. An actor that has just received a message would wait that long. Not thread-safe.
/// </summary>
internal struct CoreSharing
{
    /// <summary>
    /// How long the thread keeps the core, in nanoseconds. If no other thread waits, yielding costs less than 1 % of this time.
    /// </summary>
    public const long MaximumHold = 100_000;

    /// <summary>
    /// How long the thread keeps the core after it delivered a message to an actor on another thread, in nanoseconds.
    /// </summary>
    public const long HoldAfterDelivery = 25_000;

    // After a yield of at least LongYield nanoseconds, the thread keeps the core for a quarter of that time. The kernel treats a
    // yield as giving up the rest of the time slice. A thread that yields often next to busy threads would get less than its fair
    // share.
    private const long LongYield = 1_000_000;
    private const int HoldDivisor = 4;

    // The kernel's timer tick in nanoseconds. It preempts the thread by then anyway.
    private const long KernelTick = 4_000_000;

    // Larger batches are part of a stream. Their recipients are busy, so one more turn doesn't delay them.
    private const int SmallBatch = 4;

    private long _heldSince;
    private long _minimumHold;
    private bool _hasSlept;
    private bool _hasDelivered;

    /// <summary>Messages were delivered to actors that may run on other threads.</summary>
    /// <param name="messages">The number of messages in the batch.</param>
    public void OnDelivered(int messages) => _hasDelivered |= messages <= SmallBatch;

    /// <summary>The thread slept, so other threads had the core. The hold time starts again with the next turn.</summary>
    public void OnSlept() => _hasSlept = true;

    /// <summary>The thread runs again after a yield.</summary>
    /// <param name="now">Nanoseconds on the transport's clock.</param>
    public void OnYielded(long now)
    {
        var yielded = now - _heldSince;
        _minimumHold = yielded < LongYield ? 0 : Math.Min(yielded / HoldDivisor, KernelTick);
        _heldSince = now;
    }

    /// <summary>Whether to yield now. If true, call <see cref="OnYielded"/> after the yield.</summary>
    /// <param name="now">Nanoseconds on the transport's clock.</param>
    /// <param name="isIdle">Whether the thread has no work and only polls for it.</param>
    public bool ShouldYield(long now, bool isIdle = false)
    {
        var hold = isIdle ? 0 : _hasDelivered ? HoldAfterDelivery : MaximumHold;
        var isDue = !_hasSlept && now - _heldSince >= Math.Max(_minimumHold, hold);
        if (isDue || _hasSlept)
            (_heldSince, _hasDelivered, _hasSlept) = (now, false, false);
        return isDue;
    }
}
