using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Time;

namespace ActorUdp.Simulation.Scoring;

/// <summary>How the bottleneck chooses the packets that it drops.</summary>
internal enum Discipline
{
    DropTail,
    Red,
    RedEcn,
    FqCodel,
}

/// <summary>One path: random loss, a policer, a queue, a link, a delay. Bytes and nanoseconds.</summary>
internal sealed class SharedPath
{
    private readonly Stack<Packet> _pool = new();
    private readonly List<CoDelQueue> _lanes = [new()];
    private readonly LossProcess _loss;
    private readonly LossProcess _answerLoss;
    private readonly Action _serve;
    private readonly long[] _last = new long[2];
    private long _queued;
    private long _freeAt;
    private long _spentAt;
    private double _spent;
    private double _average;
    private bool _isServing;
    private int _turn;

    public SharedPath(int seed)
    {
        Random = new(seed);
        (_loss, _answerLoss, _serve) = (new(Random), new(Random), Serve);
    }

    public VirtualClock Clock { get; } = new();

    public Random Random { get; }

    public List<Flow> Flows { get; } = [];

    public Host Receiver { get; set; } = new();

    /// <summary>The link's bytes per second.</summary>
    public double Rate { get; set; }

    public double Queue { get; set; }

    public Discipline Discipline { get; set; }

    public Policer? Policer { get; set; }

    public LossModel Loss { get; set; } = LossModel.None;

    public long Rtt { get; set; }

    public long Jitter { get; set; }

    /// <summary>Larger datagrams vanish without a message.</summary>
    public int LargestDatagram { get; set; } = Packet.Largest;

    /// <summary>The share of datagrams that are late by <see cref="ReorderDelay"/>.</summary>
    public double Reordering { get; set; }

    public long ReorderDelay { get; set; }

    /// <summary>Unless it is 0, acknowledgements only arrive at multiples of this time.</summary>
    public long AckPeriod { get; set; }

    /// <summary>Unless it is 0, timers only fire at multiples of this time.</summary>
    public long Tick { get; set; }

    /// <summary>The idle time that the link makes up for, as Linux's tbf does.</summary>
    public long ShaperBurst { get; set; }

    public long Now => Clock.NowNanos;

    public long QueueDelay => Discipline == Discipline.FqCodel ? 0 : (long)(_queued * 1e9 / Rate);

    /// <summary>The bytes per second of full packets that the path carries.</summary>
    public double Capacity => Policer is { } policer ? policer.Rate * (policer.CountsPackets ? Packet.FullSize : 1) : Rate;

    public static long Ms(double ms) => (long)(ms * 1e6);

    public void Run(double seconds) => Clock.Run(TimeSpan.FromSeconds(seconds));

    public Packet Rent(Flow flow)
    {
        var packet = _pool.Count > 0 ? _pool.Pop() : new();
        (packet.Flow, packet.IsAnswer, packet.IsMarked, packet.SentAt) = (flow, false, false, Now);
        return packet;
    }

    public void Free(Packet packet) => _pool.Push(packet);

    public void Drop(Packet packet)
    {
        packet.Flow.Dropped++;
        Free(packet);
    }

    public void Send(Packet packet)
    {
        packet.Flow.Offered++;
        if (_loss.Loses(Loss, Clock.Now) || (packet.Length > LargestDatagram && packet.Flow is ConnectionFlow))
        {
            Free(packet);
            return;
        }
        if (IsPoliced(packet) || _queued + packet.Size > Queue || IsDroppedEarly(packet))
        {
            Drop(packet);
            return;
        }
        var lane = Discipline == Discipline.FqCodel ? Flows.IndexOf(packet.Flow) : 0;
        while (_lanes.Count <= lane)
            _lanes.Add(new());
        _lanes[lane].Packets.Enqueue(packet);
        _queued += packet.Size;
        if (!_isServing)
            Serve();
    }

    public void Answer(Packet packet)
    {
        packet.IsAnswer = true;
        // TCP's acknowledgements are cumulative, so the model doesn't lose them.
        if (packet.Flow is ConnectionFlow && _answerLoss.Loses(Loss, Clock.Now))
            Free(packet);
        else
            Carry(packet, 1);
    }

    private bool IsPoliced(Packet packet)
    {
        if (Policer is not { } policer)
            return false;
        (_spent, _spentAt) = (Math.Max(0, _spent - policer.Rate * (Now - _spentAt) / 1e9), Now);
        var cost = policer.CountsPackets ? 1 : packet.Size;
        if (_spent + cost > policer.Bucket)
            return true;
        _spent += cost;
        return false;
    }

    private bool IsDroppedEarly(Packet packet)
    {
        if (Discipline is not (Discipline.Red or Discipline.RedEcn))
            return false;
        _average += (_queued - _average) / 128;
        if (Random.NextDouble() >= 0.1 * (_average / Queue - 0.15) / 0.45)
            return false;
        // ActorUdp doesn't set ECT, so it loses what TCP only gets marked.
        packet.IsMarked = Discipline == Discipline.RedEcn && packet.Flow is KernelFlow;
        return !packet.IsMarked;
    }

    private void Serve()
    {
        while (_queued > 0 && _freeAt <= Now)
        {
            var lane = _lanes[_turn];
            if (lane.Packets.Count == 0 || lane.Deficit <= 0)
            {
                lane.Deficit = Math.Min(Packet.FullSize, lane.Deficit + Packet.FullSize);
                _turn = (_turn + 1) % _lanes.Count;
                continue;
            }
            var packet = lane.Packets.Dequeue();
            _queued -= packet.Size;
            if (Discipline == Discipline.FqCodel && lane.Drops(Now - packet.SentAt, Now))
            {
                Drop(packet);
                continue;
            }
            lane.Deficit -= packet.Size;
            _freeAt = Math.Max(_freeAt, Now - ShaperBurst) + (long)(packet.Size * 1e9 / Rate);
            Carry(packet, 0);
        }
        _isServing = _queued > 0;
        if (_isServing)
            Clock.At(_freeAt, _serve);
    }

    private void Carry(Packet packet, int direction)
    {
        var at = Math.Max(Now, direction == 0 ? _freeAt : 0) + Rtt / 2;
        if (Jitter > 0)
            at += (long)(Random.NextDouble() * Jitter / 2);
        if (direction == 1 && AckPeriod > 0)
            at += AckPeriod - at % AckPeriod;
        at = _last[direction] = Math.Max(at, _last[direction]);
        if (Reordering > 0 && packet.Flow is ConnectionFlow && Random.NextDouble() < Reordering)
            at += ReorderDelay;
        Clock.At(at, packet.Arrive);
    }
}
