using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>Back-off after the socket's send buffer was full. Owned by an endpoint actor.</summary>
internal sealed class SendRetry
{
    // In nanoseconds. A 1 Gbit/s link needs half a millisecond for a full batch, so a fifth of it has left after the first wait.
    private const long First = 100_000;

    // Peers that read nothing from their TCP connections cause this wait, and each may have many.
    private const long Longest = 20_000_000;

    private long _wait = First;

    public MonotonicNanos Next(MonotonicNanos now)
    {
        var at = new MonotonicNanos(now.Value + _wait);
        _wait = Math.Min(2 * _wait, Longest);
        return at;
    }

    /// <summary>The socket accepted datagrams again.</summary>
    public void Reset() => _wait = First;
}
