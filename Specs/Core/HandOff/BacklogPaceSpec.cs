using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>How much time a singleton and its child need for the messages that wait. Times are milliseconds.</summary>
public sealed class BacklogPaceSpec
{
    [Theory]
    [InlineData(40, 2_000)]
    [InlineData(2, 100)]
    [InlineData(0, 0)]
    public void Waiting_messages_need_time_by_their_number(int waiting, int needed) =>
        Assert.Equal(needed, NeededAfter(1_000, at => new(at / 50, IsRunning: true, waiting)));

    [Fact]
    public void The_time_before_a_backlog_does_not_count_for_its_pace() =>
        Assert.Equal(
            2_000, NeededAfter(2_000, at => at is >= 100 and < 1_500 ? default : new(at / 50, IsRunning: true, Queued: 40)));

    [Fact]
    public void The_slowest_actor_of_a_tree_counts() =>
        Assert.Equal(1_500, NeededAfter(1_000, at => new(at / 10, Queued: 20), at => new(at / 500, Queued: 3)));

    [Fact]
    public void An_actor_that_takes_nothing_needs_nothing()
    {
        var parked = new StashedMessage(new(), Sender: null);

        Assert.Equal(0, NeededAfter(2_000, _ => new(0, IsRunning: true, Queued: 40)));
        Assert.Equal(0, NeededAfter(2_000, at => new(at / 10, Kept: 40) { FirstStashed = parked }));
    }

    private static long NeededAfter(int end, Func<int, ActorLoad> singleton, Func<int, ActorLoad>? child = null)
    {
        var (at, needed) = (0, 0L);
        var trees = new ActorTrees<bool>(
            isChild => isChild || child is null ? [] : [true], isChild => (isChild ? child! : singleton)(at));
        var pace = new BacklogPace<bool>(trees);
        for (; at <= end; at += 10)
            needed = pace.TimeNeeded([false], at * MonotonicNanos.PerMillisecond);
        return needed / MonotonicNanos.PerMillisecond;
    }
}
