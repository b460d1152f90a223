using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>The result of a cell.</summary>
/// <param name="Cell">The cell.</param>
/// <param name="FirstSeed">The seed of its first run. Each further run adds 1.</param>
/// <param name="Comparison">Its figures.</param>
/// <param name="Faults">What fails it.</param>
/// <param name="Known">The lines of the committed list that excuse further faults.</param>
internal sealed record CellResult(Cell Cell, int FirstSeed, Comparison Comparison, Fault[] Faults, KnownCell[] Known)
{
    public char Sign => Faults is not [] ? '!' : Known is not [] ? 'k' : Comparison.IsBetter ? '+' : '=';

    public override string ToString()
    {
        var line = $"{Sign} {Table.Format(Cell, Comparison.Ours, Comparison.Akka)}";
        if (Faults is [])
            return line;
        var seed = FirstSeed + Comparison.WorstRun(Faults[0].Outcome);
        return $"{line}\n    {string.Join(", ", Faults.AsEnumerable())}, over {Comparison.Seeds} seeds. Its story:\n"
            + $"    ./actorudp parity --simulated --cell {Cell} --seed {seed}";
    }
}
