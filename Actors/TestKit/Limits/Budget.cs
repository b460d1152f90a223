using ActorUdp.Protocol;

namespace ActorUdp.TestKit.Limits;

/// <summary>
/// The virtual time that a real timer has left. A token may limit several waits in a row. Only the time in which one of them
/// waits for the simulation counts.
/// </summary>
internal sealed class Budget(RealTimer timer)
{
    private long _spentUpTo;
    private bool _isHeldBack;

    /// <summary>The timer's present start.</summary>
    public RealTimer Timer { get; private set; } = timer;

    /// <summary>The duration that the test has given the timer.</summary>
    public TimeSpan Limit { get; } = timer.Duration;

    /// <summary>In nanoseconds.</summary>
    public long Left { get; private set; } = MonotonicNanos.ToNanos(timer.Duration);

    public void Spend(long from, long to)
    {
        Left = Math.Max(0, Left - (to - Math.Max(from, _spentUpTo)));
        _spentUpTo = to;
    }

    /// <summary>Until <see cref="Release"/>, the real clock only fires the timer as a guard against hangs.</summary>
    public void HoldBack(TimeSpan realTimeLimit)
    {
        if (_isHeldBack || Timer.IsPeriodic || Limit >= realTimeLimit)
            return;
        _isHeldBack = true;
        Timer = Timer.Restart(realTimeLimit);
    }

    public void Release()
    {
        if (_isHeldBack)
            Timer = Timer.Restart(Limit);
        _isHeldBack = false;
    }
}
