using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>How long a drain waits for an entity and its child. Times are milliseconds.</summary>
public sealed class FamilyDrainSpec
{
    [Fact]
    public void An_idle_entity_is_not_awaited() => Assert.Equal((0, true), Drain(_ => default));

    [Fact]
    public void The_answer_of_a_child_is_new_work() => Assert.Equal(
        (2_000, true), Drain(at => new(at / 400, Kept: at is >= 400 and < 2_000 ? 1 : 0), at => new(0, at < 400)));

    [Theory]
    [InlineData(2_500, 2_500, true)]
    [InlineData(60_000, 3_000, false)]
    public void An_entity_that_awaits_has_three_seconds(int needs, int waited, bool finishes) =>
        Assert.Equal((waited, finishes), Drain(at => new(0, at < needs)));

    [Fact]
    public void So_has_the_child_of_a_wrapper() =>
        Assert.Equal((2_500, true), Drain(_ => new(0, IsWrapper: true), at => new(0, at < 2_500)));

    [Fact]
    public void A_loop_is_not_awaited() => Assert.Equal((500, true), Drain(at => new(at / 100, IsRunning: true, IsOwn: true)));

    [Fact]
    public void A_long_poll_of_a_child_is_not_awaited() => Assert.Equal((500, true), Drain(_ => default, _ => new(0, true)));

    [Fact]
    public void A_loop_does_not_hide_the_work_of_a_child() => Assert.Equal(
        (2_500, true), Drain(at => new(at / 100, true, IsOwn: true), at => new(0, at < 2_000, Queued: at < 1_000 ? 1 : 0)));

    [Fact]
    public void The_backlog_of_a_child_is_not_a_loop() => Assert.Equal(
        (5_000, true), Drain(_ => default, at => new(at / 100, at < 5_000, Queued: Math.Max(0, 49 - (at / 100)))));

    [Fact]
    public void An_entity_makes_progress_while_it_gives_its_child_more_work_than_it_had() => Assert.Equal(
        (6_000, true),
        Drain(at => new(0, Kept: Math.Max(0, 50 - (at / 100))), at => new(0, Queued: at < 6_000 ? at / 10 : 0)));

    [Theory]
    [InlineData(200, 200)]
    [InlineData(60_000, 500)]
    public void Only_a_short_timer_is_awaited(int due, int waited) =>
        Assert.Equal((waited, true), Drain(at => new(0, HasOwnWork: at < due)));

    [Theory]
    [InlineData(100, 5_000, true)]
    [InlineData(1_000, 50_000, true)]
    [InlineData(60_000, 3_000, false)]
    public void A_stash_is_awaited_while_it_shrinks(int each, int waited, bool finishes) =>
        Assert.Equal((waited, finishes), Drain(at => new(at / each, Kept: 50 - (at / each))));

    [Fact]
    public void Children_that_poll_in_turns_make_no_progress()
    {
        const int Entity = -1, Children = 100;
        var at = 0;
        var drain = new FamilyDrain<int>(
            actor => actor == Entity ? Enumerable.Range(0, Children) : [],
            actor => new(0, IsRunning: actor == at / 100, HasOwnWork: actor != Entity),
            default);

        while (!drain.IsOver([Entity], new(at * MonotonicNanos.PerMillisecond)))
            at += 10;

        Assert.Equal(500, at);
    }

    [Fact]
    public void A_recovery_is_progress() =>
        Assert.Equal((7_000, true), Drain(at => at < 7_000 ? new(0, Kept: 5, IsRecovering: true) : default));

    private static (int Waited, bool HasFinished) Drain(Func<int, ActorLoad> entity, Func<int, ActorLoad>? child = null)
    {
        var at = 0;
        var drain = new FamilyDrain<bool>(
            isChild => isChild || child is null ? [] : [true], isChild => (isChild ? child! : entity)(at), default);
        while (!drain.IsOver([false], new(at * MonotonicNanos.PerMillisecond)))
            at += 10;
        return (at, !drain.HasMessages);
    }
}
