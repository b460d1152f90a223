using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>A queue with CoDel's rule: a target of 5 ms, an interval of 100 ms.</summary>
internal sealed class CoDelQueue
{
    private long _due;
    private long _droppedAt;
    private int _count;
    private int _countBefore;
    private bool _isDropping;

    public Queue<Packet> Packets { get; } = new();

    /// <summary>The bytes that it may send before the next queue has its turn.</summary>
    public int Deficit { get; set; }

    public bool Drops(long waited, long now)
    {
        if (waited < Ms(5) || Packets.Count == 0)
            (_due, _isDropping) = (0, false);
        else if (_due == 0)
            _due = now + Ms(100);
        if (_due == 0 || now < _due)
            return false;
        if (_isDropping)
            _count++;
        else
            _count = _countBefore = now - _droppedAt < Ms(1_600) ? Math.Max(1, _count - _countBefore) : 1;
        (_isDropping, _droppedAt, _due) = (true, now, now + Ms(100 / Math.Sqrt(_count)));
        return true;
    }
}
