using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// A model of Linux's TCP with CUBIC: selective acknowledgements, RACK, a tail probe, proportional reduction, timeouts and their
/// undoing, ECN, no pacing. It judges the product, so change it only to agree better with the kernel: <c>lab tcp-model</c>.
/// </summary>
internal sealed class KernelFlow : Sender
{
    private const int SegmentsOfMessage = 46;
    private const int RingSize = 4_096;

    private readonly Segment[] _ring = new Segment[RingSize];
    private readonly PriorityQueue<Segment, long> _lost = new();
    private readonly KernelReceiver _receiver;
    private readonly Host _host;
    private readonly Alarm _alarm;
    private readonly Action _fill;
    private Queue<Transmission> _sent = new();
    private KernelCubic _cubic = new();
    private (KernelCubic Cubic, Queue<Transmission> Sent, long Next)? _beforeTimeout;
    private Phase _phase;

    // Segments: the first that isn't acknowledged, the next new one, the end of the receiver's window, and that of a recovery.
    private long _first;
    private long _next;
    private long _limit;
    private long _recoveryEnd;
    private long _limitedUntil;
    private long _transmissions;
    private long _arrivals;
    private long _newestArrived = -1;
    private long _received;
    private int _inFlight;
    private int _beyondGap;
    private int _requests;
    private int _partsLeft;

    // Proportional reduction (RFC 6937): the window before it, and the segments that were delivered and sent since.
    private (int Window, int Delivered, int Sent) _reduction;
    private double _rtt;
    private double _variation;
    private long _lowestRtt;
    private long _progressAt;
    private long _lastSentAt;
    private long _lossAt = long.MaxValue;
    private int _timeouts;
    private bool _hasProbed;
    private bool _isFilling;

    /// <param name="path">The path.</param>
    /// <param name="host">Where the sending process runs. A neighbour's never pauses.</param>
    /// <param name="receiver">The same for the receiving process. Each connection has a socket of that host's size.</param>
    public KernelFlow(SharedPath path, Host? host = null, Host? receiver = null) : base(path)
    {
        _host = host ?? new();
        _receiver = new(path, this, receiver ?? new());
        _limit = _receiver.Limit;
        _alarm = new(path, OnAlarm);
        _fill = Fill;
        _lowestRtt = path.HandshakeRtt;
        _rtt = _lowestRtt;
        _variation = _rtt / 2;
        _isFilling = true;
        path.Clock.At(path.Now + path.Random.Next(1_000_000), _fill);
    }

    private enum Phase
    {
        Open,

        /// <summary>The window is being reduced after a loss or a mark.</summary>
        Recovery,

        /// <summary>After a timeout.</summary>
        Loss,
    }

    public bool IsStopped { get; set; }

    public override long Received => _received;

    private long Timeout => (long)(_rtt + Math.Max(Ms(200), 4 * _variation));

    private long TimeoutAt => _progressAt + Math.Min(Timeout << Math.Min(_timeouts, 10), Ms(120_000));

    // A single segment may wait for a delayed acknowledgement.
    private long ProbeAt => _phase == Phase.Open && !_hasProbed
        ? Math.Max(_progressAt, _lastSentAt) + (long)(2 * _rtt) + Ms(_next - _first == 1 ? 200 : 4)
        : long.MaxValue;

    private bool HasNewData => _requests > 0 || _partsLeft > 0 || Accepted < Wanted;

    private bool MaySendNew => HasNewData && _next < _limit && _next - _first < RingSize;

    public override void OnPacket(Packet packet)
    {
        if (!packet.IsAnswer)
        {
            _receiver.OnSegment(packet);
            return;
        }
        _limit = Math.Max(_limit, packet.Limit);
        OnAcknowledgement(packet.Number, packet.IsMarked);
        Path.Free(packet);
        FillAt(Path.Now);
    }

    public void OnStored(int size)
    {
        Delivered += size;
        _received += size;
    }

    public void OnRead(SegmentKind kind)
    {
        if (kind == SegmentKind.EndOfMessage)
            Arrived++;
        else if (kind == SegmentKind.Request)
            Latencies.Add(Path.Now - Asked.Dequeue());
    }

    /// <summary>The first segment from this one on that hasn't arrived.</summary>
    public long FirstMissing(long number)
    {
        while (number < _next && _ring[number % RingSize].HasArrived)
            number++;
        return number;
    }

    protected override void Wake() => FillAt(_host.RunsAt(Path.Now));

    // A request passes the large messages that aren't sent yet. That is the best case for TCP.
    protected override bool TrySendRequest()
    {
        Path.Clock.At(_host.RunsAt(Path.Now), () =>
        {
            _requests++;
            FillAt(Path.Now);
        });
        return true;
    }

    private void FillAt(long time)
    {
        if (!_isFilling)
            Path.Clock.At(time + Path.Random.Next(120_000), _fill);
        _isFilling = true;
    }

    private void OnAcknowledgement(long arrivals, bool isMarked)
    {
        var delivered = 0;
        for (; _arrivals < arrivals; _arrivals++)
            delivered += Acknowledge(_receiver.Arrivals.Dequeue()) ? 1 : 0;
        var hasAdvanced = Advance();
        var hasRecovered = _phase != Phase.Open && _first >= _recoveryEnd;
        if (hasRecovered && _phase == Phase.Recovery)
            _cubic.Window = _cubic.Threshold;
        if (hasRecovered)
            _phase = Phase.Open;
        var hasLost = DetectLoss(isOverdue: false);
        if (hasLost || isMarked)
            BeginRecovery();
        if (_phase == Phase.Recovery)
            ReduceProportionally(delivered, mayGrow: hasAdvanced && !hasLost);
        else if (hasAdvanced && _first <= _limitedUntil)
            _cubic.Grow(delivered, _lowestRtt, Path.Now);
    }

    private bool Acknowledge(in Transmission arrival)
    {
        var segment = arrival.Segment;
        if (_beforeTimeout is { } before)
            EndDoubt(before, isSpurious: arrival.Number < before.Next && segment.Number == _first);
        _newestArrived = arrival.Number;
        if (segment.IsAcknowledged)
            return false;
        segment.IsAcknowledged = true;
        _beyondGap++;
        LeaveFlight(segment);
        var sample = Path.Now - arrival.SentAt;
        _lowestRtt = Math.Min(_lowestRtt, sample);
        _variation += (Math.Abs(sample - _rtt) - _variation) / 4;
        _rtt += (sample - _rtt) / 8;
        _cubic.Watch(arrival.SentAt, _lowestRtt, Path.Now);
        return true;
    }

    private bool Advance()
    {
        var before = _first;
        for (; _first < _next && _ring[_first % RingSize].IsAcknowledged; _first++)
            _beyondGap--;
        if (_first == before)
            return false;
        _progressAt = Path.Now;
        _timeouts = 0;
        _hasProbed = false;
        return true;
    }

    // RACK (RFC 8985). Without three later segments, it first waits for a reordered one.
    private bool DetectLoss(bool isOverdue)
    {
        var isCertain = isOverdue || _phase != Phase.Open || _beyondGap >= 3;
        var hasLost = false;
        while (_sent.TryPeek(out var oldest) && oldest.Number <= _newestArrived)
        {
            if (oldest.IsInFlight && !isCertain)
            {
                _lossAt = Math.Min(_lossAt, Path.Now + _lowestRtt / 4 + Ms(4));
                return false;
            }
            hasLost |= MarkLost(_sent.Dequeue());
        }
        _lossAt = long.MaxValue;
        return hasLost;
    }

    private bool MarkLost(in Transmission transmission)
    {
        if (!transmission.IsInFlight)
            return false;
        LeaveFlight(transmission.Segment);
        _lost.Enqueue(transmission.Segment, transmission.Segment.Number);
        return true;
    }

    private void LeaveFlight(Segment segment)
    {
        _inFlight -= segment.IsInFlight ? 1 : 0;
        segment.IsInFlight = false;
    }

    private void BeginRecovery()
    {
        if (_phase != Phase.Open)
            return;
        _phase = Phase.Recovery;
        _recoveryEnd = _next;
        _reduction = (_cubic.Window, 0, 0);
        _cubic.Reduce();
    }

    private void ReduceProportionally(int delivered, bool mayGrow)
    {
        if (delivered == 0)
            return;
        _reduction.Delivered += delivered;
        var room = _cubic.Threshold - _inFlight;
        var allowed = room < 0
            ? (int)Math.Ceiling((double)_cubic.Threshold * _reduction.Delivered / _reduction.Window) - _reduction.Sent
            : Math.Min(room, Math.Max(_reduction.Delivered - _reduction.Sent, delivered) + (mayGrow ? 1 : 0));
        _cubic.Window = _inFlight + Math.Max(allowed, _reduction.Sent == 0 ? 1 : 0);
    }

    private void Fill()
    {
        _isFilling = false;
        if (IsStopped)
            return;
        if (_first == _next && HasNewData)
            _cubic.OnIdle(Path.Now - _lastSentAt, Timeout);
        while (_inFlight < _cubic.Window && (NextLost() ?? NextNew()) is { } segment)
            Send(segment);
        var isUsed = _cubic.IsInSlowStart ? _cubic.Window < 2 * _inFlight : _inFlight >= _cubic.Window;
        if (isUsed)
            _limitedUntil = _next;
        if (_first < _next)
            _alarm.Set(Math.Min(_lossAt, Math.Min(ProbeAt, TimeoutAt)));
    }

    private Segment? NextLost()
    {
        while (_lost.TryDequeue(out var segment, out _))
        {
            if (!segment.IsAcknowledged && !segment.IsInFlight)
                return segment;
        }
        return null;
    }

    private Segment? NextNew()
    {
        if (!MaySendNew)
            return null;
        var segment = new Segment(_next, NextKind());
        _ring[_next++ % RingSize] = segment;
        return segment;
    }

    private SegmentKind NextKind()
    {
        if (_requests > 0)
        {
            _requests--;
            return SegmentKind.Request;
        }
        if (_partsLeft == 0)
        {
            _partsLeft = SegmentsOfMessage;
            Accepted++;
        }
        return --_partsLeft == 0 ? SegmentKind.EndOfMessage : SegmentKind.Part;
    }

    private void Send(Segment segment)
    {
        if (segment.Number == _first)
            _progressAt = Path.Now;
        LeaveFlight(segment);
        segment.IsInFlight = true;
        segment.Transmission = _transmissions++;
        _inFlight++;
        _reduction.Sent++;
        _lastSentAt = Path.Now;
        var packet = Path.Rent(this);
        packet.Length = segment.Kind == SegmentKind.Request ? Small : Packet.Largest;
        packet.Transmission = new(segment, segment.Transmission, Path.Now);
        _sent.Enqueue(packet.Transmission);
        Path.Send(packet);
    }

    private void OnAlarm()
    {
        if (IsStopped || _first == _next)
            return;
        if (Path.Now >= _lossAt)
            OnReorderingOver();
        else if (Path.Now >= TimeoutAt)
            OnTimeout();
        else if (Path.Now >= ProbeAt)
            Probe();
        Fill();
    }

    private void OnReorderingOver()
    {
        if (!DetectLoss(isOverdue: true) || _phase != Phase.Open)
            return;
        BeginRecovery();
        ReduceProportionally(delivered: 1, mayGrow: false);
    }

    private void Probe()
    {
        _hasProbed = true;
        Send(NextNew() ?? _ring[(_next - 1) % RingSize]);
        _progressAt = Path.Now;
    }

    private void OnTimeout()
    {
        if (_phase == Phase.Open)
        {
            _beforeTimeout = (_cubic, new(_sent.Where(sent => sent.IsInFlight)), _transmissions);
            _cubic.Reduce();
        }
        _cubic.OnTimeout();
        _phase = Phase.Loss;
        _recoveryEnd = _next;
        _progressAt = Path.Now;
        _timeouts++;
        while (_sent.TryDequeue(out var transmission))
            MarkLost(transmission);
    }

    // The first acknowledgement after a timeout shows by its timestamp whether the segments were only late (RFC 3522).
    private void EndDoubt((KernelCubic Cubic, Queue<Transmission> Sent, long Next) before, bool isSpurious)
    {
        _beforeTimeout = null;
        if (!isSpurious)
            return;
        _cubic = before.Cubic;
        _phase = Phase.Open;
        foreach (var late in before.Sent.Where(late => late.Segment.Transmission == late.Number))
        {
            late.Segment.IsInFlight = true;
            _inFlight++;
        }
        _sent = new(before.Sent.Concat(_sent));
    }
}
