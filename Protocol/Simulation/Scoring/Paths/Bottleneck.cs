namespace ActorUdp.Simulation.Scoring;

/// <summary>How the bottleneck chooses the packets that it drops.</summary>
internal enum Discipline
{
    DropTail,
    Red,
    RedEcn,
    FqCodel,
    CoDel,
    Pie,
}

/// <summary>The policer, the queue and the link of one direction of a <see cref="SharedPath"/>. Bytes and nanoseconds.</summary>
internal sealed class Bottleneck(SharedPath path)
{
    private readonly List<CoDelQueue> _lanes = [new()];
    private readonly PieRule _pie = new();
    private Action? _serve;
    private long _queued;
    private long _freeAt;
    private long _spentAt;
    private double _spent;
    private double _average;
    private bool _isServing;
    private int _turn;

    /// <summary>How long the packet of a new flow waits.</summary>
    public long Delay => path.Discipline == Discipline.FqCodel ? 0 : (long)(_queued * 1e9 / path.Rate);

    public void Take(Packet packet)
    {
        if (IsPoliced(packet) || _queued + packet.Size > path.Queue || IsDroppedEarly(packet))
        {
            path.Drop(packet);
            return;
        }
        var lane = path.Discipline == Discipline.FqCodel ? path.Flows.IndexOf(packet.Flow) : 0;
        while (_lanes.Count <= lane)
            _lanes.Add(new());
        _lanes[lane].Packets.Enqueue(packet);
        _queued += packet.Size;
        if (!_isServing)
            Serve();
    }

    private bool IsPoliced(Packet packet)
    {
        if (path.Policer is not { } policer)
            return false;
        _spent = Math.Max(0, _spent - policer.Rate * (path.Now - _spentAt) / 1e9);
        _spentAt = path.Now;
        var cost = policer.CountsPackets ? 1 : packet.Size;
        if (_spent + cost > policer.Bucket)
            return true;
        _spent += cost;
        return false;
    }

    private bool IsDroppedEarly(Packet packet)
    {
        if (path.Discipline == Discipline.Pie)
            return path.Random.NextDouble() < _pie.Chance(Delay / 1e9, path.Now) && _queued > 2 * Packet.FullSize;
        if (path.Discipline is not (Discipline.Red or Discipline.RedEcn))
            return false;
        _average += (_queued - _average) / 128;
        if (path.Random.NextDouble() >= 0.1 * (_average / path.Queue - 0.15) / 0.45)
            return false;
        // ActorUdp doesn't set ECT, so it loses what TCP only gets marked.
        packet.IsMarked = path.Discipline == Discipline.RedEcn && packet.Flow is KernelFlow;
        return !packet.IsMarked;
    }

    private void Serve()
    {
        var hasCoDel = path.Discipline is Discipline.FqCodel or Discipline.CoDel;
        while (_queued > 0 && _freeAt <= path.Now)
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
            if (hasCoDel && lane.Drops(path.Now - packet.SentAt, path.Now))
            {
                path.Drop(packet);
                continue;
            }
            lane.Deficit -= packet.Size;
            _freeAt = Math.Max(_freeAt, path.Now - path.ShaperBurst) + (long)(packet.Size * 1e9 / path.Rate);
            path.Carry(packet, _freeAt);
        }
        _isServing = _queued > 0;
        if (_isServing)
            path.Clock.At(_freeAt, _serve ??= Serve);
    }
}
