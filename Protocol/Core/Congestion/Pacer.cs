namespace ActorUdp.Protocol;

/// <summary>
/// Paces transmission with a token bucket that fills at the congestion controller's rate. Datagrams go in bursts of a quarter of
/// a millisecond at that rate, or of two datagrams if that is more. The last datagram of a burst may overdraw the bucket.
/// Control data may overdraw it by up to one round trip. Nanoseconds and bytes.
/// </summary>
internal sealed class Pacer(int datagramSize)
{
    /// <summary>Burst duration. Shorter bursts cost more wake-ups without reducing queues.</summary>
    public const long Quantum = MonotonicNanos.PerMillisecond / 4;

    /// <summary>200 Mbit/s. Below it the network is probably the bottleneck, and long bursts would build a queue there.</summary>
    public const double HighRate = 25e6 / MonotonicNanos.PerSecond;

    private const int MinimumBurstDatagrams = 2;

    /// <summary>
    /// What a path that drops packets gets at once after a pause. Linux sends 1 ms of its rate as one batch, and lets two batches
    /// of 64 KB wait in the host (TCP small queues).
    /// </summary>
    private const long LossyCatchUp = MonotonicNanos.PerMillisecond;
    private const double LossyCatchUpBytes = 128_000;

    /// <summary>The longest lateness that counts. Timers of Windows fire every 15.6 ms.</summary>
    private const long MaximumLateness = 16 * MonotonicNanos.PerMillisecond;

    /// <summary>The weight of a new lateness is 1/8.</summary>
    private const int LatenessWeight = 8;

    private double _tokens = CongestionWindow.InitialDatagrams * datagramSize;
    private double _rate;
    private double _burst;
    private long _filledAt;
    private bool _isEmpty;

    // How late the owner usually is after NextTime.
    private double _lateness;

    /// <summary>The size of a full datagram.</summary>
    public int DatagramSize { get; set; } = datagramSize;

    /// <summary>Whether the last datagram has ended a burst.</summary>
    public bool IsEmpty => _isEmpty;

    /// <summary>
    /// Whether the path drops packets, and is so slow that Linux's batches would only have two. A queue in this host drops a
    /// batch as a whole.
    /// </summary>
    public bool PrefersPairs { get; private set; }

    /// <summary>When the next burst may start, after <see cref="MaySend"/> returned false.</summary>
    public long NextTime => _isEmpty ? _filledAt + (long)((_burst - _tokens) / _rate) + 1 : _filledAt;

    /// <summary>Whether a datagram may be sent now.</summary>
    public bool MaySend(long now, ICongestionController congestion, RttEstimator rtt)
    {
        var lateness = _isEmpty ? now - NextTime : -1;
        Refill(now, congestion.PacingRate(rtt), rtt.Smoothed, congestion.IsLossy);

        // Afterwards, because a single late wake-up may come from a pause, and not from coarse timers.
        if (lateness >= 0)
            _lateness += (Math.Min(lateness, MaximumLateness) - _lateness) / LatenessWeight;
        // Wait until a whole burst may go, even if something else woke the owner: small bursts cost more than they help.
        if (_tokens >= _burst - 1)
            _isEmpty = false;
        return !_isEmpty;
    }

    /// <summary>Allows the first burst of a new path.</summary>
    public void Restart()
    {
        _tokens = CongestionWindow.InitialDatagrams * DatagramSize;
        _isEmpty = false;
    }

    public void OnSent(int bytes)
    {
        _tokens -= bytes;
        _isEmpty |= _tokens <= 0;
    }

    private void Refill(long now, double rate, long rtt, bool isLossy)
    {
        _rate = Math.Max(rate, 1e-6);
        // At high rates, wake-ups are expensive and the hosts' own delays exceed the burst duration.
        var speed = _rate / HighRate;
        _burst = Math.Max(MinimumBurstDatagrams * (double)DatagramSize, _rate * Quantum * Math.Clamp(speed, 1, 4));
        // How much a late wake-up can catch up. With coarse timers, each is late, by up to twice the average.
        var lateness = Math.Max(2 * Quantum * Math.Clamp(speed * speed, 1, 16), 2 * _lateness);
        var capacity = Math.Max(2 * _burst, _rate * lateness);
        PrefersPairs = isLossy && _rate * LossyCatchUp < CongestionWindow.LeastDatagrams * DatagramSize;
        if (isLossy)
        {
            _burst = Math.Max(MinimumBurstDatagrams * (double)DatagramSize, _rate * Quantum / 4);

            // A late wake-up must not cause a long burst, unless the timers are so coarse that the rate would suffer.
            var catchUp = Math.Max(Math.Min(_rate * LossyCatchUp, LossyCatchUpBytes), _rate * 2 * _lateness);
            capacity = _burst + Math.Max(_burst, catchUp);
            _tokens = Math.Min(_tokens, capacity);
        }
        // Forget control data sent ahead of the pace more than one round trip ago; it has left the network.
        _tokens = Math.Max(_tokens, -Math.Max(_burst, _rate * rtt));
        // Keep tokens earned at a higher rate.
        if (_tokens < capacity)
            _tokens = Math.Min(capacity, _tokens + _rate * Math.Max(0, now - _filledAt));
        _filledAt = now;
    }
}
