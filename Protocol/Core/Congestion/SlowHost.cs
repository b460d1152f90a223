namespace ActorUdp.Protocol;

/// <summary>
/// Finds out whether a low rate within one machine comes from the time that the processes need for each datagram, as under an
/// emulator. Slow paths get small datagrams, so such a host would stay slow. It tries datagrams of twice the size, and keeps them
/// if the rate follows. On a slow link, it doesn't. Bytes and nanoseconds.
/// </summary>
internal sealed class SlowHost
{
    private const int DatagramsPerPeriod = 32;
    private const long ShortestPeriod = 20 * MonotonicNanos.PerMillisecond;
    private const long Pause = MonotonicNanos.PerSecond;
    private const double NeededGain = 1.4;

    // No datagram takes longer than this at the measured rate.
    private const long LongestDatagram = 16 * MonotonicNanos.PerMillisecond;

    private (long At, long Delivered, long Lost)? _period;
    private (int Size, double Rate)? _before;
    private long _pausedUntil = long.MinValue;

    /// <summary>The size that datagrams should at least have, if the path carries it.</summary>
    public int Size { get; private set; }

    /// <param name="delivered">The bytes that were acknowledged so far.</param>
    /// <param name="lost">The packets that were lost so far.</param>
    /// <param name="size">The current size of datagrams; 0: the rate says nothing, because no more data waits.</param>
    /// <param name="now">The current time.</param>
    public void OnAck(long delivered, long lost, int size, long now)
    {
        if (size == 0 || _period is not { } period)
        {
            _period = size == 0 ? null : (now, delivered, lost);
            return;
        }
        if (delivered - period.Delivered < (long)DatagramsPerPeriod * size || now - period.At < ShortestPeriod)
            return;
        _period = (now, delivered, lost);
        var rate = (double)(delivered - period.Delivered) / (now - period.At);
        if (lost > period.Lost || rate < NeededGain * _before?.Rate)
            (Size, _pausedUntil) = (_before?.Size ?? Size / 2, now + Pause);
        _before = null;
        if (now >= _pausedUntil && rate < Pacer.HighRate && 2 * size <= rate * LongestDatagram)
            (_before, Size) = ((Size, rate), 2 * size);
    }
}
