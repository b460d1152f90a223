using ActorUdp.Workbench.Parity;
using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Specs.Workbench.Parity;

public sealed class ComparisonSpec
{
    private static readonly Outcome _answered = Outcome.Best("answered");
    private static readonly Outcome _notAnswered = Outcome.Other("not answered");
    private static readonly Scenario _scenario = new(0, IsCluster: false, [], [new Step("A", Act.Ask, "B", "text")]);

    [Fact]
    public void An_outcome_that_DotNetty_does_not_have_is_a_difference()
    {
        Assert.True(Comparison.Differs(_notAnswered, _answered));
        Assert.True(Comparison.Differs(_notAnswered, Outcome.Other("no such actor")));
        Assert.False(Comparison.Differs(_answered, _answered));
    }

    [Fact]
    public void A_better_outcome_is_none()
    {
        Assert.False(Comparison.Differs(_answered, _notAnswered));
        Assert.False(Comparison.Differs(Outcome.NoSuchActor, _notAnswered));
    }

    [Theory]
    [InlineData(9, 0.5, true)]
    [InlineData(9, 1, false)]
    [InlineData(2, 0.01, false)]
    public void Much_more_time_is_a_difference(double actorUdp, double dotNetty, bool differs) =>
        Assert.Equal(differs, Comparison.Differs(_answered with { Seconds = actorUdp }, _answered with { Seconds = dotNetty }));

    [Fact]
    public void Steps_after_a_failed_start_are_not_compared()
    {
        Assert.False(Comparison.Differs(Outcome.NotReached, _answered));
        Assert.False(Comparison.Differs(_notAnswered, Outcome.NotReached));
    }

    [Fact]
    public void A_run_that_lacks_a_step_is_not_finished()
    {
        Assert.True(Comparison.IsFinished([_answered, _notAnswered]));
        Assert.False(Comparison.IsFinished([_answered, Outcome.NotReached]));
        Assert.False(Comparison.IsFinished([Outcome.ProcessFailed with { Note = "it has ended", Seconds = 1 }, _answered]));
    }

    [Fact]
    public void Messages_to_a_killed_node_may_wait()
    {
        Assert.False(IsCompared(Act.Kill, Act.Identify));
        Assert.True(IsCompared(Act.End, Act.Identify));
        Assert.True(IsCompared(Act.Restart, Act.Identify));
        Assert.True(IsCompared(Act.Kill, Act.Quiet));

        static bool IsCompared(Act before, Act act)
        {
            var scenario = _scenario with { Steps = [new Step("B", Act.Kill), new Step("B", before), new Step("A", act, "B")] };
            return Comparison.IsSuspicious(scenario, [_answered, _answered, _notAnswered], [[_answered, _answered, _answered]]);
        }
    }

    [Theory]
    [InlineData(2, 0, false)]
    [InlineData(3, 0, true)]
    [InlineData(5, 1, false)]
    public void ActorUdp_must_fail_in_three_of_five_repeats_and_DotNetty_in_none(int actorUdp, int dotNetty, bool isFound) =>
        Assert.Equal(isFound, Comparison.Find(_scenario, Runs(actorUdp), Runs(dotNetty)).Count == 1);

    [Theory]
    [InlineData(0, 0, 3)]
    [InlineData(3, 0, 0)]
    [InlineData(3, 1, 2)]
    [InlineData(3, 2, 1)]
    [InlineData(3, 3, 0)]
    [InlineData(4, 1, 0)]
    [InlineData(4, 2, 1)]
    [InlineData(5, 2, 0)]
    public void Repeats_end_when_the_result_is_certain(int repeats, int failures, int missing) =>
        Assert.Equal(missing, Comparison.CountMissing(_scenario, Runs(failures, repeats), Runs(0, repeats + 1)));

    [Fact]
    public void A_difference_that_DotNetty_has_once_is_not_suspicious()
    {
        Assert.True(Comparison.IsSuspicious(_scenario, [_notAnswered], [[_answered], [_answered]]));
        Assert.False(Comparison.IsSuspicious(_scenario, [_notAnswered], [[_answered], [_notAnswered]]));
    }

    [Fact]
    public void The_same_fault_may_hit_another_step_each_time()
    {
        var restarts = _scenario with { Steps = [_scenario.Steps[0], _scenario.Steps[0]] };
        IReadOnlyList<Outcome> first = [_notAnswered, _answered], second = [_answered, _notAnswered],
            none = [_answered, _answered];

        Assert.Equal(
            3,
            Assert.Single(Comparison.Find(restarts, [first, second, none, first, none], [none, none, none, none, none])).Times);
    }

    [Fact]
    public void DotNetty_may_lose_a_message_after_another_restart()
    {
        var restarts = _scenario with { Steps = [_scenario.Steps[0], _scenario.Steps[0]] };
        IReadOnlyList<Outcome>[] actorUdp = [[_notAnswered, _answered]];

        Assert.False(Comparison.IsSuspicious(restarts, actorUdp[0], [[_answered, _notAnswered]]));
        Assert.True(Comparison.IsSuspicious(
            restarts with { Steps = [_scenario.Steps[0], new Step("B", Act.Ask, "A", "text")] },
            actorUdp[0],
            [[_answered, _notAnswered]]));
    }

    private static IReadOnlyList<IReadOnlyList<Outcome>> Runs(int failures, int count = Comparison.Repeats) =>
        [.. Enumerable.Range(0, count).Select(run => (IReadOnlyList<Outcome>)[run < failures ? _notAnswered : _answered])];
}
