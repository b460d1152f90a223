using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>
/// How long a node waits for an entity and its child: first while it still serves, then after the shard has closed. Times are
/// milliseconds.
/// </summary>
public sealed class ActorTreeDrainSpec
{
    private const int Endless = 100_000;

    [Fact]
    public void An_idle_entity_is_not_awaited() => Assert.Equal((0, 0), Leave(_ => default));

    [Fact]
    public void The_answer_of_a_child_is_new_work() =>
        Assert.Equal(2_000, Drain(at => new(at / 400, Kept: at is >= 400 and < 2_000 ? 1 : 0), at => new(0, at < 400)));

    [Theory]
    [InlineData(2_500, 2_500)]
    [InlineData(60_000, 3_000)]
    public void A_handler_has_three_seconds(int needs, int waited)
    {
        Assert.Equal(waited, Drain(at => new(0, at < needs)));
        Assert.Equal(waited, Drain(_ => default, at => new(0, at < needs)));
    }

    [Fact]
    public void A_stop_message_waits_behind_the_work_of_an_ordinary_entity() =>
        Assert.Equal(500, Drain(at => new(at / 100, IsRunning: true, Queued: 50, StopsInOrder: true)));

    [Fact]
    public void A_loop_is_not_awaited() => Assert.Equal((0, 500), Leave(at => new(at / 100, IsRunning: true, IsOwn: true)));

    [Fact]
    public void A_loop_does_not_hide_the_work_of_a_child() =>
        Assert.InRange(Drain(at => new(at / 100, true, IsOwn: true), at => new(0, at < 2_000)), 2_490, 2_500);

    [Fact]
    public void Callers_do_not_wait_for_a_long_poll_of_a_leaving_node() =>
        Assert.Equal((3_000, 0), Leave(_ => default, _ => new(0, true)));

    [Fact]
    public void Steady_traffic_of_an_entity_does_not_hide_the_long_poll_of_its_child()
    {
        var served = Leave(at => new(at / 100, IsRunning: true, Queued: at % 300 < 100 ? 0 : 1), LongPoll).Served;

        Assert.InRange(served, 3_000, 3_500);
    }

    [Theory]
    [InlineData(200, 200)]
    [InlineData(60_000, 500)]
    public void Only_a_short_timer_is_awaited(int due, int waited) =>
        Assert.Equal(waited, Drain(at => new(0, HasOwnWork: at < due)));

    [Fact]
    public void A_child_that_answers_its_timers_has_no_requests() =>
        Assert.Equal((0, 500), Leave(_ => default, at => new(at / 100, IsRunning: true, MayBeTimer: true)));

    [Fact]
    public void The_child_of_a_wrapper_may_get_requests_without_a_sender() =>
        Assert.Equal(2_500, Drain(_ => new(0, IsWrapper: true), at => new(0, at < 2_500, MayBeTimer: true)));

    [Theory]
    [InlineData(100, 5_000)]
    [InlineData(1_000, 50_000)]
    public void A_backlog_is_processed_before_the_shard_closes(int each, int served)
    {
        Assert.Equal((served, 0), Leave(Backlog));
        Assert.Equal((served, 0), Leave(_ => default, Backlog));
        Assert.Equal(3_000, Drain(Backlog));

        ActorLoad Backlog(int at) => new(at / each, Kept: Math.Max(0, 50 - (at / each)));
    }

    [Fact]
    public void An_entity_may_give_its_child_more_work_than_it_had() => Assert.Equal(
        (6_000, 0),
        Leave(at => new(at / 100, Kept: Math.Max(0, 50 - (at / 100))), at => new(at / 100, Queued: at < 6_000 ? at / 10 : 0)));

    [Fact]
    public void An_overloaded_entity_is_not_served_on() =>
        Assert.Equal((2_000, 3_000), Leave(at => new(at / 100, Kept: 10 + (at / 100))));

    [Fact]
    public void Steady_work_without_a_backlog_is_left_to_the_drain() =>
        Assert.Equal((1_500, 3_000), Leave(_ => default, at => new(at / 1_500, IsRunning: true)));

    [Fact]
    [Trait("Category", "Slow")]
    public void Steady_traffic_that_fits_into_the_drain_is_no_backlog_whatever_its_pace_and_wherever_it_waits()
    {
        var random = new Random((int)SpecSeed.Value);
        for (var draw = 0; draw < 300; draw++)
        {
            var each = (int)Math.Pow(500, random.NextDouble());

            // Looks are 10 ms apart, so a stash seems no faster than that.
            var open = 1 + (int)Math.Pow((2_000 / Math.Max(each, 10)) - 2, random.NextDouble());
            var isStashed = random.Next(2) == 0;
            var isOfChild = random.Next(2) == 0;
            var requests = Requests(Endless / each);

            var served = (isOfChild ? Leave(_ => default, Stream) : Leave(Stream)).Served;

            // Two rounds for a short stream, or three periods for a long one.
            var limit = open * each <= 100 && each >= 10 ? 100 : 4_000;
            Assert.True(
                served <= limit, $"{open} requests of {each} ms (stash: {isStashed}, child: {isOfChild}) cost {served} ms.");

            // The next request is on its way for a moment.
            ActorLoad Stream(int at)
            {
                var waiting = open - (at % 70 == 30 ? 1 : 0);
                return isStashed
                    ? new(3 * (at / each), Kept: waiting) { FirstStashed = requests[at / each] }
                    : new(at / each, IsRunning: true, Queued: waiting);
            }
        }
    }

    [Fact]
    public void Replies_do_not_make_a_slow_stash_look_like_steady_traffic()
    {
        var requests = Requests(3);

        Assert.Equal(
            (12_000, 0),
            Leave(at => at < 12_000 ? new(at / 80, Kept: 3 - (at / 4_000)) { FirstStashed = requests[at / 4_000] } : default));
    }

    [Fact]
    public void A_backlog_that_shrinks_slowly_is_served_until_the_drain_is_long_enough()
    {
        var served = Leave(at => new(at / 100, Kept: Math.Max(0, 30 + (at / 110) - (at / 100)))).Served;

        Assert.InRange(30 + (served / 110) - (served / 100), 10, 24);
    }

    [Fact]
    public void A_long_backlog_is_served_although_it_stays_level_for_a_while() =>
        Assert.Equal((10_000, 0), Leave(at => new(at / 100, Kept: Math.Clamp(100 - (at / 100), 0, 60))));

    [Fact]
    public void Short_backlogs_of_changing_actor_trees_do_not_cause_rounds_for_ever()
    {
        var at = 0;
        var trees = new ActorTrees<int>(_ => [], tree => new(at / 700, IsRunning: true, Queued: at / 700 % 2 == tree ? 1 : 0));
        var backlogs = new Backlogs<int>(trees, () => [0, 1]);

        while (at < Endless && !backlogs.AreWorkedOff(at * MonotonicNanos.PerMillisecond))
            at += 10;

        Assert.InRange(at, 0, 3_000);
    }

    [Fact]
    public void A_stash_that_nothing_empties_is_stuck() => Assert.InRange(Leave(_ => new(0, Kept: 5)).Served, 3_000, 3_010);

    [Fact]
    public void A_recovery_is_not_stuck() =>
        Assert.Equal((7_000, 0), Leave(at => at < 7_000 ? new(0, Kept: 5, IsRecovering: true) : default));

    [Theory]
    [InlineData(200, 200)]
    [InlineData(2_500, 2_500)]
    [InlineData(60_000, 3_000)]
    public void A_handler_stands_still_until_it_ends_or_is_stuck(int needs, int served) =>
        Assert.Equal(served, Standstill(at => new(0, at < needs)));

    [Fact]
    public void Work_that_the_drain_would_not_await_is_no_standstill()
    {
        Assert.Equal(0, Standstill(_ => new(0, IsRunning: true, StopsInOrder: true)));
        Assert.Equal(0, Standstill(_ => new(0, IsRunning: true, IsOwn: true)));
    }

    [Fact]
    public void A_backlog_that_moves_is_no_standstill() =>
        Assert.Equal(100, Standstill(at => new(at / 100, Kept: 50 - (at / 100))));

    [Theory]
    [InlineData(100)]
    [InlineData(1_000)]
    public void A_standstill_ends_with_the_first_request_that_arrives_behind_it(int each) =>
        Assert.Equal(each, Standstill(at => new(0, IsRunning: true, Queued: 5 + (at / each))));

    [Fact]
    public void Ordinary_work_of_other_entities_does_not_end_a_standstill() => Assert.Equal(
        3_000, Standstill(LongPoll, at => new(at / 400, IsRunning: true), at => new(at / 20, IsRunning: true, Queued: 4)));

    [Fact]
    public void Lasting_work_of_another_entity_ends_a_standstill_because_it_needs_the_drain()
    {
        Assert.Equal(500, Standstill(LongPoll, at => new(at / 100, Kept: 50 - (at / 100))));
        Assert.Equal(800, Standstill(LongPoll, at => new(at / 800, IsRunning: true)));
    }

    private static ActorLoad LongPoll(int at) => new(0, IsRunning: true);

    /// <summary>For how long a node serves on if backlogs get no time.</summary>
    private static int Standstill(params Func<int, ActorLoad>[] entities)
    {
        var at = 0;
        var trees = new ActorTrees<int>(_ => [], entity => entities[entity](at));
        var backlogs = new Backlogs<int>(trees, () => Enumerable.Range(0, entities.Length));
        while (at < Endless && !backlogs.AreWorkedOff(Now()) && backlogs.AwaitsOnlyStuckActors(Now()))
            at += 10;
        return at;

        long Now() => at * MonotonicNanos.PerMillisecond;
    }

    private static StashedMessage[] Requests(int count) =>
        [.. Enumerable.Range(0, count + 1).Select(_ => new StashedMessage(new(), Sender: null))];

    private static int Drain(Func<int, ActorLoad> entity, Func<int, ActorLoad>? child = null) =>
        Wait(entity, child, serves: false).Closed;

    private static (int Served, int Closed) Leave(Func<int, ActorLoad> entity, Func<int, ActorLoad>? child = null) =>
        Wait(entity, child, serves: true);

    private static (int Served, int Closed) Wait(Func<int, ActorLoad> entity, Func<int, ActorLoad>? child, bool serves)
    {
        var at = 0;
        var trees = new ActorTrees<bool>(
            isChild => isChild || child is null ? [] : [true], isChild => (isChild ? child! : entity)(at));
        var backlogs = new Backlogs<bool>(trees, () => [false]);

        // The last round only confirms that nothing is left.
        while (serves && at < Endless && !backlogs.AreWorkedOff(Now()) && !backlogs.AreWorkedOff(Now()))
            at += 10;
        var served = at;
        var drain = new ActorTreeDrain(Now());
        while (!drain.IsOver(trees.Look([false], Now()), Now()))
            at += 10;
        return (served, at - served);

        long Now() => at * MonotonicNanos.PerMillisecond;
    }
}
