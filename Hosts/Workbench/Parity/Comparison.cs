using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity;

/// <summary>Compares what programs see over ActorUdp and over DotNetty.</summary>
internal static class Comparison
{
    /// <summary>How often a scenario with a suspicious outcome is repeated.</summary>
    public const int Repeats = 5;

    /// <summary>In how many of them ActorUdp must differ. A busy machine and Akka's own races cause single differences.</summary>
    public const int Failures = 3;

    private const double SlowFactor = 10;
    private const double SlowSeconds = 3;

    /// <summary>Whether a run has taken each step. Only then can it show what is right.</summary>
    public static bool IsFinished(IReadOnlyList<Outcome> run) =>
        run.All(outcome => outcome != Outcome.NotReached && outcome.Text != Outcome.ProcessFailed.Text);

    /// <summary>Whether an outcome is worse than over DotNetty, or another one.</summary>
    public static bool Differs(Outcome actorUdp, Outcome dotNetty) =>
        actorUdp != Outcome.NotReached && dotNetty != Outcome.NotReached

        // Any answer is better than none.
        && !(actorUdp.Text == Outcome.NoSuchActor.Text && dotNetty.Text == Outcome.NotAnswered.Text)
        && (actorUdp.Text == dotNetty.Text ? IsSlow(actorUdp, dotNetty) : !actorUdp.IsBest || dotNetty.IsBest);

    /// <summary>Whether a run over ActorUdp differs from all runs over DotNetty, so that repeating it is worthwhile.</summary>
    public static bool IsSuspicious(
        Scenario scenario, IReadOnlyList<Outcome> actorUdp, IReadOnlyList<IReadOnlyList<Outcome>> dotNetty) =>
        Collect(scenario, [actorUdp], dotNetty).Any();

    /// <summary>Returns how many more repeats are needed for a certain result. 0: it is certain.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="actorUdp">The outcomes of each repeat over ActorUdp.</param>
    /// <param name="dotNetty">The outcomes of each run over DotNetty.</param>
    public static int CountMissing(
        Scenario scenario, IReadOnlyList<IReadOnlyList<Outcome>> actorUdp, IReadOnlyList<IReadOnlyList<Outcome>> dotNetty)
    {
        var failures = Collect(scenario, actorUdp, dotNetty).Select(difference => difference.Times).DefaultIfEmpty().Max();
        var missing = Math.Max(Failures - failures, 0);
        return missing <= Repeats - actorUdp.Count ? missing : 0;
    }

    /// <summary>Finds outcomes that occur often over ActorUdp, and never over DotNetty.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="actorUdp">The outcomes of each run over ActorUdp.</param>
    /// <param name="dotNetty">The outcomes of each run over DotNetty.</param>
    public static IReadOnlyList<Difference> Find(
        Scenario scenario, IReadOnlyList<IReadOnlyList<Outcome>> actorUdp, IReadOnlyList<IReadOnlyList<Outcome>> dotNetty) =>
        [.. Collect(scenario, actorUdp, dotNetty).Where(difference => difference.Times >= Failures)];

    /// <summary>
    /// Finds outcomes that differ from those of the same step in all runs over DotNetty. The same fault may hit another step each
    /// time, for example another restart, so the kind of step counts.
    /// </summary>
    private static IEnumerable<Difference> Collect(
        Scenario scenario, IReadOnlyList<IReadOnlyList<Outcome>> actorUdp, IReadOnlyList<IReadOnlyList<Outcome>> dotNetty) =>
        actorUdp
            .SelectMany(run => run
                .Select((outcome, i) =>
                    (Step: scenario.Steps[i], Outcome: outcome, Expected: dotNetty.Select(other => other[i]).ToArray()))
                .Where((seen, i) =>
                    seen.Expected.All(expected => Differs(seen.Outcome, expected))
                    && !IntendedDifferences.IncludeStep(scenario, i))
                .Where(seen => seen.Outcome.IsBest || !dotNetty.Any(other => Has(scenario, other, seen.Step, seen.Outcome)))
                .DistinctBy(seen => (seen.Step.Act, seen.Outcome.Text)))
            .GroupBy(seen => (seen.Step.Act, seen.Outcome.Text))
            .Select(same =>
                new Difference(same.First().Step, same.First().Outcome, same.First().Expected[0], same.Count(), actorUdp.Count));

    /// <summary>
    /// Whether a run has the same outcome in another such step of the same nodes. After some restarts, DotNetty loses a message
    /// as well.
    /// </summary>
    private static bool Has(Scenario scenario, IReadOnlyList<Outcome> run, Step step, Outcome outcome) =>
        run.Where((other, i) => other.Text == outcome.Text
            && (scenario.Steps[i].Node, scenario.Steps[i].Act, scenario.Steps[i].Peer) == (step.Node, step.Act, step.Peer)).Any();

    /// <summary>Messages to a node that has left may wait for its return, so only the best outcomes must come soon.</summary>
    private static bool IsSlow(Outcome actorUdp, Outcome dotNetty) =>
        actorUdp.IsBest && actorUdp.Seconds > SlowSeconds && actorUdp.Seconds > SlowFactor * dotNetty.Seconds;
}
