using System.Collections.Concurrent;
using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Timing;

public sealed class DeadlineTimerSpec : IDisposable
{
    private readonly TransportClock _clock = new(TimeProvider.System);
    private readonly DeadlineTimer _timer;

    public DeadlineTimerSpec() => _timer = new DeadlineTimer(_clock, "spec-timer");

    public void Dispose() => _timer.Dispose();

    [Fact]
    public void Deadlines_fire_in_order_and_not_early()
    {
        using var fired = new BlockingCollection<(string Name, MonotonicNanos At)>();
        var now = _clock.Now;
        (string Name, long Milliseconds)[] wanted = [("late", 30), ("early", 5), ("middle", 15)];

        // On the timer's thread, so that none fires before all are set.
        new DeadlineTimer.Deadline(_timer, new Target(() =>
        {
            foreach ((var name, var milliseconds) in wanted)
                new DeadlineTimer.Deadline(_timer, new Target(() => fired.Add((name, _clock.Now)))).Set(After(now, milliseconds));
        })).Set(now);
        foreach ((var name, var milliseconds) in wanted.OrderBy(w => w.Milliseconds))
        {
            (var firedName, var at) = fired.Take();
            Assert.Equal(name, firedName);
            Assert.True(at.Value >= After(now, milliseconds).Value);
        }
    }

    [Fact]
    public void The_thread_does_not_wake_for_a_deadline_that_was_postponed_or_removed()
    {
        using var timer = new DeadlineTimer(_clock, () => { });
        var deadline = new DeadlineTimer.Deadline(timer, new Target(() => Assert.Fail("fired")));
        var hour = TimeSpan.FromHours(1);

        deadline.Move(_clock.Now + hour);
        deadline.Move(_clock.Now + (3 * hour));
        Assert.InRange(timer.FireDue() / hour.TotalNanoseconds, 2, 3);
        deadline.Move(null);
        Assert.Equal(long.MaxValue, timer.FireDue());
    }

    [Fact]
    public void An_earlier_deadline_does_not_replace_a_later_one()
    {
        using var fired = new BlockingCollection<MonotonicNanos>();
        var deadline = new DeadlineTimer.Deadline(_timer, new Target(() => fired.Add(_clock.Now)));
        var now = _clock.Now;

        deadline.Set(After(now, 40));
        deadline.Set(After(now, 5));

        Assert.True(fired.Take().Value >= After(now, 5).Value);
        Assert.True(fired.Take().Value >= After(now, 40).Value);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void A_deadline_that_moves_while_its_earlier_entry_is_due_is_kept()
    {
        // Without the memory barriers of the timer, a deadline is lost within a thousand rounds.
        const int Rounds = 5_000;
        using var timer = new DeadlineTimer(_clock, () => { });
        long fired = 0;
        var ended = false;
        var host = new Thread(() =>
        {
            while (!Volatile.Read(ref ended))
                timer.FireDue();
        });
        host.Start();
        var deadline = new DeadlineTimer.Deadline(timer, new Target(() => Volatile.Write(ref fired, fired + 1)));
        var random = new Random(1);
        var lost = 0;

        for (var round = 0; round < Rounds && lost == 0; round++)
        {
            deadline.Move(new MonotonicNanos(_clock.Now.Value + 1_000));
            deadline.Move(null);
            Thread.SpinWait(random.Next(60));
            var before = Volatile.Read(ref fired);
            deadline.Move(_clock.Now);
            if (!SpinWait.SpinUntil(() => Volatile.Read(ref fired) != before, TimeSpan.FromSeconds(10)))
                lost++;
        }
        Volatile.Write(ref ended, true);
        host.Join();
        Assert.Equal(0, lost);
    }

    [Fact]
    public void Without_a_deadline_nothing_fires()
    {
        using var marker = new BlockingCollection<bool>();
        var fired = 0;
        new DeadlineTimer.Deadline(_timer, new Target(() => fired++)).Set(null);
        new DeadlineTimer.Deadline(_timer, new Target(() => marker.Add(true))).Set(After(_clock.Now, 5));

        marker.Take();

        Assert.Equal(0, fired);
    }

    private static MonotonicNanos After(MonotonicNanos time, long milliseconds) => new(time.Value + (milliseconds * 1_000_000));

    private sealed class Target(Action fire) : IDeadlineTarget
    {
        public void OnDeadline() => fire();
    }
}
