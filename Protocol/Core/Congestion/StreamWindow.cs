namespace ActorUdp.Protocol;

/// <summary>
/// The window for datagrams that travel over TCP. The system's TCP controls congestion there, but its buffers know no priorities.
/// So <b>the window is what the path delivers in a round trip and a short wait</b>, and all else waits in the lanes.
/// Bytes and nanoseconds.
/// </summary>
/// <remarks>
/// The round trip includes the queues of others, or their flows would starve this one. Only a datagram with nothing of this flow
/// before it shows that time. So a flow that keeps a queue lets it run empty now and then.
/// </remarks>
/// <param name="maximum">The largest window.</param>
internal sealed class StreamWindow(long maximum) : ICongestionController
{
    /// <summary>How long data may wait in buffers. That keeps TCP busy while it repairs a loss, or a thread waits for a core.</summary>
    public const long Wait = 100 * MonotonicNanos.PerMillisecond;

    /// <summary>A frame of the largest size that Akka allows by default needs no further round trip.</summary>
    private const long Initial = 128 << 10;

    /// <summary>On a short path, this keeps two busy hosts fed. More would only be more memory.</summary>
    private const long ShortPathWindow = 2 << 20;

    private const long Smallest = CongestionWindow.MinimumDatagrams * 1_472;

    /// <summary>An empty queue leaves the path unused for a round trip. That costs at most one part in so many.</summary>
    private const int RoundsBetweenDrains = 20;

    private long _window = Math.Min(Initial, maximum);
    private int _datagramSize;

    // The round trip without this flow's own queue.
    private long _floor = long.MaxValue;
    private long _emptiedAt = long.MinValue;

    // The short round trips right after a drain don't show that the path has room.
    private long _drainedAt = long.MinValue;
    private long _drainsAt = long.MinValue;
    private long _roundStart = long.MinValue;
    private long _deliveredAtStart;
    private long _lowestOfRound = long.MaxValue;

    public long Window => _window;

    public bool IsDraining { get; private set; }

    // TCP paces by itself.
    public double PacingRate(RttEstimator rtt) => 4.0 * _window / Pacer.Quantum;

    public void OnDatagramSize(int size) => _datagramSize = size;

    public void OnAcknowledged(in AckSample sample)
    {
        if (!sample.HasRtt)
            return;
        var rtt = sample.Rtt.LatestAdjusted;
        UpdateFloor(sample, rtt);

        // On a long path, a shorter wait would let the window grow more slowly than TCP's.
        var wait = Math.Max(Wait, sample.Rtt.Minimum);
        var hasRoom = rtt < _floor + (wait / 2) && sample.SentAt > _drainedAt;
        if (sample.IsWindowLimited && hasRoom)
            _window += sample.Bytes;
        _lowestOfRound = Math.Min(_lowestOfRound, rtt);
        if (sample.Now - _floor - wait >= _roundStart)
            EndRound(sample, wait);
        var largest = sample.Rtt.Minimum < RttEstimator.LocalPath ? ShortPathWindow : maximum;
        _window = Math.Min(Math.Max(_window, Smallest), Math.Min(largest, maximum));
    }

    // TCP loses nothing, so the receiver had no room.
    public void OnCongestion(long now, long minimumRtt) => _window = Math.Max(_window / 2, Smallest);

    private void UpdateFloor(in AckSample sample, long rtt)
    {
        if (_emptiedAt != Deadline.Never && sample.SentAt >= _emptiedAt)
        {
            _floor = rtt;
            _emptiedAt = Deadline.Never;
            _drainsAt = sample.Now + (RoundsBetweenDrains * (rtt + Wait));
        }
        _floor = Math.Min(_floor, rtt);

        // Heartbeats don't wait, so some bytes may always be in flight.
        if (sample.BytesInFlight >= _datagramSize)
            return;
        if (IsDraining)
            _drainedAt = sample.Now;
        IsDraining = false;
        _emptiedAt = Math.Min(_emptiedAt, sample.Now);
    }

    private void EndRound(in AckSample sample, long wait)
    {
        var hasQueue = sample.IsWindowLimited && _lowestOfRound >= _floor + (wait / 2);
        if (hasQueue && _roundStart != long.MinValue)
        {
            var rate = (double)(sample.TotalDelivered - _deliveredAtStart) / (sample.Now - _roundStart);

            // A round in which TCP has waited for its timeout says little about the next one.
            _window = Math.Max((long)(rate * (_floor + wait)), _window / 2);

            // This window can't cause a longer queue, so a part of it may belong to others.
            var isUnexplained = _lowestOfRound > _floor + wait + (wait / 4);
            IsDraining = _emptiedAt == Deadline.Never && (isUnexplained || sample.Now >= _drainsAt);
        }
        _roundStart = sample.Now;
        _deliveredAtStart = sample.TotalDelivered;
        _lowestOfRound = long.MaxValue;
    }
}
