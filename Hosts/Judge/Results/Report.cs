using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Judge.Events;
using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>Judges many cells, and prints the results.</summary>
internal sealed class Report(CellRunner runner, int jobs)
{
    private readonly ConcurrentQueue<CellResult> _results = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private int _errors;

    public IReadOnlyCollection<CellResult> Results => _results;

    /// <summary>Prints each cell as soon as it is judged.</summary>
    public Task JudgeAsync(IEnumerable<(Cell Cell, int FirstSeed)> cells, int seeds) => EachAsync(cells, async one =>
    {
        var result = await runner.JudgeAsync(one.Cell, one.FirstSeed, seeds);
        _results.Enqueue(result);
        Console.WriteLine(result);
    });

    /// <summary>Prints the tolerance with which Akka alone would pass against itself in all cells.</summary>
    public async Task CalibrateAsync(IEnumerable<Cell> cells)
    {
        ConcurrentQueue<Figures> all = [];
        await EachAsync(cells, async cell => all.Enqueue(await runner.CalibrateAsync(cell)));
        foreach (var outcome in Outcomes.All)
        {
            var needed = Outcomes.Format(all.Select(cell => cell[outcome]).DefaultIfEmpty().Max());
            Console.WriteLine($"{outcome.Name(),-15} needs {needed,4}, and has {Outcomes.Format(Tolerance.Of(outcome))}");
        }
    }

    /// <summary>Prints the grid and the known cells.</summary>
    /// <returns>The exit code.</returns>
    public int Conclude()
    {
        PrintGrid();
        foreach (var (line, count) in _results.SelectMany(result => result.Known).CountBy(line => line))
            Console.WriteLine($"known, in {count} cells: {line.Pattern}: {line.Reason}");
        var worse = _results.Count(result => result.Sign == '!');
        Console.WriteLine($"{_results.Count} cells in {Human.Duration(_watch.Elapsed)}: {Count('+')} better (+), {Count('=')} the same (=), "
            + $"{Count('k')} known (k), {worse} worse (!){(_errors > 0 ? $"; {_errors} more didn't finish" : "")}.");
        return worse + _errors == 0 ? ExitCode.Success : ExitCode.Failure;

        int Count(char sign) => _results.Count(result => result.Sign == sign);
    }

    private void PrintGrid()
    {
        var signs = _results.DistinctBy(result => result.Cell.Name).ToDictionary(result => result.Cell.Name, result => result.Sign);
        var columns = Array.FindAll(Event.All, happening => happening.IsColumn);
        var rows = Application.All.Where(application => columns.All(column => signs.ContainsKey(NameOf(application, column)))).ToList();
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
