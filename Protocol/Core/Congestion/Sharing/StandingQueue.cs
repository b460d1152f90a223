namespace ActorUdp.Protocol;

/// <summary>
/// Watches the queue at the bottleneck, in spans of about a round trip. Only the lowest RTT of a span counts, so that a pause of
/// a host isn't taken for a queue. Bytes and nanoseconds.
/// </summary>
internal sealed class StandingQueue
{
    /// <summary>The hosts' threads add up to this much to most samples.</summary>
    private const long Noise = MonotonicNanos.PerMillisecond / 2;

    /// <summary>On a slow path, the flow's own bursts of this many datagrams look like a queue.</summary>
    private const int BurstDatagrams = 3;

    private const long ShortestSpan = 4 * MonotonicNanos.PerMillisecond;

    /// <summary>BBR empties its own queue in fewer spans.</summary>
    private const int StandingSpans = 8;
    private const int AveragedSpans = 4;

    /// <summary><see cref="Base"/> and <see cref="PeakRate"/> cover one to two such periods, because a path may change.</summary>
    private const long Period = 10 * MonotonicNanos.PerSecond;

    private (long Base, double Peak) _previous = (long.MaxValue, 0);
    private (long Base, double Peak) _current = (long.MaxValue, 0);
    private long _periodEnd;
    private long _spanStart;
    private long _spanLowest = long.MaxValue;
    private long _deliveredAtStart;
    private bool _isSpanLimited;
    private int _queuedSpans;
    private double _ownBurst;
    private double _averageBytes;
    private double _averageTime;

    /// <summary>The RTT without a queue, as far as it is known.</summary>
    public long Base => Math.Min(_previous.Base, _current.Base);

    /// <summary>The lowest RTT of the last span.</summary>
    public long Rtt { get; private set; }

    /// <summary>The time in the queue during the last span.</summary>
    public long Delay => Math.Max(0, Rtt - Base);

    /// <summary>The delivery rate of the last few spans.</summary>
    public double Rate => _averageBytes / Math.Max(_averageTime, 1);

    public double PeakRate => Math.Max(_previous.Peak, _current.Peak);

    /// <summary>The length of a span.</summary>
    public long Span => Math.Max(Rtt, ShortestSpan);

    /// <summary>Whether the latest acknowledgement ended a span.</summary>
    public bool IsNewSpan { get; private set; }

    public bool IsQueued => IsDelayed(Rtt);

    /// <summary>Whether the flow had more to send, and met a queue, in several spans in a row.</summary>
    public bool IsStanding => _queuedSpans >= StandingSpans;

    /// <summary>The same in the last two spans.</summary>
    public bool IsGrowing => _queuedSpans >= 2;

    /// <summary>The same for so long that a busy host is an unlikely cause.</summary>
    public bool IsStandingLong => _queuedSpans >= 4 * StandingSpans;

    /// <summary>Whether an RTT is clearly longer than it would be without a queue.</summary>
    public bool IsDelayed(long rtt) => rtt - Base > Math.Max(Math.Max(Noise, Base / 16), _ownBurst);

    /// <summary>The queue so far doesn't count as standing.</summary>
    public void Restart() => _queuedSpans = 0;

    public void OnAcknowledged(in AckSample sample, int datagramSize)
    {
        _isSpanLimited |= sample.IsWindowLimited;
        if (sample.HasRtt)
            _spanLowest = Math.Min(_spanLowest, sample.Rtt.LatestAdjusted);
        IsNewSpan = sample.HasRtt && sample.Now >= _spanStart + Span;
        if (!IsNewSpan)
            return;
        if (sample.Now >= _periodEnd)
            (_previous, _current, _periodEnd) = (_current, (long.MaxValue, 0), sample.Now + Period);
        Rtt = _spanLowest;
        _averageBytes += (sample.TotalDelivered - _deliveredAtStart - _averageBytes) / AveragedSpans;
        // An idle time must not spoil the average for long.
        _averageTime += (Math.Min(sample.Now - _spanStart, AveragedSpans * Span) - _averageTime) / AveragedSpans;
        _current = (Math.Min(_current.Base, Rtt), Math.Max(_current.Peak, Rate));
        _ownBurst = BurstDatagrams * datagramSize / PeakRate;
        _queuedSpans = IsQueued && _isSpanLimited ? _queuedSpans + 1 : 0;
        (_spanStart, _deliveredAtStart, _spanLowest, _isSpanLimited) = (sample.Now, sample.TotalDelivered, long.MaxValue, false);
    }
}
