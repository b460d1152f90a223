namespace ActorUdp.Protocol;

/// <summary>
/// Makes a transfer wait whenever TCP would wait for its retransmission timeout. On short paths, those waits are how TCP shares a
/// policer or a small queue. Probes go on meanwhile, but without data. So the peer is still heard, and the answer shows at once
/// whether the data was lost or only late. Nanoseconds.
/// </summary>
internal sealed class RetransmissionTimeout
{
    /// <summary>Linux's TCP_RTO_MIN, which it adds to the round trip.</summary>
    public const long LeastMargin = 200 * MonotonicNanos.PerMillisecond;

    /// <summary>
    /// After so many timeouts in a row, Linux doubts the path (tcp_retries1). Probes then carry data, to test it.
    /// </summary>
    private const int MostInARow = 3;

    private long _length = LeastMargin;
    private long _progressAt;
    private long _stalledAt = Deadline.Never;
    private int _inARow;
    private bool _hasProbed;

    // The time in which data has waited for the window, less the time in which none has.
    private long _backlog;
    private long _observedAt;
    private bool _isWaiting;

    /// <summary>Whether the flow fills its window: data has mostly waited for it, for longer than a timeout takes.</summary>
    public bool IsTransfer => _backlog >= _length;

    /// <summary>Whether data has waited for the window lately.</summary>
    public bool HasBacklog => _backlog > 0 || _isWaiting;

    /// <summary>Until then, only control data may be sent.</summary>
    public long ResumesAt { get; private set; } = long.MinValue / 2;

    /// <summary>Whether TCP would be waiting, but no answer has shown yet that the data is lost.</summary>
    public bool IsStalled => _stalledAt != Deadline.Never;

    /// <summary>Whether no data has arrived since the last timeout.</summary>
    public bool HasExpired => _inARow > 0;

    private long ExpiresAt => _progressAt + (_length << _inARow);

    /// <summary>Says whether data waits for the window or for pacing from now on.</summary>
    public void OnWaiting(bool isWaiting, long now)
    {
        now = Math.Max(now, _observedAt);
        var elapsed = now - _observedAt;
        _backlog = Math.Clamp(_backlog + (_isWaiting ? elapsed : -elapsed), 0, 2 * _length);
        _observedAt = now;
        _isWaiting = isWaiting;
    }

    /// <summary>Nothing was acknowledged for a probe timeout.</summary>
    /// <param name="isRepairing">Whether lost data is being repeated. TCP then sends no probe, and otherwise only one.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Whether the probes may carry data.</returns>
    public bool OnProbeTimeout(bool isRepairing, long now)
    {
        if (now < ResumesAt)
            return false;
        OnWaiting(_isWaiting, now);
        var tcpWaits = isRepairing || _hasProbed || _inARow > 0;
        var applies = IsTransfer && _isWaiting && _inARow < MostInARow;
        _hasProbed = true;
        if (tcpWaits && applies)
            _stalledAt = Math.Min(_stalledAt, now);
        return !IsStalled || now >= ExpiresAt;
    }

    /// <param name="sample">An acknowledgement.</param>
    /// <param name="hasLost">Whether it has shown a loss.</param>
    /// <param name="isExcused">Whether the receiver has explained the loss of what was sent last.</param>
    /// <returns>Whether it shows a timeout: only what was sent after the stall has arrived.</returns>
    public bool OnAcknowledged(in AckSample sample, bool hasLost, bool isExcused)
    {
        _length = sample.Rtt.Smoothed + Math.Max(LeastMargin, 4 * sample.Rtt.Variation);

        // TCP has no PINGs. If one shows that all data is lost, that stands for a probe timeout.
        var isFlightLost = sample.IsBare && sample.BytesInFlight == 0 && hasLost;
        if (isFlightLost && !IsStalled)
            OnProbeTimeout(isRepairing: false, sample.EarliestSentAt);
        var hasExpired = sample.EarliestSentAt >= _stalledAt && !isExcused;
        _stalledAt = Deadline.Never;
        if (hasExpired)
        {
            ResumesAt = Math.Max(sample.Now, ExpiresAt);
            _progressAt = ResumesAt;
            _inARow++;
        }
        else if (sample.SentAt >= ResumesAt && !sample.IsBare)
        {
            _progressAt = sample.Now;
            _inARow = 0;
            _hasProbed = false;
        }
        return hasExpired;
    }

    /// <summary>The losses didn't come from congestion.</summary>
    public void Cancel()
    {
        ResumesAt = long.MinValue / 2;
        _stalledAt = Deadline.Never;
        _inARow = 0;
    }
}
