using ActorUdp.TestKit.Comparisons;

namespace ActorUdp.TestKit;

/// <summary>The table of a <see cref="FaultComparison"/>. Immutable.</summary>
public sealed class ComparisonResult
{
    internal ComparisonResult(List<RunResult> runs)
    {
        Runs = runs;
        Columns = [.. runs.Select(run => run.Column.Name).Distinct()];
        Cells =
        [
            .. from ofFault in runs.GroupBy(run => run.Fault)
               from outcome in ofFault.First().Figures.Keys.Order()
               let ofColumn = ofFault.ToLookup(run => run.Column.Name)
               from column in Columns
               select CellOf(outcome, [.. ofColumn[column]], [.. ofColumn[Columns[0]]]),
        ];
        var notes =
            from run in runs
            from note in run.Notes
            group run by note into noted
            select $"{noted.Key} ({Words.PlacesOf(noted)})";
        Warnings = [.. notes, .. runs.SelectMany(run => run.Warnings).Distinct()];
    }

    /// <summary>The names of the columns. Each is compared with the first one.</summary>
    public IReadOnlyList<string> Columns { get; }

    /// <summary>All cells, by fault, outcome and column.</summary>
    public IReadOnlyList<ComparisonCell> Cells { get; }

    /// <summary>The cells that are worse than the first column, in some or all seeds.</summary>
    public IReadOnlyList<ComparisonCell> Worse => [.. Cells.Where(cell => cell.Verdict == ComparisonVerdict.Worse)];

    /// <summary>
    /// Runs that haven't recovered, nodes that have failed or were killed, and where the simulation differs from production.
    /// </summary>
    public IReadOnlyList<string> Warnings { get; }

    internal IReadOnlyList<RunResult> Runs { get; }

    /// <summary>Returns one cell.</summary>
    /// <param name="fault">The fault.</param>
    /// <param name="outcome">The outcome.</param>
    /// <param name="column">The name of the column, such as <c>Fast failover</c>.</param>
    /// <exception cref="ArgumentException">The table has no such cell.</exception>
    public ComparisonCell this[ComparedFault fault, ComparedOutcome outcome, string column] =>
        Cells.FirstOrDefault(cell => cell.Fault == fault && cell.Outcome == outcome && cell.Column == column)
        ?? throw new ArgumentException(
            $"The table has no {outcome} of {fault} for '{column}'. Its columns are: {string.Join(", ", Columns)}.");

    /// <summary>The result and the table as text, with the warnings.</summary>
    public override string ToString() => TextTable.Of(this);

    /// <summary>A web page with the table, and a timeline for each run. It has no script, and needs no other file.</summary>
    public string ToHtml() => HtmlPage.Of(this);

    private static ComparisonCell CellOf(ComparedOutcome outcome, RunResult[] runs, RunResult[] reference)
    {
        // The requests that have failed may be the ones that the first column answers slowly.
        int[] incomplete = outcome == ComparedOutcome.SlowestAnswer ? [.. Enumerable.Range(0, runs.Length).Where(FailsMore)] : [];
        return new(runs[0].Fault, outcome, runs[0].Column.Name, ValuesOf(runs), ValuesOf(reference), incomplete);

        double[] ValuesOf(RunResult[] seeds) => Array.ConvertAll(seeds, run => run.Figures[outcome]);

        bool FailsMore(int seed) =>
            runs[seed].Figures[ComparedOutcome.FailedRequests] > reference[seed].Figures[ComparedOutcome.FailedRequests];
    }
}
