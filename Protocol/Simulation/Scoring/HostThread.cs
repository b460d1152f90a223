using ActorUdp.Protocol;
using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>A thread that needs 10 to 70 µs to wake, and doesn't run while its host pauses.</summary>
internal sealed class HostThread(SharedPath path, Host host, Func<MonotonicNanos?> turn)
{
    private Action? _run;
    private Action? _ring;
    private bool _isWaking;
    private long _due;
    private long _alarm = long.MaxValue;

    public Queue<Packet> Inbox { get; } = new();

    public void Wake(long now)
    {
        if (!_isWaking)
            path.Clock.At(host.RunsAt(now) + 10_000 + path.Random.Next(60_000), _run ??= Run);
        _isWaking = true;
    }

    private void Run()
    {
        _isWaking = false;
        _due = turn()?.Value ?? long.MaxValue / 2;
        if (path.Tick > 0)
            _due += path.Tick - _due % path.Tick;
        Arm();
    }

    private void Arm()
    {
        if (_due < _alarm && (_alarm == long.MaxValue || _alarm > path.Now))
            path.Clock.At(_alarm = Math.Clamp(_due, path.Now, path.Now + Ms(5)), _ring ??= Ring);
    }

    private void Ring()
    {
        if (path.Now != _alarm)
            return;
        _alarm = long.MaxValue;
        if (_due <= path.Now)
            Wake(path.Now);
        else
            Arm();
    }
}
