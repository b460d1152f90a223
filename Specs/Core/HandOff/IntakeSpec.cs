using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>When an entity that has 500 ms begins no more of its stashed requests. Times are milliseconds.</summary>
public sealed class IntakeSpec
{
    private const long Millisecond = MonotonicNanos.PerMillisecond;

    [Theory]
    [InlineData(12, 40, 200)]
    [InlineData(100, 10, 50)]
    [InlineData(100, 40, 20)]
    public void It_closes_early_if_its_child_can_not_finish_the_backlog(int orders, int write, int child) =>
        Assert.InRange(ClosesAt(orders, write, child) ?? int.MaxValue, 0, 200);

    [Theory]
    [InlineData(4, 40, 50)]
    [InlineData(10, 30, 5)]
    public void It_stays_open_if_the_backlog_ends_in_time(int orders, int write, int child) =>
        Assert.Null(ClosesAt(orders, write, child));

    [Fact]
    public void It_stays_open_if_its_jobs_have_one_step() => Assert.Null(ClosesAt(orders: 100, write: 40, child: 0));

    [Fact]
    public void It_pauses_while_the_first_step_of_a_child_lasts() =>
        Assert.Equal((2, 0), Pausing(orders: 15, write: 20, child: 1_500));

    [Theory]
    [InlineData(15, 20, 100)]
    [InlineData(60, 4, 50)]
    public void It_goes_on_when_that_step_has_ended(int orders, int write, int child) =>
        Assert.Equal((orders, orders), Pausing(orders, write, child));

    [Fact]
    public void It_does_not_pause_for_the_few_requests_of_steady_traffic() =>
        Assert.Equal((3, 3), Pausing(orders: 3, write: 20, child: 400));

    /// <summary>The entity starts a child for each order that it has stored, and does what its intake says.</summary>
    private static (int Begun, int Finished) Pausing(int orders, int write, int child)
    {
        var now = 0;
        var writtenAt = write;
        List<int> begunAt = [];
        object[] stash = [.. Enumerable.Range(0, orders).Select(_ => new object())];
        var intake = new Intake<int>(new(actor => actor < 0 ? Enumerable.Range(0, begunAt.Count) : [], LoadOf), -1);
        for (; now < 500; now++)
        {
            if (now >= writtenAt && begunAt.Count < orders && !intake.Pauses)
            {
                begunAt.Add(now);
                writtenAt = now + write;
            }
            if (now % 10 == 0)
                intake.Look(500 * Millisecond, intake.Pauses, now * Millisecond);
            if (intake.DropsStash)
                orders = Math.Min(orders, begunAt.Count + 1);
        }
        return (begunAt.Count, begunAt.Count(at => at + child <= now));

        ActorLoad LoadOf(int actor)
        {
            if (actor >= 0)
                return new(1, IsRunning: now < begunAt[actor] + child);
            var stored = begunAt.Count;
            StashedMessage? first = stored + 1 < orders ? new(stash[stored + 1], null) : null;
            return new(stored, Kept: orders - stored) { FirstStashed = first };
        }
    }

    /// <summary>The entity stores one order after the other, and gives each to its child.</summary>
    private static int? ClosesAt(int orders, int write, int child)
    {
        var now = 0;
        object[] stash = [.. Enumerable.Range(0, orders).Select(_ => new object())];
        var intake = new Intake<string>(new(actor => actor == "entity" ? ["child"] : [], LoadOf), "entity");
        for (; now < 500; now += 10)
        {
            intake.Look(500 * Millisecond, isPaused: false, now * Millisecond);
            if (intake.DropsStash)
                return now;
        }
        return null;

        ActorLoad LoadOf(string actor)
        {
            var stored = Math.Min(now / write, orders);
            StashedMessage? first = stored + 1 < orders ? new(stash[stored + 1], null) : null;
            if (actor == "entity")
                return new(stored, Kept: orders - stored) { FirstStashed = first };
            var done = child == 0 ? stored : Enumerable.Range(1, stored).Count(order => EndOf(order) <= now);
            return new(Math.Min(done + 1, stored), IsRunning: done < stored, Queued: Math.Max(0, stored - done - 1));
        }

        int EndOf(int order) => Math.Max(write + (order * child), (order * write) + child);
    }
}
