using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Specs.Simulation.Scenarios;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>
/// Nodes send large messages over one Ethernet path. The first node also sends a small request every
/// 2 ms on another lane. Rates are bytes per second.
/// </summary>
internal sealed class SharedRun
{
    public const int Packet = 1_500;
    public const int RequestsPerSecond = 500;

    private const int Headers = 28;
    private const int LargeSize = 20_000;
    private const int LargeQueued = 150;
    private const int RequestSize = 300;
    private const int RequestLane = LaneIds.FirstOrdinary;
    private const int LargeLane = RequestLane + 1;

    private readonly TwoNodes _nodes;
    private readonly Random _random;
    private readonly List<Func<long>> _senders = [];
    private readonly List<long> _requestedAt = [];
    private readonly List<long> _latencies = [];
    private int _answered;

    /// <param name="path">The direction of the large messages. The other one has the same latency and loss, and no limit.</param>
    /// <param name="milliseconds">The round-trip time without a queue.</param>
    /// <param name="seed">Determines losses and the delays of the hosts.</param>
    /// <param name="tick">Timers only fire at multiples of this time.</param>
    public SharedRun(LinkConditions path, double milliseconds, int seed, TimeSpan tick = default)
    {
        _random = new Random(seed);
        path = path with { Latency = TimeSpan.FromMilliseconds(milliseconds / 2), Mtu = Packet - Headers, Overhead = Headers };
        _nodes = new TwoNodes(path, seed: seed, tick: tick, hostDelay: TimeSpan.FromMicroseconds(60));
        _nodes.BToA.Conditions = path with { Bandwidth = 0, Policer = null };
        _nodes.Link.Account.OnDelivered = (channel, _) =>
        {
            if (channel == RequestLane)
                _latencies.Add(_nodes.NowNanos - _requestedAt[_answered++] + MonotonicNanos.ToNanos(path.Latency));
        };
    }

    /// <summary>Whether the processes sometimes wait for a processor: every 20 ms for up to 2 ms, and rarely for 12 ms.</summary>
    public bool IsBusy { get; init; }

    public SharedRun AddSender()
    {
        var link = _senders.Count == 0 ? _nodes.Link : _nodes.AddSender();
        long sent = 0, delivered = 0;
        link.Account.OnDelivered += (channel, _) => delivered += channel == LargeLane ? 1 : 0;
        link.OnTurn += () => Fill(link, ref sent, delivered);
        _senders.Add(() => delivered * LargeSize + (link == _nodes.Link ? _answered * RequestSize : 0));
        return this;
    }

    /// <summary>Changes the direction of the large messages.</summary>
    public void Change(Func<LinkConditions, LinkConditions> change) => _nodes.AToB.Conditions = change(_nodes.AToB.Conditions);

    /// <summary>Runs for some time, and returns the figures of that time.</summary>
    public SharedFigures Run(double seconds)
    {
        var senders = _senders.ConvertAll(sender => sender());
        var before = _nodes.AToB.Counters;
        _latencies.Clear();
        for (var i = 0; i < seconds * RequestsPerSecond; i++)
        {
            _requestedAt.Add(_nodes.NowNanos);
            Assert.Equal(SendResult.Accepted, _nodes.Send(RequestLane, RequestSize));
            if (IsBusy && _random.Next(10) == 0)
                (_random.Next(2) == 0 ? _nodes.A : _nodes.B).Stall(_random.Next(_random.Next(10) == 0 ? 12_000_000 : 2_000_000));
            _nodes.Run(TimeSpan.FromMilliseconds(2));
        }
        var after = _nodes.AToB.Counters;
        _latencies.Sort();
        return new SharedFigures(
            [.. _senders.Zip(senders, (sender, start) => (sender() - start) / seconds)],
            (double)(after.Overflowed - before.Overflowed) / (after.Offered - before.Offered),
            _latencies.Count == 0 ? seconds * 1e3 : _latencies[(int)(0.99 * _latencies.Count)] / 1e6);
    }

    private static void Fill(SenderLink link, ref long sent, long delivered)
    {
        while (sent - delivered < LargeQueued && link.Send(LargeLane, LargeSize) == SendResult.Accepted)
            sent++;
    }
}

/// <param name="Senders">The goodput of each node in bytes per second.</param>
/// <param name="Dropped">The share of the nodes' datagrams that the queue or the policer dropped.</param>
/// <param name="RequestP99">The delivery time of requests plus the latency of the return path, in milliseconds.</param>
internal sealed record SharedFigures(double[] Senders, double Dropped, double RequestP99)
{
    public double Goodput => Senders.Sum();

    public override string ToString() =>
        $"nodes {Rates(Senders)} MB/s, {Dropped * 100:f1} % dropped, requests p99 {RequestP99:f1} ms";

    private static string Rates(double[] rates) => string.Join(" ", rates.DefaultIfEmpty().Select(rate => $"{rate / 1e6:f1}"));
}
