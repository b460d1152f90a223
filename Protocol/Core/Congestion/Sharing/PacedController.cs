namespace ActorUdp.Protocol;

/// <summary>
/// Sends evenly at a rate that a subclass chooses, and tells it what that rate loses. The window only limits what is sent while
/// acknowledgements are missing. Bytes and nanoseconds.
/// </summary>
internal abstract class PacedController(int datagramSize, long maximum, double rate, long rtt, long startedAt)
    : ICongestionController
{
    private const long SlowestRound = 100 * MonotonicNanos.PerMillisecond;

    private LossInterval _interval;
    private long _changedAt = startedAt;

    public long Window =>
        Math.Min(maximum, (long)(Rate * (2 * Rtt + PathDelay.HostBacklog)) + CongestionWindow.InitialDatagrams * DatagramSize);

    public long? CatchUp { get; protected set; } = 0;

    protected long Rtt { get; } = rtt;

    protected int DatagramSize { get; private set; } = datagramSize;

    protected double Rate { get => Math.Max(field, LowestRate); set; } = rate;

    /// <summary>At a lower rate, intervals would take too long for the flow to recover.</summary>
    protected double LowestRate => (double)CongestionWindow.MinimumDatagrams * DatagramSize / Math.Max(Rtt, SlowestRound);

    public double PacingRate(RttEstimator estimator) => Rate;

    public void OnDatagramSize(int size) => DatagramSize = size;

    public void OnLost(in SentPacket packet, long totalLost)
    {
        if (packet.SentAt > _changedAt)
            _interval.OnLost(packet.Size);
    }

    public void OnAcknowledged(in AckSample sample)
    {
        if (sample.Delivery.SentAt <= _changedAt)
            return;
        _interval.OnAcknowledged(sample);
        var packets = (double)_interval.Sent / DatagramSize;
        if (!_interval.HasLasted(Rtt) || !IsEnough(_interval, packets))
            return;
        OnInterval(_interval, packets, sample.Now);
        _interval = default;
    }

    /// <summary>Changes the rate, and ignores what happens to the packets that were sent before.</summary>
    protected void Reduce(double to, long now) => (Rate, _changedAt) = (to, now);

    /// <summary>Whether an interval of at least one round trip may end.</summary>
    protected abstract bool IsEnough(in LossInterval interval, double packets);

    protected abstract void OnInterval(in LossInterval interval, double packets, long now);
}
