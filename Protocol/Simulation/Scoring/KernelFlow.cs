using ActorUdp.Protocol;
using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>A model of Linux's CUBIC: HyStart, proportional reduction, ECN, a tail probe, 200 ms timeouts, no pacing.</summary>
internal sealed class KernelFlow : Flow
{
    private readonly SharedPath _path;
    private readonly Action _fill;
    private readonly Action _watch;
    private double _window = 10;
    private double _threshold = 1e9;
    private double _peak;
    private double _reno;
    private double _k;
    private double _credit = 10;
    private long _next;
    private long _heard;
    private long _recovery;
    private long _epoch;
    private long _rtt = Ms(100);
    private long _lowest = long.MaxValue;
    private long _heardAt;
    private int _timeouts;
    private int _late;
    private bool _isFilling;
    private bool _hasProbed;

    public KernelFlow(SharedPath path)
    {
        (_path, _fill, _watch, _heardAt) = (path, Fill, Watch, path.Now);
        path.Clock.At(path.Now + path.Random.Next(1_000_000), _fill);
        Watch();
    }

    public bool IsStopped { get; set; }

    public override void OnPacket(Packet packet)
    {
        if (!packet.IsAnswer)
        {
            Delivered += packet.Size;
            _path.Answer(packet);
            return;
        }
        _path.Free(packet);
        if (packet.Number < _heard)
            return;
        (_rtt, _heardAt, _timeouts, _hasProbed) = (_path.Now - packet.SentAt, _path.Now, 0, false);
        _lowest = Math.Min(_lowest, _rtt);
        if ((packet.Number > _heard || packet.IsMarked) && packet.Number > _recovery)
            Reduce();
        else if (_window < _threshold)
            SlowStart();
        else if (packet.Number >= _recovery)
            Grow();
        _heard = packet.Number + 1;
        _credit += packet.Number >= _recovery ? 3 : _next - _heard >= _window ? 0.7 : 2;
        if (!_isFilling)
            _path.Clock.At(_path.Now + _path.Random.Next(120_000), _fill);
        _isFilling = true;
    }

    private void SlowStart()
    {
        _late = _rtt > _lowest + Math.Clamp(_lowest / 8, Ms(4), Ms(16)) ? _late + 1 : 0;
        if (++_window >= 16 && _late >= _window / 2)
            _threshold = _window;
    }

    private void Reduce()
    {
        _peak = _window < _peak ? 0.85 * _window : _window;
        (_recovery, _epoch, _credit) = (_next, 0, 0.3);
        _window = _threshold = Math.Max(2, Math.Floor(0.7 * _window));
    }

    private void Grow()
    {
        if (_epoch == 0)
            (_epoch, _reno, _k, _peak) = (_path.Now, _window, CubicFunction.K(_peak, _window), Math.Max(_peak, _window));
        _reno += CubicFunction.Alpha / _window;
        var target = CubicFunction.Target((_path.Now - _epoch) / 1e9, _lowest / 1e9, _k, _peak, _window);
        _window = Math.Max(_reno, _window + (target - _window) / _window);
    }

    private void Fill()
    {
        for (; _credit >= 1 && _next - _heard != (int)_window && (_heard < _recovery || _next - _heard < (int)_window); _credit--)
            Send();
        (_isFilling, _credit) = (false, _credit % 1);
    }

    private void Send()
    {
        if (IsStopped)
            return;
        var packet = _path.Rent(this);
        (packet.Length, packet.Number) = (Packet.Largest, _next++);
        _path.Send(packet);
    }

    private void Watch()
    {
        var silence = _path.Now - _heardAt;
        if (silence > (_rtt + Ms(200)) << _timeouts)
        {
            if (_timeouts++ == 0)
                Reduce();
            (_window, _heard, _recovery, _heardAt, _hasProbed) = (1, _next, _next, _path.Now, true);
            Send();
        }
        else if (!_hasProbed && _heard >= _recovery && silence > 2 * _rtt + Ms(2))
        {
            _hasProbed = true;
            Send();
        }
        if (!IsStopped)
            _path.Clock.At(_path.Now + Ms(1), _watch);
    }
}
