using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Timing;

/// <summary>A timer whose host has an alarm never wakes it only to change the length of its sleep.</summary>
public sealed class AlarmSpec : IDeadlineTarget, IDisposable
{
    private const long Hour = 3_600 * MonotonicNanos.PerSecond;

    private readonly TransportClock _clock = new(TimeProvider.System);
    private readonly List<long> _alarms = [];
    private readonly DeadlineTimer _timer;
    private bool _isAsleep = true;
    private int _wakeUps;

    public AlarmSpec() => _timer = new(_clock, () => _wakeUps++, ShortenSleep);

    public void Dispose() => _timer.Dispose();

    [Theory]
    [InlineData(true, 1, 0)]
    [InlineData(false, 0, 1)]
    public void An_earlier_deadline_sets_the_alarm_of_a_host_that_sleeps(bool isAsleep, int alarms, int wakeUps)
    {
        _timer.FireDue();
        _isAsleep = isAsleep;

        new DeadlineTimer.Deadline(_timer, this).Move(_clock.Now.Plus(Hour));

        Assert.Equal((alarms, wakeUps), (_alarms.Count, _wakeUps));
        Assert.All(_alarms, alarm => Assert.InRange(alarm, Hour / 2, Hour));
    }

    [Fact]
    public void The_host_sleeps_past_a_near_deadline_that_was_postponed()
    {
        var deadline = new DeadlineTimer.Deadline(_timer, this);
        deadline.Move(_clock.Now.Plus(5 * MonotonicNanos.PerMillisecond));
        deadline.Move(_clock.Now.Plus(Hour));

        Assert.InRange(_timer.FireDue(), Hour / 2, Hour);
    }

    void IDeadlineTarget.OnDeadline() => Assert.Fail("No deadline is due.");

    private bool ShortenSleep(long nanos)
    {
        if (_isAsleep)
            _alarms.Add(nanos);
        return _isAsleep;
    }
}
