namespace ActorUdp.Protocol;

/// <summary>
/// The window for datagrams that travel over TCP. The system's TCP controls congestion there, but its buffers know no priorities.
/// So <b>the window is what the path delivers in a round trip and a short wait</b>, and all else waits in the lanes.
/// Bytes and nanoseconds.
/// </summary>
/// <remarks>
/// <para>
/// The round trip includes the queues of others, or their flows would starve this one. Only a datagram with nothing of this flow
/// before it shows that time. So a flow that keeps a queue <i>drains</i> it now and then.
/// </para>
/// <para>
/// Acknowledgements also wait behind a transfer of the peer. If each end measured that queue, they would outbid each other. So
/// neither end drains then, and that queue counts as one more wait.
/// </para>
/// </remarks>
/// <param name="maximum">The largest window.</param>
/// <param name="seed">Differs at both ends.</param>
/// <param name="ofUdp">For a try: the window of UDP. What a failed try leaves in the socket takes the link from UDP.</param>
internal sealed class TcpWindow(long maximum, int seed, long? ofUdp = null) : ICongestionController
{
    /// <summary>How long data may wait in buffers. It keeps TCP busy during a repair, or while a thread waits.</summary>
    public const long Wait = 100 * MonotonicNanos.PerMillisecond;

    /// <summary>A frame of the largest size that Akka allows by default needs no further round trip.</summary>
    private const long Initial = 128 << 10;

    /// <summary>On a short path, this keeps two busy hosts fed. More would only be more memory.</summary>
    private const long ShortPathWindow = 2 << 20;

    private const long Smallest = CongestionWindow.LeastDatagrams * 1_472;
    private const long SmallestForTry = CongestionWindow.InitialDatagrams * 1_472;

    /// <summary>A drain leaves the path unused for a round trip. That costs at most one part in so many.</summary>
    private const int RoundsBetweenDrains = 20;

    // BBR tries with the same gain. It forgets its best rate sooner, but here the tries of the peer hide it for a while.
    private const double TryGain = 1.25;
    private const int RoundsBetweenTries = 4;
    private const double BestRateDecay = 0.99;

    private readonly Random _draws = new(seed);
    private double _bestRate;
    private long _window = Math.Min(Math.Clamp(2 * ofUdp ?? Initial, SmallestForTry, Initial), maximum);
    private int _datagramSize;

    // The round trip without the queues of this connection.
    private long _floor = long.MaxValue / 2;
    private long _emptiedAt = long.MinValue;

    // The short round trips right after a drain don't show that the path has room.
    private long _drainedAt = long.MinValue;
    private long _drainsAt = long.MinValue;
    private Round _round = new(long.MinValue, 0, 0);
    private long _lowestOfRound = long.MaxValue;
    private bool _isBehindTransfer;

    public long Window => _window;

    /// <summary>The bytes that the peer has sent over TCP so far, if acknowledgements travel there, too.</summary>
    public long Received { get; set; }

    public long UsableWindow => IsDraining ? 0 : _window;

    /// <summary>Whether only control data may be sent while datagrams are in flight.</summary>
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
        var allowed = _floor + (_isBehindTransfer ? 2 * wait : wait);
        var hasRoom = rtt < allowed - (wait / 2) && sample.SentAt > _drainedAt;
        if (sample.IsWindowLimited && hasRoom)
            _window += sample.Bytes;
        _lowestOfRound = Math.Min(_lowestOfRound, rtt);
        if (sample.Now - allowed >= _round.Start)
            EndRound(sample, allowed, wait);
        var largest = sample.Rtt.Minimum < RttEstimator.LocalPath ? ShortPathWindow : maximum;
        _window = Math.Min(Math.Max(_window, Smallest), Math.Min(largest, maximum));
    }

    // TCP loses nothing, so the receiver had no room.
    public void OnCongestion(long now) => _window = Math.Max(_window / 2, Smallest);

    private void UpdateFloor(in AckSample sample, long rtt)
    {
        if (sample.SentAt >= _emptiedAt)
        {
            _floor = HasPeerSent() || _isBehindTransfer ? sample.Rtt.Minimum : rtt;
            _emptiedAt = Deadline.Never;
            _drainsAt = sample.Now + (RoundsBetweenDrains * (_floor + Wait));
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

    private bool HasPeerSent() => Received - _round.Received > Smallest;

    private void EndRound(in AckSample sample, long allowed, long wait)
    {
        _isBehindTransfer = HasPeerSent();
        var hasQueue = sample.IsWindowLimited && _lowestOfRound >= allowed - (wait / 2);
        if (hasQueue && _round.Start != long.MinValue)
        {
            var rate = (double)(sample.TotalDelivered - _round.Delivered) / (sample.Now - _round.Start);

            // A round in which TCP has waited for its timeout says little about the next one.
            _window = Math.Max(_isBehindTransfer ? WindowBehindTransfer(rate, allowed) : (long)(rate * allowed), _window / 2);

            // This window can't cause a longer queue, so a part of it may belong to others.
            var isUnexplained = _lowestOfRound > allowed + (wait / 4);
            var isDue = isUnexplained || sample.Now >= _drainsAt;
            IsDraining = isDue && !_isBehindTransfer && _emptiedAt == Deadline.Never;
        }
        _round = new(sample.Now, sample.TotalDelivered, Received);
        _lowestOfRound = long.MaxValue;
    }

    /// <summary>
    /// The peer's queue can fill the whole round trip while this direction has room. So some rounds try a larger window, as BBR
    /// does, and the best recent rate counts.
    /// </summary>
    private long WindowBehindTransfer(double rate, long allowed)
    {
        var hasGrown = rate > _bestRate;
        _bestRate = _lowestOfRound > 2 * allowed ? rate : Math.Max(rate, _bestRate * BestRateDecay);

        // If both ends tried in the same rounds, neither would gain.
        var tries = hasGrown || _draws.Next(RoundsBetweenTries) == 0;
        var window = (long)(_bestRate * allowed * (tries ? TryGain : 1));

        // Without drains, a queue of others looks like the peer's. It must not starve this flow.
        return Math.Max(window, Initial / 2);
    }

    private readonly record struct Round(long Start, long Delivered, long Received);
}
