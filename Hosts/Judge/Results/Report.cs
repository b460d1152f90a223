using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Judge.Events;
using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>Judges many cells, and prints the results.</summary>
internal sealed class Report(CellRunner runner, KnownCell[] known, int jobs)
{
    private readonly ConcurrentQueue<CellResult> _results = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly List<SortedFaults> _columns = [];
    private int _errors;

    public IReadOnlyCollection<CellResult> Results => _results;

    /// <summary>Prints each cell as soon as it is judged.</summary>
    public Task JudgeAsync(IEnumerable<(Cell Cell, int FirstSeed)> cells, int fewestSeeds) => EachAsync(cells, async one =>
    {
        var result = await runner.JudgeAsync(one.Cell, one.FirstSeed, fewestSeeds);
        _results.Enqueue(result);
        Console.WriteLine(result);
    });

    /// <summary>Judges each column of which all cells have run, and prints those that are worse.</summary>
    public void JudgeColumns()
    {
        var results = _results.ToDictionary(result => result.Cell.Name, result => result.Comparison);
        foreach (var cells in Cell.Grid.GroupBy(cell => cell.Events[0].Name, cell => cell.Name))
        {
            if (!cells.All(results.ContainsKey))
                continue;
            var column = new Column(cells.Key, [.. cells.Select(cell => results[cell])]);
            var sorted = SortedFaults.Of(column.Faults, column.Medians, known.Where(line => line.Pattern == column.Name));
            _columns.Add(sorted);
            foreach (var fault in column.Faults)
            {
                Console.WriteLine(
                    $"{(sorted.Faults.Contains(fault) ? '!' : 'k')} {column.Name,-30} {column.Describe(fault.Outcome)}");
            }
        }
    }

    /// <summary>Prints the tolerance with which the sides would be the same in all cells.</summary>
    public void PrintTolerances()
    {
        foreach (var outcome in Outcomes.All)
        {
            var needed = _results.Select(result => Spread(result.Comparison.Ours[outcome], result.Comparison.Akka[outcome]));
            Console.WriteLine($"{outcome.Name(),-15} needs {Outcomes.Format(needed.DefaultIfEmpty().Max()),4}, "
                + $"and has {Outcomes.Format(Tolerance.Of(outcome))}");
        }

        static double Spread(double one, double other) => Tolerance.Excess(Math.Max(one, other), Math.Min(one, other));
    }

    /// <summary>Prints the grid and the known cells.</summary>
    /// <returns>The exit code.</returns>
    public int Conclude()
    {
        PrintGrid();
        foreach (var (line, count) in _results.SelectMany(result => result.Known).CountBy(line => line))
            Console.WriteLine($"known, in {count} cells: {line.Pattern}: {line.Reason}");
        foreach (var line in _columns.SelectMany(column => column.Excuses))
            Console.WriteLine($"known: {line.Pattern}: {line.Reason}");
        var worseColumns = _columns.Count(column => column.Faults is not []);
        if (worseColumns > 0)
            Console.WriteLine($"{worseColumns} of {_columns.Count} columns are worse (!).");
        var worse = Count('!');
        Console.WriteLine(
            $"{_results.Count} cells in {Human.Duration(_watch.Elapsed)}: {Count('+')} better (+), {Count('=')} the same (=), "
                + $"{Count('k')} known (k), {worse} worse (!){(_errors > 0 ? $"; {_errors} more didn't finish" : "")}.");
        return worse + worseColumns + _errors == 0 ? ExitCode.Success : ExitCode.Failure;

        int Count(char sign) => _results.Count(result => result.Sign == sign);
    }

    private void PrintGrid()
    {
        var signs =
            _results.DistinctBy(result => result.Cell.Name).ToDictionary(result => result.Cell.Name, result => result.Sign);
        var columns = Array.FindAll(Event.All, happening => happening.IsColumn);
        var rows =
            Application.All.Where(application => columns.All(column => signs.ContainsKey(NameOf(application, column)))).ToList();
        if (rows is [])
            return;
        Console.WriteLine();
        foreach (var (index, column) in columns.Index())
            Console.WriteLine($"{"",-14}{string.Concat(Enumerable.Repeat("| ", index))}{column.Name}");
        foreach (var row in rows)
            Console.WriteLine($"{row.Name,-14}{string.Join(' ', columns.Select(column => signs[NameOf(row, column)]))}");
        Console.WriteLine();

        static string NameOf(Application application, Event column) => new Cell(application, [column], []).Name;
    }

    // One cell more than processes, so that none waits for the last run of a cell.
    private Task EachAsync<T>(IEnumerable<T> cells, Func<T, Task> work) =>
        Parallel.ForEachAsync(cells, new ParallelOptions { MaxDegreeOfParallelism = jobs + 1 }, async (cell, _) =>
        {
            try
            {
                await work(cell);
            }
            catch (NodeProcessException e)
            {
                Interlocked.Increment(ref _errors);
                Console.WriteLine($"! {e.Message}");
            }
        });
}
