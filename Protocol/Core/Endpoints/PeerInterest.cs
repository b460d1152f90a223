namespace ActorUdp.Protocol;

/// <summary>What to do with the connection to a peer.</summary>
internal enum Interest
{
    /// <summary>Keep it.</summary>
    Wanted,

    /// <summary>Close it in order, because nothing was sent for a long time.</summary>
    Idle,

    /// <summary>Forget the peer. A later message dials it again.</summary>
    Ended,
}

/// <summary>Who uses a peer.</summary>
internal interface IPeerUse
{
    /// <summary>Whether the application has requested the peer. Others are known only from received messages.</summary>
    bool IsRequested { get; }

    /// <summary>Whether the peer has answered over the flow of this connection. It may send more at any time.</summary>
    bool CarriesAnswers => false;

    /// <summary>
    /// Whether the application has a channel to the peer, so that it should be connected as soon as it returns.
    /// </summary>
    bool IsKept { get; }

    /// <summary>Whether messages wait for the peer outside the connection.</summary>
    bool IsExpected { get; }

    /// <summary>Whether the connection may be the peer's only way to this node, so that it must outlast an outage.</summary>
    bool IsOnlyWay => false;

    /// <summary>Whether the application was told that the peer's process is there, and must be told of its end.</summary>
    bool IsAssociated => false;

    /// <summary>Whether the application waits until the peer is connected.</summary>
    bool IsAwaited => false;
}

/// <summary>
/// Decides how long the connection to a peer is kept: as long as somebody wants it. Pure, like <see cref="PeerRoute"/>.
/// </summary>
/// <param name="idleTimeout">How long an unused connection stays open, in nanoseconds.</param>
/// <param name="now">The current time.</param>
internal sealed class PeerInterest(long idleTimeout, MonotonicNanos now)
{
    /// <summary>
    /// How long a peer that doesn't answer is kept for the application's channels. Most nodes are replaced sooner.
    /// </summary>
    public const long KeptFor = 600 * MonotonicNanos.PerSecond;

    private long _usedAt = now.Value;
    private long _disconnectedAt = long.MaxValue;

    /// <summary>Decides whether somebody wants the peer.</summary>
    public Interest Poll(OutboundConnection connection, IPeerUse use, MonotonicNanos now)
    {
        if (use.IsAssociated)
        {
            _usedAt = now.Value;
            _disconnectedAt = long.MaxValue;
            return Interest.Wanted;
        }
        var isDrained = connection.IsDrained;
        if (use.IsRequested || use.CarriesAnswers || !isDrained || connection.State != OutboundState.Established)
            _usedAt = now.Value;
        _disconnectedAt = connection.RemoteConnectionId != 0 ? long.MaxValue : Math.Min(_disconnectedAt, now.Value);
        var isGone = connection.State switch
        {
            OutboundState.Suspended => !use.IsKept && !use.IsOnlyWay,
            OutboundState.BackingOff => !use.IsKept || now.Value - _disconnectedAt >= KeptFor,
            _ => false,
        };
        return isGone && isDrained && !use.IsExpected && !connection.IsExpected(now) ? Interest.Ended
            : now.Value - _usedAt > idleTimeout ? Interest.Idle
            : Interest.Wanted;
    }
}
