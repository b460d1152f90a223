using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// A timer that can be moved. The clock can't cancel an action, so the timer looks every 5 ms whether it is due.
/// </summary>
internal sealed class Alarm(SharedPath path, Action ring)
{
    private Action? _look;
    private long _due;
    private long _looksAt = long.MaxValue;

    public void Set(long due)
    {
        _due = due;
        if (due >= _looksAt || _looksAt <= path.Now)
            return;
        _looksAt = Math.Clamp(due, path.Now, path.Now + Ms(5));
        path.Clock.At(_looksAt, _look ??= Look);
    }

    private void Look()
    {
        if (path.Now != _looksAt)
            return;
        _looksAt = long.MaxValue;
        if (_due <= path.Now)
            ring();
        else
            Set(_due);
    }
}
