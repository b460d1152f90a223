using System.Globalization;
using ActorUdp.Harness;
using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>The committed files beside this program's source. In each, <c>#</c> begins a comment.</summary>
internal static class Files
{
    public static string PathOf(string name) => Path.Combine(Repository.Folder, "Hosts", "Judge", name);

    public static IEnumerable<string> LinesOf(string name) =>
        File.ReadLines(PathOf(name)).Select(line => line.Split('#')[0].Trim()).Where(line => line.Length > 0);

    /// <summary>A cell for each fault that was ever found.</summary>
    public static IEnumerable<Cell> Faults() => LinesOf("faults.txt").Distinct().Select(Cell.Parse);
}

/// <summary>The figures of each cell, as they were committed. A line has the outcomes that aren't 0, as ActorUdp/Akka alone.</summary>
internal sealed class Table
{
    private const string Name = "table.txt";
    private const string Head = "# `./actorudp parity --simulated --update` writes this file. Each figure is ActorUdp/Akka alone.";

    private readonly Dictionary<string, string> _lines = Files.LinesOf(Name).ToDictionary(line => line.Split(' ')[0]);

    public static string Format(Cell cell, Figures ours, Figures akka)
    {
        var figures =
            from outcome in Outcomes.All
            where ours[outcome] + akka[outcome] > 0
            select $"{outcome.Name()}={Outcomes.Format(ours[outcome])}/{Outcomes.Format(akka[outcome])}";
        return $"{cell.Name,-30} {string.Join(' ', figures)}".TrimEnd();
    }

    /// <summary>ActorUdp's figures; null if the table lacks the cell.</summary>
    public Figures? Find(Cell cell)
    {
        if (!_lines.TryGetValue(cell.Name, out var line))
            return null;
        var values = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..]
            .Select(figure => figure.Split('=', '/'))
            .ToDictionary(parts => Outcomes.Parse(parts[0]), parts => double.Parse(parts[1], CultureInfo.InvariantCulture));
        return Figures.Of(values.GetValueOrDefault);
    }

    /// <summary>Replaces the lines of some cells, and drops those of cells that are no longer in the table.</summary>
    public void Update(IEnumerable<CellResult> results, IEnumerable<Cell> all)
    {
        foreach (var result in results)
            _lines[result.Cell.Name] = Format(result.Cell, result.Comparison.Ours, result.Comparison.Akka);
        File.WriteAllLines(Files.PathOf(Name), all.Select(cell => _lines.GetValueOrDefault(cell.Name)).OfType<string>().Prepend(Head));
    }
}
