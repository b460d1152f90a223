using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Congestion;

/// <summary>A transfer through a TCP connection whose buffers take everything.</summary>
public sealed class StreamWindowSpec
{
    private const double Second = MonotonicNanos.PerSecond;

    private readonly StreamWindow _window = new(maximum: 64 << 20);
    private readonly RttEstimator _rtt = new(100 * MonotonicNanos.PerMillisecond);
    private readonly Queue<(long SentAt, long AcknowledgedAt, int Size)> _flight = new();
    private long _now = MonotonicNanos.PerSecond;
    private long _freeAt;
    private long _inFlight;
    private long _delivered;

    public static TheoryData<int> Seeds => [.. Enumerable.Range((int)SpecSeed.Value, 20)];

    /// <summary>The rate and the queues of others change once.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void It_fills_the_path_and_little_waits_in_the_buffers(int seed)
    {
        var random = new Random(seed);
        var roundTrip = Draw(0.001, 0.3);
        for (var change = 0; change < 2; change++)
        {
            var rate = Draw(5e4, 2e7);
            var ofOthers = random.Next(2) * Draw(0.01, 1);
            Run(rate, roundTrip + ofOthers, seconds: 200);

            var (share, longestWait) = Run(rate, roundTrip + ofOthers, seconds: 100);

            Assert.InRange(share, 0.85, 1.05);

            // When the queue has run empty, a whole window enters it at once.
            var floor = roundTrip + ofOthers;
            Assert.InRange(longestWait, 0, 1.3 * (floor + Math.Max(0.1, floor)));
        }

        double Draw(double from, double to) => from * Math.Pow(to / from, random.NextDouble());
    }

    [Theory]
    [InlineData(0.001)]
    [InlineData(0.02)]
    [InlineData(0.1)]
    public void At_five_megabits_nothing_waits_for_half_a_second_also_at_the_beginning(double roundTrip) =>
        Assert.InRange(Run(625e3, roundTrip, seconds: 30).LongestWait, 0, 0.4);

    [Fact]
    public void A_queue_that_others_build_does_not_starve_it()
    {
        Run(1e6, 0.01, seconds: 10);

        Assert.InRange(Run(1e6, 0.5, seconds: 30).Share, 0.7, 1.05);
    }

    /// <returns>The share of the rate that was used, and the seconds that a datagram has waited at most.</returns>
    private (double Share, double LongestWait) Run(double rate, double roundTrip, int seconds)
    {
        var end = _now + (seconds * MonotonicNanos.PerSecond);
        var before = _delivered;
        var longestWait = 0L;
        while (_now < end)
        {
            var size = (int)Math.Clamp(_window.Window / 8, 1_472, 30_000);
            _window.OnDatagramSize(size);
            while (_inFlight == 0 || (!_window.IsDraining && _inFlight + size <= _window.Window))
            {
                longestWait = Math.Max(longestWait, _freeAt - _now);
                _freeAt = Math.Max(_freeAt, _now) + (long)(size * Second / rate);
                _flight.Enqueue((_now, _freeAt + (long)(roundTrip * Second), size));
                _inFlight += size;
            }
            Acknowledge();
        }
        return ((_delivered - before) / rate / seconds, longestWait / Second);
    }

    private void Acknowledge()
    {
        var (sentAt, acknowledgedAt, size) = _flight.Dequeue();
        _now = Math.Max(_now, acknowledgedAt);
        _inFlight -= size;
        _delivered += size;
        _rtt.OnSample(_now - sentAt, 0);
        _window.OnAcknowledged(new AckSample
        {
            Now = _now,
            Bytes = size,
            GrowthBytes = size,
            BytesInFlight = _inFlight,
            TotalDelivered = _delivered,
            LargestNumber = 0,
            NextNumber = 0,
            IsWindowLimited = true,
            SentAt = sentAt,
            Followers = 0,
            HasRtt = true,
            Rtt = _rtt,
        });
    }
}
