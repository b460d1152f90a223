using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Decides how long the acknowledgement of a datagram that isn't full may wait. Each acknowledgement is a packet, and wakes a
/// thread at both nodes. So it waits if later datagrams are likely to share it, and nothing needs it soon. Nanoseconds.
/// </summary>
internal sealed class AckDelayRule(RttEstimator rtt, LossDetector loss)
{
    /// <summary>The number of such datagrams that one acknowledgement may cover.</summary>
    public const int Threshold = 64;

    /// <summary>
    /// The requested delay on a path without recent loss. If the last datagram is lost, it is repeated so much later.
    /// </summary>
    public const long Usual = 32 * MonotonicNanos.PerMillisecond;

    /// <summary>The most bytes that wait for such an acknowledgement: a quarter of the smallest send queue.</summary>
    private const int MostBytes = 16 << 10;

    private const int AcksPerRoundTrip = 3;

    private long _lastFull;
    private long _smallAt = long.MinValue / 2;
    private bool _isAwaited;

    /// <summary>A full datagram is being sent. The end of a large transfer must be acknowledged soon.</summary>
    public void OnFull() => _lastFull = loss.NextNumber;

    /// <summary>Somebody waits for the next acknowledgement.</summary>
    public void OnAwaited() => _isAwaited = true;

    public void OnAcknowledged() => _isAwaited = false;

    /// <summary>A datagram with messages is sent that isn't full.</summary>
    /// <param name="size">Its size.</param>
    /// <param name="now">The current time.</param>
    /// <returns>A value of <see cref="RequestedAckDelay"/>; 0: none.</returns>
    public long OnSmall(int size, long now)
    {
        // Losses don't end this part, because they may come from a limit on packets, which also counts acknowledgements.
        var partOfRoundTrip = RequestedAckDelay.AtMost(rtt.Minimum / AcksPerRoundTrip);
        var requestedDelay = loss.IsLossy(now) ? partOfRoundTrip : Math.Max(partOfRoundTrip, Usual);
        var isShared = now - _smallAt < requestedDelay;
        var endsTransfer = loss.LargestAcknowledged < _lastFull;

        // On a long path, a series needs more of the window for its round trip alone.
        var room = loss.Congestion.Window / (partOfRoundTrip > 0 ? 2 : 3);
        var needsRoom = loss.BytesInFlight + size >= Math.Min(room, MostBytes);
        var isNeededSoon = endsTransfer || needsRoom || _isAwaited;
        _smallAt = now;
        return isShared && !isNeededSoon ? requestedDelay : 0;
    }
}
