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

    /// <summary>The seed, from 0, that shows an outcome best.</summary>
    public int WorstRun(Outcome outcome) => ours.Index().MaxBy(run => run.Item[outcome]).Index;

    public bool IsBetter => Outcomes.All.Any(outcome => !outcome.IsTime() && Tolerance.IsExceeded(outcome, Akka[outcome], Ours[outcome]));

    public static Figures Summarize(IReadOnlyList<Figures> runs) => Figures.Of(
        outcome => outcome.IsStrict() ? runs.Max(run => run[outcome]) : Median.Of(runs.Select(run => run[outcome])));

    public IEnumerable<Fault> AgainstAkka() => Outcomes.All.Where(IsWorse).Select(outcome => new Fault(outcome, IsAgainstAkka: true));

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

    private bool IsWorse(Outcome outcome)
    {
        if (outcome.IsStrict() && Akka[outcome] == 0)
            return Ours[outcome] > 0;

        // The one trade: our waits may cost time, as long as no further request times out, and no node is killed.
        var hasHarm = Ours[Outcome.Timeouts] > Akka[Outcome.Timeouts] || Ours[Outcome.Killed] > Akka[Outcome.Killed];
        if (outcome.IsTime() && !hasHarm)
            return false;
        if (Tolerance.IsExceeded(outcome, MedianOf(ours), MedianOf(akka)))
            return true;

        // The median hides a fault that only some seeds have.
        var akkasWorst = akka.Max(run => run[outcome]);
        return 3 * ours.Count(run => Tolerance.IsExceeded(outcome, run[outcome], akkasWorst)) >= ours.Count;

        double MedianOf(IEnumerable<Figures> runs) => Median.Of(runs.Select(run => run[outcome]));
    }
}
