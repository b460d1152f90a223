using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>
/// Runs a cell on both sides with the same seeds, and judges it. If the sides differ, or the seeds disagree, both sides get more
/// seeds, whoever leads.
/// </summary>
/// <param name="workers">Perform the runs.</param>
/// <param name="table">The committed figures; null: only Akka alone counts.</param>
/// <param name="known">The excuses.</param>
internal sealed class CellRunner(Workers workers, Table? table, KnownCell[] known)
{
    public const int UsualSeeds = 3;

    private const int MostSeeds = 9;

    /// <summary>Whether Akka alone, with other seeds, takes the place of ActorUdp.</summary>
    public bool IsCalibration { get; init; }

    /// <summary>
    /// Whether Akka alone needn't run for a cell that has its committed figures. A seed always gives the same ones.
    /// </summary>
    public bool TrustsTable { get; init; }

    public async Task<CellResult> JudgeAsync(Cell cell, int firstSeed, int fewestSeeds)
    {
        List<Figures> ours = [];
        List<Figures> akka = [];
        if (TrustsTable)
        {
            await AddRunsAsync(ours, fewestSeeds, OurRun);
            if (AsCommitted(cell, firstSeed, ours) is { } unchanged)
                return unchanged;
        }

        var comparison = await CompareAsync(fewestSeeds);
        if (!comparison.AreAlike)
            comparison = await CompareAsync(UsualSeeds);
        if (!comparison.IsClear)
            comparison = await CompareAsync(MostSeeds);
        return Judge(cell, firstSeed, comparison);

        async Task<Comparison> CompareAsync(int seeds)
        {
            await Task.WhenAll(AddRunsAsync(ours, seeds, OurRun), AddRunsAsync(akka, seeds, AkkasRun));
            return new([.. ours], [.. akka]);
        }

        async Task AddRunsAsync(List<Figures> runs, int seeds, Func<int, Run> runOf)
        {
            var missing = Enumerable.Range(firstSeed + runs.Count, seeds - runs.Count);
            runs.AddRange(await Task.WhenAll(missing.Select(runOf).Select(workers.PerformAsync)));
        }

        Run OurRun(int seed) => IsCalibration ? AkkasRun(seed + MostSeeds) : new(cell, seed, IsAkkaAlone: false);

        // Our choices mean nothing to Akka alone, so their tables can share its runs.
        Run AkkasRun(int seed) => new(cell.WithoutChoices, seed, IsAkkaAlone: true);
    }

    /// <returns>
    /// Null if the figures differ from the committed ones, if a seed stands out, or if the committed ones don't pass.
    /// </returns>
    private CellResult? AsCommitted(Cell cell, int firstSeed, List<Figures> ours)
    {
        if (table?.Find(cell) is not { } committed)
            return null;

        // The memory also depends on what earlier runs have left in the process, so only its tolerance applies.
        var figures = Comparison.Summarize(ours);
        if (Outcomes.All.Any(outcome => outcome != Outcome.Memory && figures[outcome] != committed.Ours[outcome]))
            return null;
        if (new Comparison(ours, [committed.Ours]).AgainstAkka().Any())
            return null;
        var result = Judge(cell, firstSeed, committed);
        return result.Faults is [] ? result : null;
    }

    private CellResult Judge(Cell cell, int firstSeed, Comparison comparison)
    {
        var faults = comparison.AgainstAkka().ToList();
        if (table?.Find(cell) is { } committed)
            faults.AddRange(comparison.AgainstTable(committed.Ours));
        if (cell.IsOrderly && table?.Find(new(cell.Application, cell.Events, [])) is { } plain)
            faults.AddRange(comparison.AgainstPromise(plain.Ours));
        var sorted = SortedFaults.Of(faults, comparison, known.Where(line => cell.Fits(line.Pattern)));
        return new(cell, firstSeed, comparison, sorted.Faults, sorted.Excuses);
    }
}
