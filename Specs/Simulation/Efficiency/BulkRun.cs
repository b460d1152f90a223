using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using ActorUdp.Specs.Simulation.Scenarios;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>An endless bulk transfer over one bottleneck, with a control message every few milliseconds.</summary>
internal sealed class BulkRun
{
    private const int BulkSize = 10_000;
    private const int ControlSize = 56;

    private static readonly TimeSpan _controlInterval = TimeSpan.FromMilliseconds(7.3);

    private readonly TwoNodes _nodes;
    private readonly List<long> _latencies = [];
    private readonly Dictionary<long, long> _sentAt = [];
    private readonly LinkConditions _conditions;
    private readonly long _connectedAt;
    private long _controlSent;
    private long _bulk;
    private long _startedAt;
    private LinkCounters _atStart;
    private long _answersAtStart;
    private OutboundStats _statsAtStart;
    private long _bulkAtStart;

    /// <param name="megabits">Bandwidth of the bottleneck in Mbit/s.</param>
    /// <param name="milliseconds">RTT without queueing.</param>
    /// <param name="loss">Probability of loss in both directions.</param>
    /// <param name="queue">Size of the bottleneck's queue in bandwidth-delay products.</param>
    /// <param name="seed">Determines the losses.</param>
    /// <param name="control">The congestion controller.</param>
    public BulkRun(
        double megabits, double milliseconds, double loss, double queue, int seed,
        CongestionControl control = CongestionControl.Bounded)
    {
        var bandwidth = (long)(megabits * 1e6 / 8);
        _conditions = new LinkConditions
        {
            Bandwidth = bandwidth,
            Latency = TimeSpan.FromMilliseconds(milliseconds / 2),
            Queue = (long)(queue * bandwidth * milliseconds / 1e3),
            Loss = LossModel.Random(loss),
        };

        // The manual's window for a link that nobody shares: rate × round trip.
        var window = Math.Clamp((int)(megabits * 125 * milliseconds), 16 << 10, 16 << 20);
        var settings = ProtocolSettings.Default with { CongestionControl = control, FixedWindow = window };
        _nodes = new TwoNodes(_conditions, settings, seed: seed).Connected();
        _nodes.Link.Account.OnDelivered = OnDelivered;
        _nodes.Feed(LaneIds.Bulk, BulkSize, long.MaxValue);
        _connectedAt = _nodes.NowNanos;
        Mark();
    }

    /// <summary>Restarts the measurement.</summary>
    public BulkRun Mark()
    {
        _startedAt = _nodes.NowNanos;
        _atStart = _nodes.AToB.Counters;
        _answersAtStart = _nodes.BToA.Counters.Offered;
        _statsAtStart = Stats;
        _bulkAtStart = _bulk;
        _latencies.Clear();
        return this;
    }

    public OutboundStats Stats => _nodes.Stats;

    /// <summary>Delivered message bytes as a share of the bandwidth.</summary>
    public double Goodput => (_bulk - _bulkAtStart) * BulkSize / Seconds / _conditions.Bandwidth;

    /// <summary>Like <see cref="Goodput"/>, but <see cref="Mark"/> doesn't restart it.</summary>
    public double GoodputIncludingStart =>
        _bulk * BulkSize / ((double)(_nodes.NowNanos - _connectedAt) / MonotonicNanos.PerSecond) / _conditions.Bandwidth;

    /// <summary>Share of datagrams dropped by the full queue.</summary>
    public double Overflow =>
        (double)(_nodes.AToB.Counters.Overflowed - _atStart.Overflowed) / (_nodes.AToB.Counters.Offered - _atStart.Offered);

    /// <summary>Retransmitted bytes divided by lost bytes.</summary>
    public double Repair
    {
        get
        {
            var counters = _nodes.AToB.Counters;
            var missing = counters.LostBytes + counters.OverflowedBytes - _atStart.LostBytes - _atStart.OverflowedBytes;
            return (double)(Stats.BytesRetransmitted - _statsAtStart.BytesRetransmitted) / missing;
        }
    }

    /// <summary>Datagrams sent to the receiver for each datagram that it sends.</summary>
    public double DatagramsPerAnswer =>
        (double)(_nodes.AToB.Counters.Offered - _atStart.Offered) / (_nodes.BToA.Counters.Offered - _answersAtStart);

    public long ProbeTimeouts => Stats.ProbeTimeouts - _statsAtStart.ProbeTimeouts;

    private double Seconds => (double)(_nodes.NowNanos - _startedAt) / MonotonicNanos.PerSecond;

    /// <summary>Delivery time of control messages plus the latency of the return path, in milliseconds.</summary>
    /// <param name="rank">The quantile, 0 to 1.</param>
    public double ControlRoundTrip(double rank)
    {
        _latencies.Sort();
        var oneWay = _latencies[(int)Math.Min(_latencies.Count - 1, rank * _latencies.Count)];
        return oneWay / 1e6 + _conditions.Latency.TotalMilliseconds;
    }

    public BulkRun Run(double seconds)
    {
        var end = _nodes.NowNanos + (long)(seconds * MonotonicNanos.PerSecond);
        while (_nodes.NowNanos < end)
        {
            _sentAt[_controlSent] = _nodes.NowNanos;
            if (_nodes.Send(LaneIds.Control, ControlSize) == SendResult.Accepted)
                _controlSent++;
            _nodes.Run(_controlInterval);
        }
        return this;
    }

    public override string ToString() =>
        $"goodput {Goodput * 100:f1} %, control round trip p50 {ControlRoundTrip(0.5):f2} p99 {ControlRoundTrip(0.99):f2} max "
        + $"{ControlRoundTrip(1):f2} ms, overflow {Overflow * 100:f2} %, {DatagramsPerAnswer:f2} datagrams an answer, "
        + $"{ProbeTimeouts} probe timeouts; {Stats}";

    private void OnDelivered(int channel, long number)
    {
        if (channel != LaneIds.Control)
            _bulk++;
        else if (_sentAt.Remove(number, out var sentAt))
            _latencies.Add(_nodes.NowNanos - sentAt);
    }
}
