using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>
/// The cells of all applications with one event. A difference that is within the tolerance of a cell is no chance if most cells
/// have it. Each application has its own seeds, so the cells are independent. Pure.
/// </summary>
/// <param name="name">The event.</param>
/// <param name="cells">The figures of its cells.</param>
internal sealed class Column(string name, IReadOnlyList<Comparison> cells)
{
    // A sign test. By chance, the worse cells outnumber the better ones by so many standard deviations in 1 of 2,000 cases.
    private const double Deviations = 3.3;

    /// <summary>Its pattern in <c>known.txt</c>.</summary>
    public string Name => $"column/{name}";

    public Comparison Medians { get; } = new(
        [Comparison.Summarize([.. cells.Select(cell => cell.Ours)])],
        [Comparison.Summarize([.. cells.Select(cell => cell.Akka)])]);

    public Fault[] Faults => [.. Outcomes.All.Where(IsWorse).Select(outcome => new Fault(outcome, IsAgainstAkka: true))];

    public string Describe(Outcome outcome) =>
        $"{outcome.Name()} is worse in {CountWorse(outcome)} of {cells.Count} cells, and better in {CountBetter(outcome)} "
        + $"(median {Outcomes.Format(Medians.Ours[outcome])}/{Outcomes.Format(Medians.Akka[outcome])})";

    private int CountWorse(Outcome outcome) => cells.Count(cell => cell.Ours[outcome] > cell.Akka[outcome]);

    private int CountBetter(Outcome outcome) => cells.Count(cell => cell.Ours[outcome] < cell.Akka[outcome]);

    private bool IsWorse(Outcome outcome)
    {
        var worse = CountWorse(outcome);
        var better = CountBetter(outcome);
        return 2 * worse > cells.Count && worse - better >= Deviations * Math.Sqrt(worse + better);
    }
}
