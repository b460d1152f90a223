namespace ActorUdp.Protocol;

/// <summary>What was delivered and lost in some time.</summary>
/// <param name="Rate">The delivery rate in bytes per nanosecond.</param>
/// <param name="Share">The share of lost bytes, 0 to 1.</param>
/// <param name="IsQueued">Whether most losses came with a queue.</param>
internal readonly record struct LossyRate(double Rate, double Share, bool IsQueued);

/// <summary>Notices loss that is high and lasts, unless a trial has found it to be random. Bytes and nanoseconds.</summary>
internal sealed class HeavyLoss
{
    public const double LeastShare = 0.04;

    private const int FewestPackets = 48;

    /// <summary>
    /// An interval with so many packets belongs to a transfer, even if flow control limits it and the window doesn't.
    /// </summary>
    private const int TransferPackets = 4 * FewestPackets;

    /// <summary>Loss must last for so many intervals. It takes twice as many with a queue, which probing may overflow.</summary>
    private const int Intervals = 2;

    /// <summary>
    /// Other flows may have spoilt a trial. So its result holds for this time at first, and twice as long when repeated.
    /// </summary>
    private const long ShortestMemory = MonotonicNanos.PerSecond;
    private const long LongestMemory = 16 * MonotonicNanos.PerSecond;
    private const double AveragedPackets = 2_000;

    private LossInterval _interval;
    private long _lostBefore;
    private long _lostInQueue;
    private double _previousShare;
    private double _lossyIntervals;
    private double _averageShare;
    private double _lightPackets;
    private double _randomShare;
    private long _randomUntil;
    private long _memory;

    /// <summary>The share of lost packets in the recent intervals without heavy loss.</summary>
    public double LightShare { get; private set; }

    public void OnLost(int bytes) => _interval.OnLost(bytes);

    /// <summary>A trial has found this share to be random. That holds for a while, unless the loss ends.</summary>
    public void OnRandomLoss(double share, long now)
    {
        // Trials for light loss take long, and a wrong result does little harm.
        _memory = share < LeastShare / 2 ? LongestMemory
            : now > _randomUntil + LongestMemory ? ShortestMemory
            : Math.Clamp(2 * _memory, ShortestMemory, LongestMemory);
        (_randomShare, _averageShare, _randomUntil, _lossyIntervals) = (share, share, now + _memory, 0);
    }

    /// <summary>The losses so far don't count.</summary>
    public void Restart() => (_interval, _lostBefore, _lostInQueue, _lossyIntervals) = (default, 0, 0, 0);

    public bool KnowsRandomLoss(long now) => now < _randomUntil && _averageShare >= _randomShare / 2;

    /// <param name="sample">An acknowledgement.</param>
    /// <param name="datagramSize">The size of a full datagram.</param>
    /// <param name="isQueued">Whether its RTT shows a queue.</param>
    /// <returns>The rate and the loss if an interval has ended, and the loss has lasted long enough.</returns>
    public LossyRate? OnAcknowledged(in AckSample sample, int datagramSize, bool isQueued)
    {
        _interval.OnAcknowledged(sample);
        if (isQueued)
            _lostInQueue += _interval.Lost - _lostBefore;
        _lostBefore = _interval.Lost;
        if (!_interval.HasLasted(sample.Rtt.Smoothed) || _interval.Sent < FewestPackets * datagramSize)
            return null;
        var (share, packets) = (_interval.Share, (double)_interval.Sent / datagramSize);
        _averageShare += (share - _averageShare) * Math.Min(1, packets / AveragedPackets);
        var random = KnowsRandomLoss(sample.Now) ? _randomShare : 0;
        var deviation = Math.Sqrt(Math.Max(random, 0.01) / packets);
        var isLossy = (_interval.IsLimited || packets >= TransferPackets) && share > random + Math.Max(LeastShare, 3 * deviation);
        if (!isLossy)
        {
            _lightPackets = Math.Min(_lightPackets + packets, Math.Max(AveragedPackets, packets));
            LightShare += (share - LightShare) * packets / _lightPackets;
        }
        var loss = new LossyRate(_interval.Rate, (_previousShare + share) / 2, _lostInQueue > _interval.Lost / 2);
        _lossyIntervals = !isLossy ? 0 : _lossyIntervals + (loss.IsQueued ? 0.5 : 1);
        (_previousShare, _interval, _lostBefore, _lostInQueue) = (share, default, 0, 0);
        return _lossyIntervals >= Intervals && loss.Rate > 0 ? loss : null;
    }
}
