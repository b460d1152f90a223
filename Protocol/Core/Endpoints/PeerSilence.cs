namespace ActorUdp.Protocol;

/// <summary>
/// Measures for how long a peer has been silent, by one rule: <b>time only counts while this node asks the peer, and listens.</b>
/// So a pause of this node, or a socket that it hasn't opened yet, says nothing about the peer or its path. Pure. Nanoseconds.
/// </summary>
/// <param name="now">The current time.</param>
internal sealed class PeerSilence(MonotonicNanos now)
{
    // What the connection has last reported as the time of its oldest datagram without an answer.
    private long _reported = Deadline.Never;
    private long _answerTime;

    /// <summary>
    /// When the silence of a peer that doesn't answer has begun. It moves forward by the time that doesn't count.
    /// </summary>
    public long Since { get; private set; } = now.Value;

    /// <summary>
    /// The same for the oldest datagram that a connected peer hasn't answered; <see cref="Deadline.Never"/>: none.
    /// </summary>
    public long UnansweredSince { get; private set; } = Deadline.Never;

    /// <summary>When the answer to that datagram is long overdue.</summary>
    public long OverdueAt => Deadline.After(UnansweredSince, _answerTime);

    /// <summary>The peer has answered, or is asked in a new way.</summary>
    public void Restart(MonotonicNanos now) => Since = now.Value;

    /// <summary>A connected peer counts as silent. That has begun with its oldest datagram without an answer.</summary>
    public void Continue(MonotonicNanos now) => Since = Math.Min(UnansweredSince, now.Value);

    /// <summary>The peer's host has refused a datagram, which is as good as a long silence.</summary>
    public void RaiseTo(long duration, MonotonicNanos now) => Since = Math.Min(Since, now.Value - duration);

    /// <summary>Takes note of <see cref="OutboundConnection.Undelivered"/>.</summary>
    public void Observe(long unansweredSince, long overdueAt)
    {
        if (unansweredSince != _reported)
        {
            _reported = unansweredSince;
            UnansweredSince = unansweredSince;
        }
        _answerTime = overdueAt - unansweredSince;
    }

    /// <summary>From some time until now, this node hasn't asked the peer, or hasn't listened.</summary>
    public void Exclude(long from, MonotonicNanos now)
    {
        var excluded = Math.Max(0, now.Value - from);

        // After a turn that has failed, the next one reports the same time again.
        Since = Math.Min(Since + excluded, now.Value);
        if (UnansweredSince != Deadline.Never)
            UnansweredSince = Math.Min(UnansweredSince + excluded, now.Value);
    }
}
