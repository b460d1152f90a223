namespace ActorUdp.Protocol;

/// <summary>
/// Competes with flows that fill the queue, by using CUBIC as they do. First, and then regularly, it tests whether they are
/// there: it takes its own packets out of the queue, and looks how much of the queue disappears. Bytes and nanoseconds.
/// </summary>
internal sealed class Competition : ICongestionController
{
    private const long TestInterval = MonotonicNanos.PerSecond;
    private const int TestSpans = 3;

    /// <summary>Later tests take at most this share of the window, because they cost bandwidth while others are there.</summary>
    private const double LargestReduction = 0.5;

    /// <summary>The flow is alone if it has this share of the queue.</summary>
    private const double AloneShare = 0.75;

    /// <summary>A test may find no share at all for a window of up to this many datagrams.</summary>
    private const int HiddenDatagrams = 32;

    /// <summary>With a short queue, it must also have this share of its highest rate.</summary>
    private const double PeakShare = 0.85;

    /// <summary>It is alone, too, if it has met no queue for so long.</summary>
    private const long QuietTime = 3 * MonotonicNanos.PerSecond;

    /// <summary>A window of fewer datagrams grows more slowly, or many flows would lose much in a short queue.</summary>
    private const double SmallWindow = 7;

    /// <summary>
    /// CUBIC needs many seconds to reach its share of a long queue. So at first, a flow with a small share adds this many
    /// datagrams per second. Each loss reduces that.
    /// </summary>
    private const double InitialBoost = 200;
    private const double BoostDecay = 0.5;

    /// <summary>The boost is full up to half of this share, and ends at it.</summary>
    private const double BoostedShare = 0.33;

    /// <summary>From this delay, losses are so rare that unequal shares last.</summary>
    private const long LongQueue = 8 * MonotonicNanos.PerMillisecond;

    /// <summary>If the rate falls to this share of the initial one, the losses may be random after all.</summary>
    private const double LowestRateShare = 1 / 16.0;

    private readonly StandingQueue _queue;
    private readonly CubicCongestionController _cubic;
    private readonly double _initialRate;
    private readonly double _peakRate;
    private int _datagramSize;
    private double _boost = InitialBoost;
    private double _share = 1;
    private long _queuedAt;
    private long _testAt;
    private long _testEndedAt;
    private bool _hasLost;
    private bool _ignoresLoss;
    private bool _mayBeFalse;
    private Test? _test;

    /// <param name="queue">The queue.</param>
    /// <param name="rate">The rate to begin with.</param>
    /// <param name="datagramSize">The size of a full datagram.</param>
    /// <param name="maximum">The largest window.</param>
    /// <param name="now">The current time.</param>
    public Competition(StandingQueue queue, double rate, int datagramSize, long maximum, long now)
    {
        (_queue, _datagramSize, _queuedAt, _initialRate) = (queue, datagramSize, now, rate);
        _cubic = new CubicCongestionController(datagramSize, maximum);
        _cubic.Begin(Math.Max((long)(rate * queue.Rtt), MinimumWindow), now);
        _peakRate = queue.PeakRate;
    }

    /// <summary>False until the test of <see cref="BeginWithTest"/> has found other flows, or a loss has spoilt it.</summary>
    public bool IsConfirmed { get; private set; } = true;

    /// <summary>Whether no other flows fill the queue.</summary>
    public bool IsOver { get; private set; }

    public long Window =>
        _test is { } test ? Math.Max((long)(TestedWindow(test) * (1 - test.Reduction)), MinimumWindow) : _cubic.Window;

    public long ControlWindow => _cubic.Window;

    private long MinimumWindow => CongestionWindow.MinimumDatagrams * _datagramSize;

    /// <summary>The rate that TCP reaches with a share of lost packets (Mathis and others, 1997).</summary>
    public static double TcpRate(double loss, int datagramSize, long rtt) => Math.Sqrt(1.5 / loss) * datagramSize / rtt;

    /// <summary>Begins with a test that empties the queue, which may be the flow's own.</summary>
    /// <param name="ignoresLoss">Whether losses in this test are probably random.</param>
    public Competition BeginWithTest(bool ignoresLoss)
    {
        (IsConfirmed, _mayBeFalse, _ignoresLoss) = (false, true, ignoresLoss);
        BeginTest(largestReduction: 1);
        return this;
    }

    public double PacingRate(RttEstimator rtt) => _cubic.PacingRate(rtt);

    public void OnDatagramSize(int size) => _cubic.OnDatagramSize(_datagramSize = size);

    public void OnAcknowledged(in AckSample sample)
    {
        // A loss without a queue is random, or the receiver has paused and its socket has overflowed.
        if (_hasLost && _queue.IsDelayed(sample.Rtt.LatestAdjusted))
            Reduce(sample.Now);
        _hasLost = false;
        if (_test is null)
        {
            var growth = Math.Min(1, _cubic.Window / (SmallWindow * _datagramSize));
            _cubic.OnAcknowledged(sample with { GrowthBytes = (long)(sample.GrowthBytes * growth) });
        }
        if (_queue.IsNewSpan)
            OnSpan(sample.IsWindowLimited, sample.Now);
    }

    public void OnCongestion(long now, long minimumRtt) => _hasLost = IsConfirmed || !_ignoresLoss;

    public void OnPersistentCongestion() => _cubic.OnPersistentCongestion();

    public void OnSpuriousCongestion() => _cubic.OnSpuriousCongestion();

    private void Reduce(long now)
    {
        (_boost, _mayBeFalse) = (_boost * BoostDecay, false);
        _test?.HasLost = true;
        // Also on a short path, the window may fall below the initial one, as that of TCP does.
        _cubic.OnCongestion(now, minimumRtt: long.MaxValue);
        // CUBIC returns quickly to its last window, which preserves unequal shares. With a long queue, that lasts many seconds.
        if (_queue.Delay > LongQueue)
            _cubic.Begin(_cubic.Window, now);
    }

    private void OnSpan(bool isLimited, long now)
    {
        if (isLimited && _queue.IsQueued)
            _queuedAt = now;
        IsOver |= now - _queuedAt > QuietTime || _cubic.Window < LowestRateShare * _initialRate * _queue.Base;
        // Until then, the RTT is still that of the last test, and another one would find no share.
        var hasRefilled = now - _testEndedAt > TestSpans * _queue.Span;
        // Busy hosts can spoil a test. Other flows would have caused a loss before their queue disappears.
        IsOver |= _test is null && hasRefilled && !_queue.IsQueued && _mayBeFalse;
        if (_test is { } test)
            ContinueTest(test, now);
        else if (now >= _testAt && hasRefilled && _queue.IsQueued)
            BeginTest(LargestReduction);
        else if (isLimited)
            _cubic.Add(_boost * Math.Clamp(2 * (1 - _share / BoostedShare), 0, 1) * _queue.Span / MonotonicNanos.PerSecond);
    }

    private void BeginTest(double largestReduction) =>
        _test = new Test(_queue.Rtt, Math.Min(largestReduction, (double)_queue.Delay / _queue.Rtt))
        {
            // Bursts of other flows come and go in a short queue. They show in that the flow had a higher rate before.
            IsShared = _queue.Delay < _queue.Base / 4 && _queue.Rate < PeakShare * _peakRate,
            InFlight = _queue.Rate * _queue.Rtt,
        };

    // The RTT before a test belongs to an earlier window. Growth since then would hide the reduction.
    private double TestedWindow(Test test) => Math.Clamp(test.InFlight, (1 - LargestReduction) * _cubic.Window, _cubic.Window);

    private void ContinueTest(Test test, long now)
    {
        test.LowestRtt = Math.Min(test.LowestRtt, _queue.Rtt);
        if (++test.Spans < TestSpans)
            return;
        _test = null;
        var share = (test.Rtt - test.LowestRtt) / (test.Reduction * test.Rtt);
        var isAlone = !test.IsShared && (share >= AloneShare || (!IsConfirmed && !_queue.IsDelayed(test.LowestRtt)));
        // Other flows that lose packets shorten the queue, too. Flows that have just begun hide even a large share by growing.
        var isSpoilt = isAlone ? test.HasLost : share <= 0 && _cubic.Window > HiddenDatagrams * _datagramSize;
        // The flow may have had the path to itself, and the next loss in a long queue may be seconds away.
        var modest = (long)(BoostedShare * _peakRate * test.Rtt);
        if (!IsConfirmed && !isAlone && test.Rtt - _queue.Base > LongQueue && modest > HiddenDatagrams * _datagramSize)
        {
            _cubic.Begin(Math.Min(_cubic.Window, modest), now);
            isSpoilt = true;
        }
        if (!isSpoilt)
        {
            // The first test is enough, because the share is 1 before it. Later, it takes two.
            IsOver |= isAlone && _share >= AloneShare;
            _share = test.IsShared ? Math.Min(share, _queue.Rate / _peakRate / 2) : share;
        }
        else if (!IsConfirmed)
        {
            _share = BoostedShare;
        }
        IsConfirmed |= !IsOver;
        (_testEndedAt, _testAt) = (now, now + (isAlone || isSpoilt ? TestInterval / 8 : TestInterval));
    }

    /// <param name="Rtt">The RTT before the test.</param>
    /// <param name="Reduction">The share of the window that isn't used. If the flow is alone, the RTT falls by as much.</param>
    private sealed record Test(long Rtt, double Reduction)
    {
        public long LowestRtt { get; set; } = Rtt;

        public bool IsShared { get; init; }

        /// <summary>What was in flight when the RTT was measured.</summary>
        public double InFlight { get; init; }

        public int Spans { get; set; }

        public bool HasLost { get; set; }
    }
}
