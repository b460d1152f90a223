namespace ActorUdp.Timing;

/// <summary>
/// Decides whether a node has so much traffic that its thread should gather work, instead of reacting at once. Not thread-safe.
/// </summary>
/// <param name="traffic">Counts the node's bytes, and <see cref="BytesOfMessage"/> for each delivered message.</param>
internal sealed class TrafficLevel(Func<long> traffic)
{
    /// <summary>The shortest time over which the traffic is measured, in nanoseconds. It spans several bursts.</summary>
    public const long Interval = 8_000_000;

    /// <summary>Delivering a message takes about as long as serializing so many bytes.</summary>
    public const long BytesOfMessage = 256;

    /// <summary>
    /// With more bytes in a second, the traffic is high. Small requests that follow each other stay below that. Above it, actors
    /// and serializers usually have work, and interrupting them costs more than the earlier delivery gains.
    /// </summary>
    public const long HighRate = 8_000_000;

    private long _since;
    private long _counted;

    public bool IsHigh { get; private set; }

    /// <summary>The thread is about to look for work.</summary>
    /// <param name="now">Nanoseconds on the transport's clock.</param>
    /// <returns>Whether <see cref="IsHigh"/> has changed.</returns>
    public bool OnRound(long now)
    {
        if (now - _since < Interval)
            return false;
        var wasHigh = IsHigh;
        var total = traffic();
        IsHigh = total - _counted > HighRate * ((now - _since) / 1e9);
        _counted = total;
        _since = now;
        return IsHigh != wasHigh;
    }
}
