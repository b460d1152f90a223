using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Workload;

/// <summary>Sends messages to one peer on one lane: at random times, or as fast as the connection accepts them.</summary>
internal sealed class Producer
{
    private const int Overhead = 40;

    private readonly SenderLink _link;
    private readonly SendBudget _budget;
    private readonly Random _random;
    private readonly int _lane;
    private readonly bool _isUnreliable;
    private readonly bool _isGreedy;
    private readonly int _burst;
    private readonly double _gap;
    private readonly double _logSmallest;
    private readonly double _logSpread;
    private readonly Action _produce;
    private bool _isProducing;

    public Producer(SenderLink link, SendBudget budget, Random random)
    {
        _link = link;
        _budget = budget;
        _random = random;
        _produce = Produce;
        _lane = DrawLane();
        _isUnreliable = random.Next(10) == 0;
        _isGreedy = random.Next(6) == 0;
        _burst = 1 << random.Next(7);
        _gap = Math.Pow(10, 5.5 + 3 * random.NextDouble());
        _logSmallest = random.Next(4) == 0 ? 0 : 5 * random.NextDouble();
        _logSpread = Math.Log2(Largest()) - _logSmallest;
        if (random.Next(3) > 0)
            _logSpread *= random.NextDouble();
    }

    public void Start()
    {
        if (_isGreedy)
            _link.OnTurn += Refill;
        ScheduleNext();
    }

    private void ScheduleNext() =>
        _link.Node.World.Clock.At(_link.Node.World.Clock.NowNanos + (long)(_gap * -Math.Log(1 - _random.NextDouble())), _produce);

    private void Produce()
    {
        if (_link.IsOver || _budget.IsEmpty)
            return;
        if (!_link.Node.IsStalled)
            Burst(1 + _random.Next(_burst));
        ScheduleNext();
    }

    private void Refill()
    {
        if (_isProducing || _link.IsOver || _link.Node.IsStalled)
            return;
        _isProducing = true;
        Burst(8);
        _isProducing = false;
    }

    private void Burst(int count)
    {
        for (var i = 0; i < count && !_budget.IsEmpty; i++)
        {
            var length = (int)Math.Pow(2, _logSmallest + _logSpread * _random.NextDouble());
            if (length == 1 && _random.Next(2) == 0)
                length = 0;
            if (Send(length) != SendResult.Accepted)
                return;
            _budget.Spend(length + Overhead);
        }
    }

    private SendResult Send(int length) =>
        _isUnreliable ? _link.SendUnreliable(Math.Min(length, 1_100)) : _link.Send(_lane, length);

    private int DrawLane() => _random.Next(5) switch
    {
        0 => LaneIds.Control,
        1 => LaneIds.Bulk,
        _ => LaneIds.FirstOrdinary + _random.Next(_link.Node.Settings.OrdinaryLanes),
    };

    private double Largest()
    {
        double largest = _link.Node.Settings.MaximumMessageSizeOf(_lane);
        return _random.Next(12) == 0 ? largest : Math.Min(largest, Math.Pow(2, 8 + 8 * _random.NextDouble()));
    }
}
