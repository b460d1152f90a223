namespace ActorUdp.Protocol;

/// <summary>
/// Decides which messages are given up if too many wait for a peer whose port was closed. <b>A refusal says nothing about later
/// messages</b>, because the peer may have restarted. So the peer is asked again, and only messages from before that question are
/// given up. Pure. Nanoseconds.
/// </summary>
internal sealed class ClosedPortRule
{
    // Hosts limit their refusals, and a host may vanish after its process. Memory must stay limited then, too.
    private const long RefusalTimeout = MonotonicNanos.PerSecond;

    private long _askedAt;
    private long _rtt;

    /// <summary>When the open question has had its time; <see cref="Deadline.Never"/>: there is none.</summary>
    public long NextTimeout { get; private set; } = Deadline.Never;

    public bool IsAsking => NextTimeout != Deadline.Never;

    /// <summary>The peer is being asked.</summary>
    public void OnAsked(long rtt, long now)
    {
        _askedAt = now;
        _rtt = rtt;
        NextTimeout = now + RefusalTimeout + (2 * rtt);
    }

    /// <summary>The port no longer counts as closed.</summary>
    public void Cancel() => NextTimeout = Deadline.Never;

    /// <summary>Ends the question if it was refused, or has had its time.</summary>
    /// <param name="refusedAt">When the last refusal has arrived.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The time up to which messages are given up; null: none are.</returns>
    public long? Poll(long refusedAt, long now)
    {
        var isRefused = IsAsking && refusedAt >= _askedAt;
        if (!isRefused && now < NextTimeout)
            return null;
        Cancel();

        // The refusal may be that of an earlier datagram.
        return isRefused ? Math.Min(_askedAt, refusedAt - (_rtt / 2)) : _askedAt;
    }
}
