using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>How long a drain waits for an entity and its child. Times are milliseconds.</summary>
public sealed class ActorDrainSpec
{
    [Fact]
    public void An_idle_entity_is_not_awaited() => Assert.Equal((0, true), Drain(_ => default));

    [Fact]
    public void The_answer_of_a_child_is_new_work() => Assert.Equal(
        (2_000, true), Drain(at => new(at / 1_500, Stashed: at is >= 1_500 and < 2_000 ? 1 : 0), at => new(0, at < 1_500)));

    [Fact]
    public void A_loop_is_not_awaited() => Assert.Equal((500, true), Drain(at => new(at / 100, IsRunning: true)));

    [Fact]
    public void A_long_poll_of_a_child_is_not_awaited() =>
        Assert.Equal((500, true), Drain(_ => default, _ => new(0, IsRunning: true, IsOwn: true)));

    [Fact]
    public void A_loop_of_writes_is_not_awaited() => Assert.Equal((500, true), Drain(at => new(at / 10, Writes: 1)));

    [Fact]
    public void A_loop_does_not_hide_the_work_of_a_child() =>
        Assert.Equal((2_000, true), Drain(at => new(at / 100, IsRunning: true), at => new(0, at < 2_000)));

    [Fact]
    public void The_backlog_of_a_child_is_not_a_loop() => Assert.Equal(
        (5_000, true), Drain(_ => default, at => new(at / 100, at < 5_000, Queued: Math.Max(0, 49 - (at / 100)))));

    [Theory]
    [InlineData(200, 200)]
    [InlineData(60_000, 500)]
    public void Only_a_short_timer_is_awaited(int due, int waited) =>
        Assert.Equal((waited, true), Drain(at => new(0, HasTimer: at < due)));

    [Theory]
    [InlineData(100, 5_000, true)]
    [InlineData(1_000, 8_000, false)]
    [InlineData(60_000, 3_000, false)]
    public void A_stash_is_awaited_while_it_shrinks(int each, int waited, bool finishes) =>
        Assert.Equal((waited, finishes), Drain(at => new(at / each, Stashed: 50 - (at / each))));

    [Fact]
    public void An_entity_that_waits_for_a_stopping_shard_is_given_up_early() =>
        Assert.Equal((800, false), Drain(_ => new(0, Stashed: 1), isBlocked: true));

    private static (int Waited, bool HasFinished) Drain(
        Func<int, ActorLoad> entity, Func<int, ActorLoad>? child = null, bool isBlocked = false)
    {
        var at = 0;
        var drain = new ActorDrain<bool>(
            isChild => isChild || child is null ? [] : [true], isChild => (isChild ? child! : entity)(at), default)
        {
            IsBlocked = _ => isBlocked,
        };
        while (!drain.Poll([false], kept: 0, new(at * MonotonicNanos.PerMillisecond)))
            at += 10;
        return (at, drain.Busy is []);
    }
}
