using ActorUdp.Protocol;
using static ActorUdp.Protocol.LeaveStep;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>In which steps a leaving node waits, and for how many milliseconds.</summary>
public sealed class LeaveSpec
{
    private const long Millisecond = MonotonicNanos.PerMillisecond;

    private readonly FakeLeavingNode _node = new();
    private Func<string, ActorLoad> _load = _ => default;
    private int _now;

    [Fact]
    public void An_idle_node_waits_for_nothing()
    {
        Assert.Empty(Waits());
        Assert.Equal(["begin", "move", "move last", "announce", "finish"], _node.Actions);
    }

    [Fact]
    public void By_default_it_never_looks_at_a_backlog()
    {
        _load = _ => throw new InvalidOperationException();

        Assert.Empty(Waits());
    }

    [Theory]
    [InlineData("entity", (int)AwaitEntityBacklogs)]
    [InlineData("singleton", (int)AwaitSingletonBacklogs)]
    public void The_long_waits_are_further_steps(string busy, int step)
    {
        _load = actor => actor == busy && _now < 4_000 ? new(_now / 100, Queued: 40 - (_now / 100)) : default;

        // One more look shows that the backlog has caused no other one.
        Assert.Equal([((LeaveStep)step, 4_010), (Pad, 3_000)], Waits(waitsLong: true));
        Assert.Contains("hold", _node.Actions);
    }

    [Fact]
    public void Actors_without_a_successor_get_half_a_second()
    {
        _node.AllActorsHaveSuccessors = false;
        _load = _ => new(_now, Kept: 100);

        Assert.Equal([(DrainLast, 500)], Waits());
    }

    [Fact]
    public void A_host_exits_after_the_next_oldest_nodes_as_long_as_those_make_progress()
    {
        Assert.Equal([(AwaitYounger, 8_000)], Waits(() => _node.LeaversAhead = 2 - (_now / 4_000)));
        Assert.Equal([(AwaitYounger, 6_000)], Waits(() => _node.LeaversAhead = 2));
    }

    [Fact]
    public void If_others_leave_a_host_asks_once_more_who_stays_and_waits_until_its_exit_is_seen() =>
        Assert.Equal([(AwaitYounger, 260), (AwaitSeen, 100)], Waits(() => _node.OthersLeave = true));

    [Theory]
    [InlineData(3_000, false, false)]
    [InlineData(3_000, true, true)]
    [InlineData(5_000, false, true)]
    public void Gossip_only_speeds_up_if_others_leave_or_Akkas_phase_could_time_out(int exitsAt, bool othersLeave, bool speedsUp)
    {
        var waits = Waits(() =>
        {
            _node.OthersLeave = othersLeave && _now > 0;
            _node.IsExiting = _now >= exitsAt;
        });

        Assert.Equal((BecomeExiting, exitsAt), waits[0]);
        Assert.Equal(speedsUp, _node.Actions.Contains("gossip"));
    }

    [Fact]
    public void The_replicator_of_remembered_entities_is_only_kept_without_running_actors()
    {
        _node.SharesReplicator = true;
        _node.RemembersEntities = true;

        Assert.Equal([(AwaitSeen, 100), (KeepReplicator, 4_000)], Waits());
        Assert.Equal([(AwaitSeen, 100)], Waits(() => _node.HostsActors = true));
    }

    [Theory]
    [InlineData(500, 590)]
    [InlineData(7_000, 7_090)]
    [InlineData(20_000, 10_000)]
    public void It_keeps_the_replicator_until_all_members_have_seen_its_removal(int seenAfter, int keptFor)
    {
        _node.SharesReplicator = true;
        _node.RemembersEntities = true;

        var waits = Waits(() => _node.RemovalNews = _now < 100 + seenAfter ? RemovalNews.Owed : RemovalNews.Seen);

        Assert.Equal([(AwaitSeen, 100), (KeepReplicator, keptFor)], waits);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Only_a_grace_period_that_is_known_takes_the_time_of_the_hand_off(bool isGuess, bool isOver)
    {
        var budget = new LeaveBudget(10_000 * Millisecond, isGuess);
        var leave = new Leave<string>(_node, _node, budget, () => new(_ => [], _load), waitsLong: false);
        _node.UnmovedShards = 1;
        budget.Begin(now: 0);

        // The application's own task has taken 8 s.
        leave.Begin(AskWhoStays, budget.Total, 8_000 * Millisecond);

        Assert.Equal(isOver, leave.Poll(8_500 * Millisecond));
    }

    [Theory]
    [InlineData(false, 6_000, 9_000, true)]
    [InlineData(false, 6_000, 8_990, false)]
    [InlineData(false, 5_990, 9_000, false)]
    [InlineData(true, 9_000, 9_000, false)]
    public void By_default_a_region_that_its_coordinator_ignores_stops_when_Akkas_would(
        bool waitsLong, int ignoredFor, int now, bool stops)
    {
        var leave = new Leave<string>(_node, _node, new(30_000 * Millisecond), () => new(_ => [], _load), waitsLong);

        leave.Begin(AskWhoStays, 30_000 * Millisecond, now: 0);

        Assert.Equal(stops, leave.IsOverdue(ignoredFor * Millisecond, now * Millisecond));
    }

    [Fact]
    public void Whatever_happens_it_ends_within_the_grace_period_and_at_once_when_it_is_downed()
    {
        var facts = Array.FindAll(
            typeof(FakeLeavingNode).GetProperties(), fact => fact.CanWrite && fact.PropertyType == typeof(bool));
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var grace = random.Next(7, 40) * 1_000;
            var downedAt = random.Next(2 * grace) / 10 * 10;
            _load = _ => new(_now / 100, IsRunning: true, Kept: 50);
            _node.UnmovedShards = random.Next(2);
            _node.LeaversAhead = random.Next(2);

            Waits(Change, waitsLong: seed % 2 == 0, grace);

            Assert.InRange(_now, 0, Math.Min(downedAt, grace - 3_000));

            void Change()
            {
                if (_now % 500 == 0)
                    facts[random.Next(facts.Length)].SetValue(_node, random.Next(2) == 0);
                _node.IsUp = _now < downedAt;
                _node.MayWait = _node.IsUp;
                _node.HostsActors |= !_node.IsUp;
            }
        }
    }

    [Theory]
    [InlineData(20, 0, 0, 20)]
    [InlineData(20, 0, 300, 300)]
    [InlineData(20, 0, 9_000, 500)]
    [InlineData(9_000, 0, 9_000, 500)]
    [InlineData(900, 800, 1_200, 1_200)]
    [InlineData(9_000, 0, 0, 2_000)]
    public void A_singleton_stops_after_its_last_messages_or_half_a_second_of_work(
        int confirmedAt, int from, int until, int stopsAt)
    {
        var handOver = new HandOver(askedAt: 0);

        while (!handOver.IsOver(
            _now >= confirmedAt, _now >= from && _now < until ? new(1, 0, 0, true) : default, _now * Millisecond))
        {
            _now += 10;
        }

        Assert.Equal(stopsAt, _now);
    }

    private (LeaveStep Step, int Time)[] Waits(Action? change = null, bool waitsLong = false, int grace = 30_000)
    {
        var leave = new Leave<string>(_node, _node, new(grace * Millisecond), () => new(_ => [], _load), waitsLong);
        (LeaveStep, int)[] phases = [(AskWhoStays, grace), (AwaitOlder, grace), (BecomeExiting, 8_000), (KeepReplicator, grace)];
        List<LeaveStep> steps = [];
        _now = 0;
        change?.Invoke();
        foreach (var (first, limit) in phases)
        {
            leave.Begin(first, limit * Millisecond, _now * Millisecond);
            while (!leave.Poll(_now * Millisecond))
            {
                steps.Add(leave.Step);
                _now += 10;
                change?.Invoke();
            }
        }
        return [.. steps.CountBy(step => step).Select(step => (step.Key, 10 * step.Value))];
    }
}
