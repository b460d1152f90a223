namespace ActorUdp.Protocol;

/// <summary>
/// The timers of a connection's large messages. One may wait until sending has made room. And the connection ends if its peer
/// stops within a message whose memory others wait for. The begun part is acknowledged, so that message can't be dropped alone.
/// Its sender reports it. Nanoseconds.
/// </summary>
/// <param name="lanes">Those of the connection.</param>
/// <param name="giveUpTimeout">After so long without an answer, a peer is unreachable.</param>
internal sealed class StalledMessages(ReceiveLanes lanes, long giveUpTimeout)
{
    private const long CheckInterval = MonotonicNanos.PerSecond;
    private const long RetryInterval = 10 * MonotonicNanos.PerMillisecond;

    private readonly ConnectionMemory _memory = lanes.Memory;
    private long _overdueAt;
    private long _checkedAt = long.MinValue / 2;
    private long _retriedAt = long.MinValue / 2;

    /// <summary>When <see cref="OnTimeout"/> must be called, or <see cref="Deadline.Never"/>.</summary>
    public long NextTimeout => Math.Min(CheckAt, RetryAt);

    private long CheckAt => _memory.Admitted == 0 ? Deadline.Never : Math.Max(_overdueAt, _checkedAt + CheckInterval);

    private long RetryAt => _memory.Node.AwaitsSending(_memory) ? Math.Max(0, _retriedAt + RetryInterval) : Deadline.Never;

    /// <summary>The peer has sent data, or said that flow control prevents that.</summary>
    public void OnSending(long now) => _overdueAt = now + giveUpTimeout;

    /// <returns>Whether the connection must end.</returns>
    public bool OnTimeout(long now)
    {
        if (now >= RetryAt)
        {
            _retriedAt = now;
            _memory.Node.Retry(now, forSilentPeers: giveUpTimeout);
        }
        if (now < CheckAt)
            return false;

        // Only the second check counts. Before the first one, this process may have been suspended, with data in its socket.
        var isRepeated = _checkedAt >= _overdueAt;
        _checkedAt = now;
        return isRepeated && lanes.AwaitsRest && _memory.Node.IsInTheWay(_memory);
    }
}
