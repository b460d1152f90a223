namespace ActorUdp.Protocol;

/// <summary>
/// Says when received messages are passed to the thread pool. Each time, its threads spin for longer than a large message takes to
/// arrive. So <b>within a transfer, large messages are passed on at most twice in a millisecond</b>. The last one of a transfer and
/// all small ones never wait. Pure. Nanoseconds.
/// </summary>
internal struct DeliveryPace()
{
    public const long Interval = MonotonicNanos.PerMillisecond / 2;

    private long _next = long.MinValue;
    private bool _hasLarge;
    private bool _hasSmall;

    /// <summary>When <see cref="TryPass"/> must be called again, or <see cref="Deadline.Never"/>.</summary>
    public readonly long NextTimeout => _hasLarge ? _next : Deadline.Never;

    public void OnMessage(bool isLarge)
    {
        _hasLarge |= isLarge;
        _hasSmall |= !isLarge;
    }

    /// <summary>Returns true if messages wait, and must be passed on now.</summary>
    /// <param name="isTransferring">Whether more datagrams are about to follow.</param>
    /// <param name="now">The current time.</param>
    public bool TryPass(bool isTransferring, long now)
    {
        var mayWait = isTransferring && now < _next;
        if (!_hasSmall && (!_hasLarge || mayWait))
            return false;
        if (_hasLarge)
            _next = now + Interval;
        _hasLarge = false;
        _hasSmall = false;
        return true;
    }
}
