using ActorUdp.Judge.Runs;
using ActorUdp.Workbench;

namespace ActorUdp.Judge.Results;

/// <summary>An outcome in which ActorUdp is worse.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="IsAgainstAkka">False: it is worse than in the committed table.</param>
internal sealed record Fault(Outcome Outcome, bool IsAgainstAkka)
{
    public override string ToString() => $"{Outcome.Name()} worse than {(IsAgainstAkka ? "Akka alone" : "committed")}";
}

/// <summary>The runs of a cell on both sides, and the rules by which each outcome is judged. Pure.</summary>
/// <param name="ours">With ActorUdp, one for each seed.</param>
/// <param name="akka">With Akka alone.</param>
internal sealed class Comparison(IReadOnlyList<Figures> ours, IReadOnlyList<Figures> akka)
{
    public int Seeds => ours.Count;

    /// <summary>The median of each outcome. For those that allow no single case, it is the worst run.</summary>
    public Figures Ours { get; } = Summarize(ours);

    /// <inheritdoc cref="Ours"/>
    public Figures Akka { get; } = Summarize(akka);

    public Figures OurWorst => Figures.Of(outcome => ours.Max(run => run[outcome]));

    public Figures AkkasWorst => Figures.Of(outcome => akka.Max(run => run[outcome]));

    /// <summary>The seed, from 0, that shows an outcome best.</summary>
    public int WorstRun(Outcome outcome) => ours.Index().MaxBy(run => run.Item[outcome]).Index;

    public bool IsBetter =>
        Outcomes.All.Any(outcome => !outcome.IsTime() && Tolerance.IsExceeded(outcome, Akka[outcome], Ours[outcome]));

    /// <summary>Whether neither side is worse than the other.</summary>
    public bool AreAlike => !AgainstAkka().Any() && !new Comparison(akka, ours).AgainstAkka().Any();

    /// <summary>
    /// Whether all seeds agree, in each outcome, on which side is better. The answer is the same if the sides swap.
    /// </summary>
    public bool IsClear => Outcomes.All
        .Where(outcome => !outcome.IsTime())
        .All(outcome => ours.Zip(akka, (one, other) => Lead(outcome, one, other)).Distinct().Count() == 1);

    public static Figures Summarize(IReadOnlyList<Figures> runs) => Figures.Of(
        outcome => outcome.IsStrict() ? runs.Max(run => run[outcome]) : Median.Of(runs.Select(run => run[outcome])));

    public IEnumerable<Fault> AgainstAkka() =>
        Outcomes.All.Where(IsWorse).Select(outcome => new Fault(outcome, IsAgainstAkka: true));

    /// <param name="committed">What the table has for the same cell.</param>
    public IEnumerable<Fault> AgainstTable(Figures committed) =>
        from outcome in Outcomes.All
        where Tolerance.IsExceeded(outcome, Ours[outcome], committed[outcome])
        where !outcome.IsStrict() || Ours[outcome] > Akka[outcome]
        select new Fault(outcome, IsAgainstAkka: false);

    /// <summary>If nothing fails, what has lost nothing must not begin to. That needs no tolerance.</summary>
    /// <param name="committed">What the table has for the same application and event.</param>
    public IEnumerable<Fault> AgainstPromise(Figures committed) =>
        from outcome in (Outcome[])[Outcome.Lost, Outcome.HalfDone]
        where committed[outcome] == 0 && Ours[outcome] > 0
        select new Fault(outcome, IsAgainstAkka: false);

    private static int Lead(Outcome outcome, Figures one, Figures other)
    {
        if (Tolerance.IsExceeded(outcome, one[outcome], other[outcome]))
            return -1;
        return Tolerance.IsExceeded(outcome, other[outcome], one[outcome]) ? 1 : 0;
    }

    private bool IsWorse(Outcome outcome)
    {
        if (outcome.IsStrict() && Akka[outcome] == 0)
            return Ours[outcome] > 0;

        // Akka's second cluster loses the jobs that ours begins late.
        if (outcome == Outcome.Useless && Akka[Outcome.SecondCluster] > Ours[Outcome.SecondCluster])
            return Tolerance.IsExceeded(outcome, Ours[outcome] + Ours[Outcome.Lost], Akka[outcome] + Akka[Outcome.Lost]);

        // The one trade: our waits may cost time, as long as no further request times out, and no node is killed.
        var hasHarm = Ours[Outcome.Timeouts] > Akka[Outcome.Timeouts] || Ours[Outcome.Killed] > Akka[Outcome.Killed];
        if (outcome.IsTime() && !hasHarm)
            return false;
        if (Tolerance.IsExceeded(outcome, Median.Of(ours.Select(run => run[outcome])), AkkasUsual(outcome)))
            return true;

        // The median hides a fault that only some seeds have.
        if (3 * CountAbove(ours, AkkasWorst[outcome]) >= Seeds)
            return true;

        // Akka alone has such runs too, but far fewer: at least four of nine.
        return 9 * (CountAbove(ours, Akka[outcome]) - CountAbove(akka, Akka[outcome])) >= 4 * Seeds;

        int CountAbove(IEnumerable<Figures> runs, double limit) =>
            runs.Count(run => Tolerance.IsExceeded(outcome, run[outcome], limit));
    }

    /// <summary>
    /// The median of Akka alone. If the seeds disagree, it is what a third of its runs reach. Where half of the runs lose much on
    /// both sides, the medians would differ by chance.
    /// </summary>
    private double AkkasUsual(Outcome outcome)
    {
        double[] values = [.. akka.Select(run => run[outcome]).OrderDescending()];
        return IsClear ? Median.Of(values) : values[(values.Length - 1) / 3];
    }
}
