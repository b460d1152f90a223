namespace ActorUdp.Protocol;

/// <summary>
/// Counts what is delivered and lost in an interval, which begins with an acknowledgement. Bytes and nanoseconds.
/// </summary>
internal struct LossInterval
{
    private long _startedAt;
    private long _timed;
    private long _delivered;

    public long Lost { get; private set; }

    public long Duration { get; private set; }

    /// <summary>Whether the window or pacing delayed data at some time.</summary>
    public bool IsLimited { get; private set; }

    public readonly long Sent => _delivered + Lost;

    /// <summary>The share of lost bytes, 0 to 1.</summary>
    public readonly double Share => (double)Lost / Math.Max(Sent, 1);

    /// <summary>The delivery rate.</summary>
    public readonly double Rate => (double)_timed / Math.Max(Duration, 1);

    /// <summary>Whether it covers a round trip, and is long enough to measure more than thread scheduling.</summary>
    public readonly bool HasLasted(long rtt) => Duration >= Math.Max(rtt, AverageRate.Span);

    public void OnLost(int bytes) => Lost += bytes;

    public void OnAcknowledged(in AckSample sample)
    {
        if (_delivered == 0)
            _startedAt = sample.Now;
        else
            _timed += sample.Bytes;
        _delivered += sample.Bytes;
        Duration = sample.Now - _startedAt;
        IsLimited |= sample.IsWindowLimited;
    }
}
