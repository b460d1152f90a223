using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Decides when to acknowledge: immediately after a gap, a reordered packet, a pause, or a number of packets; at the end of a
/// batch if the dialer's threshold is reached; otherwise after the maximum delay, or the one that the dialer requests.
/// Nanoseconds.
/// </summary>
internal sealed class AckSchedule(int maximumPackets, long maximumDelay)
{
    /// <summary>After a gap, this many packets use the lowest threshold, because three later packets prove a loss.</summary>
    private const int PacketsAfterGap = 4;

    /// <summary>
    /// A packet without a requested delay after such a pause is usually alone. Waiting would only cost a wake-up.
    /// </summary>
    private const long Pause = AckDelayRule.Usual;

    /// <summary>Packets that request a delay are small, so this many times as many may wait.</summary>
    private const int DelayedPacketsFactor = 8;

    private long _pausesAt = Protocol.Deadline.Never;
    private int _pending;
    private int _threshold = AckThreshold.Minimum;
    private int _packetsAfterGapLeft;
    private bool _isDueNow;

    /// <summary>When an acknowledgement must be sent, or <see cref="Protocol.Deadline.Never"/>.</summary>
    public long Deadline { get; private set; } = Protocol.Deadline.Never;

    public bool IsDue(long now) => _isDueNow || now >= Deadline;

    /// <summary>An ack-eliciting packet arrived.</summary>
    /// <param name="isInOrder">Whether its number follows the highest so far.</param>
    /// <param name="threshold">How many packets the dialer lets wait.</param>
    /// <param name="requestedDelay">How long the dialer lets this one wait, if that is longer than the maximum delay.</param>
    /// <param name="now">The current time.</param>
    public void OnPacket(bool isInOrder, int threshold, long requestedDelay, long now)
    {
        _pending++;
        _packetsAfterGapLeft = isInOrder ? Math.Max(_packetsAfterGapLeft - 1, 0) : PacketsAfterGap;
        var limit = requestedDelay == 0 ? maximumPackets : DelayedPacketsFactor * maximumPackets;
        _threshold = _packetsAfterGapLeft > 0 ? AckThreshold.Minimum : Math.Min(threshold, limit);
        var isAlone = requestedDelay == 0 && now >= _pausesAt;
        if (!isInOrder || isAlone || _pending >= limit)
            _isDueNow = true;
        _pausesAt = now + Pause;
        Deadline = Math.Min(Deadline, now + Math.Max(maximumDelay, _packetsAfterGapLeft > 0 ? 0 : requestedDelay));
    }

    /// <summary>Acknowledges with the next datagram.</summary>
    public void RequestNow() => _isDueNow = true;

    /// <summary>A batch of datagrams has been processed.</summary>
    public void Flush()
    {
        if (_pending >= _threshold)
            _isDueNow = true;
    }

    public void OnSent()
    {
        _pending = 0;
        _isDueNow = false;
        Deadline = Protocol.Deadline.Never;
    }
}
