using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>Judges cells. One that looks worse after a few seeds gets more of them, because Akka's own figures vary.</summary>
internal sealed class CellRunner(Workers workers, Table table, KnownCell[] known, bool comparesWithTable)
{
    public const int UsualSeeds = 3;

    // A suspicion must last through each of these.
    private static readonly int[] _steps = [UsualSeeds, 7, 13];

    public async Task<CellResult> JudgeAsync(Cell cell, int firstSeed, int seeds)
    {
        List<Figures> ours = [];
        List<Figures> akka = [];
        CellResult result = null!;
        foreach (var count in _steps.Where(count => count > seeds).Prepend(seeds))
        {
            var added = Enumerable.Range(firstSeed + ours.Count, count - ours.Count).ToArray();
            var sides = await Task.WhenAll(RunAsync(cell, added, isAkkaAlone: false), RunAsync(cell, added, isAkkaAlone: true));
            ours.AddRange(sides[0]);
            akka.AddRange(sides[1]);
            result = Judge(cell, firstSeed, new(ours, akka));
            if (result.Faults is [])
                break;
        }
        return result;
    }

    /// <summary>By how much the first half of some seeds of Akka alone differs from the second, in the unit of tolerances.</summary>
    public async Task<Figures> CalibrateAsync(Cell cell)
    {
        var runs = await RunAsync(cell, [.. Enumerable.Range(1, 2 * UsualSeeds)], isAkkaAlone: true);
        var one = Comparison.Summarize(runs[..UsualSeeds]);
        var other = Comparison.Summarize(runs[UsualSeeds..]);
        return Figures.Of(outcome => Tolerance.Excess(Math.Max(one[outcome], other[outcome]), Math.Min(one[outcome], other[outcome])));
    }

    private Task<Figures[]> RunAsync(Cell cell, int[] seeds, bool isAkkaAlone) =>
        Task.WhenAll(seeds.Select(seed => workers.PerformAsync(new(cell, seed, isAkkaAlone))));

    private CellResult Judge(Cell cell, int firstSeed, Comparison comparison)
    {
        var faults = comparison.AgainstAkka().ToList();
        if (comparesWithTable && table.Find(cell) is { } committed)
            faults.AddRange(comparison.AgainstTable(committed));
        if (comparesWithTable && cell.IsOrderly && table.Find(new(cell.Application, cell.Events, [])) is { } plain)
            faults.AddRange(comparison.AgainstPromise(plain));
        var excuses = Array.FindAll(known, line => faults.Exists(fault => line.Covers(cell, fault)));
        faults.RemoveAll(fault => excuses.Any(line => line.Covers(cell, fault)));
        return new(cell, firstSeed, comparison, [.. faults.Distinct()], excuses);
    }
}
