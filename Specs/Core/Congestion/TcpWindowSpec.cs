using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Congestion;

/// <summary>Transfers through a TCP connection whose buffers take everything.</summary>
public sealed class TcpWindowSpec
{
    private const double Second = MonotonicNanos.PerSecond;

    private readonly PriorityQueue<Action, (long At, long Order)> _events = new();
    private readonly Direction _there;
    private readonly Direction _back;
    private long _now = MonotonicNanos.PerSecond;
    private long _order;
    private double _roundTrip;

    public TcpWindowSpec()
    {
        _there = new(this, seed: 1);
        _back = new(this, seed: 2) { Other = _there };
        _there.Other = _back;
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range((int)SpecSeed.Value, 20)];

    [Theory]
    [InlineData(1_472, 14_720)]
    [InlineData(20_000, 40_000)]
    [InlineData(1 << 20, 128 << 10)]
    public void A_try_begins_with_little_more_than_UDP_has_in_flight(long ofUdp, long expected) =>
        Assert.Equal(expected, new TcpWindow(maximum: 64 << 20, seed: 0, ofUdp).Window);

    /// <summary>The rate and the queues of others change once.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void It_fills_the_path_and_little_waits_in_the_buffers(int seed)
    {
        var random = new Random(seed);
        var empty = Draw(random, 0.001, 0.3);
        for (var change = 0; change < 2; change++)
        {
            _roundTrip = empty + (random.Next(2) * Draw(random, 0.01, 1));
            _there.Send(Draw(random, 5e4, 2e7));
            Run(seconds: 200);

            Run(seconds: 100);

            // When the queue has run empty, a whole window enters it at once.
            Assert.InRange(_there.Share(100), 0.85, 1.05);
            Assert.InRange(_there.LongestWait, 0, 1.3 * (_roundTrip + Math.Max(0.1, _roundTrip)));
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Transfers_in_both_directions_do_not_outbid_each_other(int seed)
    {
        var random = new Random(seed);
        _roundTrip = Draw(random, 0.001, 0.05);
        _there.Send(Draw(random, 3e5, 1e7));
        Run(seconds: random.Next(3));
        _back.Send(random.Next(2) == 0 ? _there.Rate : Draw(random, 3e5, 1e7));
        Run(seconds: 100);

        Run(seconds: 100);

        foreach (var direction in (Direction[])[_there, _back])
        {
            Assert.InRange(direction.Share(100), 0.6, 1.05);
            Assert.InRange(direction.LongestWait, 0, 0.8);
        }
    }

    [Theory]
    [InlineData(0.001)]
    [InlineData(0.02)]
    [InlineData(0.1)]
    public void At_five_megabits_nothing_waits_for_half_a_second_also_at_the_beginning(double roundTrip)
    {
        _roundTrip = roundTrip;
        _there.Send(625e3);

        Run(seconds: 30);

        Assert.InRange(_there.LongestWait, 0, 0.4);
    }

    [Fact]
    public void A_queue_that_others_build_does_not_starve_it()
    {
        _roundTrip = 0.01;
        _there.Send(1e6);
        Run(seconds: 10);

        _roundTrip = 0.5;
        Run(seconds: 30);

        Assert.InRange(_there.Share(30), 0.7, 1.05);
    }

    private static double Draw(Random random, double from, double to) => from * Math.Pow(to / from, random.NextDouble());

    private void Run(int seconds)
    {
        _there.BeginMeasuring();
        _back.BeginMeasuring();
        var end = _now + (seconds * MonotonicNanos.PerSecond);
        while (_events.TryPeek(out _, out var next) && next.At <= end)
        {
            _now = next.At;
            _events.Dequeue()();
        }
        _now = end;
    }

    private sealed class Direction(TcpWindowSpec path, int seed)
    {
        private readonly TcpWindow _window = new(maximum: 64 << 20, seed);
        private readonly RttEstimator _rtt = new(100 * MonotonicNanos.PerMillisecond);
        private long _freeAt;
        private long _arrivesAt;
        private long _inFlight;
        private long _delivered;
        private long _deliveredBefore;

        public Direction Other { get; set; } = null!;

        /// <summary>In bytes per second.</summary>
        public double Rate { get; private set; } = 1e9;

        /// <summary>The seconds that a datagram has waited at most, in the last run.</summary>
        public double LongestWait { get; private set; }

        /// <summary>The share of the rate that the last run has used.</summary>
        public double Share(int seconds) => (_delivered - _deliveredBefore) / Rate / seconds;

        public void BeginMeasuring()
        {
            _deliveredBefore = _delivered;
            LongestWait = 0;
        }

        public void Send(double rate)
        {
            Rate = rate;

            // As a handshake does.
            if (!_rtt.HasSample)
                _rtt.OnSample((long)(path._roundTrip * Second), 0);
            var size = (int)Math.Clamp(_window.Window / 8, 1_472, 30_000);
            var sentAt = path._now;
            _window.OnDatagramSize(size);
            while (_inFlight == 0 || (!_window.IsDraining && _inFlight + size <= _window.Window))
            {
                _inFlight += size;
                LongestWait = Math.Max(LongestWait, (_freeAt - sentAt) / Second);
                Carry(size, () =>
                {
                    Other._window.Received += size;
                    Other.Carry(bytes: 0, () => OnAcknowledged(size, sentAt));
                });
            }
        }

        private void Carry(int bytes, Action arrive)
        {
            _freeAt = Math.Max(_freeAt, path._now) + (long)(bytes * Second / Rate);
            _arrivesAt = Math.Max(_arrivesAt, _freeAt + (long)(path._roundTrip * Second / 2));
            path._events.Enqueue(arrive, (_arrivesAt, path._order++));
        }

        private void OnAcknowledged(int size, long sentAt)
        {
            _inFlight -= size;
            _delivered += size;
            _rtt.OnSample(path._now - sentAt, 0);
            _window.OnAcknowledged(new AckSample
            {
                Now = path._now,
                Bytes = size,
                BytesInFlight = _inFlight,
                TotalDelivered = _delivered,
                LargestNumber = 0,
                NextNumber = 0,
                IsWindowLimited = true,
                SentAt = sentAt,
                EarliestSentAt = 0,
                HasRtt = true,
                Rtt = _rtt,
            });
            Send(Rate);
        }
    }
}
