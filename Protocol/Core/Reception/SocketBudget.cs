namespace ActorUdp.Protocol;

/// <summary>What a listener tells a dialer about its socket, in the frame BUDGET.</summary>
/// <param name="Bytes">How much the dialer may have in that socket; <see cref="NoLimit"/> if that doesn't matter.</param>
/// <param name="Overflows">How often the socket has overflowed.</param>
internal readonly record struct Budget(long Bytes, long Overflows)
{
    public const long NoLimit = 0;
}

/// <summary>
/// Shares the receive buffer of a socket among the connections that transfer data to it. What a byte costs in that buffer depends
/// on the network card and on batches, and the receiver empties the buffer meanwhile. So only overflows show how much the senders
/// may have together: each lowers that total, and time raises it. One thread at a time may use it. Bytes and nanoseconds.
/// </summary>
/// <param name="buffer">The size of the buffer, as the system counts it.</param>
internal sealed class SocketBudget(long buffer)
{
    /// <summary>Connections that transfer within this time meet in the buffer, if the receiver waits for a processor.</summary>
    private const long Period = 10 * MonotonicNanos.PerMillisecond;

    /// <summary>
    /// Without an overflow, the total doubles in this time. A peak in the number of senders is remembered for as long.
    /// </summary>
    private const long Memory = 10 * MonotonicNanos.PerSecond;

    /// <summary>After so many doublings, the total limits nobody.</summary>
    private const int LastDoubling = 8;

    private const double Reduction = 0.85;

    /// <summary>
    /// A single datagram of Ethernet costs up to twice its size. Further overflows have causes that a budget can't end.
    /// </summary>
    private const double LeastPart = 0.5;

    /// <summary>What one system call sends at most.</summary>
    private const long Batch = 1 << 16;

    /// <summary>
    /// All extra shares together, as a multiple of the buffer. More causes overflows, and saves no time (gather).
    /// </summary>
    private const double ExtraBuffers = 1.5;

    private long _overflows;
    private long _overflowedAt;
    private double _total;

    private long _period = long.MinValue;
    private int _senders;
    private int _previousSenders;
    private long _extraInUse;
    private int _peakSenders = 1;
    private long _peakAt;

    /// <summary>The system has dropped datagrams, because the buffer was full.</summary>
    public void OnOverflow(long now)
    {
        // The senders learn of an overflow a moment later. Until then, further ones are no news.
        if (_overflows == 0 || now - _overflowedAt >= Period)
        {
            _total = Math.Clamp(Reduction * TotalAt(now), LeastPart * buffer, buffer);
            _overflowedAt = now;
        }
        _overflows++;
    }

    /// <summary>Finds the share of a connection that has just received datagrams.</summary>
    /// <param name="usage">Belongs to that connection.</param>
    /// <param name="isTransferring">Whether more of its datagrams are about to follow.</param>
    /// <param name="now">The current time.</param>
    public Budget ShareOf(ref Usage usage, bool isTransferring, long now)
    {
        ReturnExtra(ref usage);
        if (isTransferring)
            Count(ref usage, now);
        var total = TotalAt(now);
        if (double.IsPositiveInfinity(total))
            return new Budget(Budget.NoLimit, _overflows);

        // A connection that rests begins its next transfer without asking. All senders may do that at the same moment.
        var senders = isTransferring ? Math.Max(_senders, _previousSenders) : _peakSenders;
        var share = Math.Max(1, (long)(total / senders));
        if (isTransferring)
            GrantExtra(ref usage, Math.Min(Batch, (long)total) - share);
        return new Budget(share + usage.Extra, _overflows);
    }

    /// <summary>
    /// A small flight costs both nodes nearly as much as a whole batch. So some of many senders may fill their shares up to a
    /// batch. They begin one after the other, while the receiver runs and empties the buffer.
    /// </summary>
    private void GrantExtra(ref Usage usage, long missing)
    {
        if (missing <= 0 || _extraInUse + missing > ExtraBuffers * buffer)
            return;
        usage.Extra = missing;
        _extraInUse += missing;
    }

    // Extra shares also end with their period, because a connection may never be heard again.
    private void ReturnExtra(ref Usage usage)
    {
        if (usage.Period == _period)
            _extraInUse -= usage.Extra;
        usage.Extra = 0;
    }

    private double TotalAt(long now)
    {
        var doublings = (double)(now - _overflowedAt) / Memory;
        return _overflows == 0 || doublings > LastDoubling ? double.PositiveInfinity : _total * Math.Pow(2, doublings);
    }

    private void Count(ref Usage usage, long now)
    {
        // The threads of the connections read the clock at different moments.
        var period = Math.Max(_period, now / Period);
        if (period > _period)
        {
            _previousSenders = period == _period + 1 ? _senders : 0;
            _senders = 0;
            _extraInUse = 0;
            _period = period;
        }
        if (usage.Period != period)
            _senders++;
        usage.Period = period;
        if (_senders >= _peakSenders || now - _peakAt > Memory)
        {
            _peakSenders = Math.Max(_senders, _previousSenders);
            _peakAt = now;
        }
    }

    /// <summary>Remembers when a connection was last counted, and what it got beyond its share.</summary>
    internal struct Usage
    {
        public long? Period;
        public long Extra;
    }
}
