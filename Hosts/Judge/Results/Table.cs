using System.Globalization;
using System.Text.RegularExpressions;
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

    public static KnownCell[] Known() => [.. LinesOf("known.txt").Select(KnownCell.Parse)];
}

/// <summary>
/// The figures of some cells, as they were committed. A line has the outcomes that aren't 0, as ActorUdp/Akka alone.
/// </summary>
/// <param name="choice">The setting that all its cells have; null: the table of the defaults.</param>
internal sealed partial class Table(Circumstance? choice)
{
    private readonly Dictionary<string, string> _lines = Read(NameOf(choice));

    public IEnumerable<Cell> Cells => choice switch
    {
        null => OfDefaults,
        _ when choice == Circumstance.Waiting => OfDefaults.Where(MovesActors).Select(cell => cell.With(choice)),
        _ => Cell.GridOf(choice),
    };

    private static IEnumerable<Cell> OfDefaults => Cell.Grid.UnionBy(Files.Faults(), cell => cell.Name);

    public static string Format(Cell cell, Figures ours, Figures akka)
    {
        var figures =
            from outcome in Outcomes.All
            where ours[outcome] + akka[outcome] > 0
            select $"{outcome.Name()}={Outcomes.Format(ours[outcome])}/{Outcomes.Format(akka[outcome])}";
        return $"{cell.Name,-30} {string.Join(' ', figures)}".TrimEnd();
    }

    /// <returns>Null if the table lacks the cell.</returns>
    public Comparison? Find(Cell cell)
    {
        if (!_lines.TryGetValue(cell.Name, out var line))
            return null;
        var figures = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..]
            .Select(figure => figure.Split('=', '/'))
            .ToDictionary(parts => Outcomes.Parse(parts[0]), parts => parts[1..]);
        return new([Side(0)], [Side(1)]);

        Figures Side(int side) => Figures.Of(
            outcome => figures.TryGetValue(outcome, out var sides) ? double.Parse(sides[side], CultureInfo.InvariantCulture) : 0);
    }

    /// <summary>Replaces the lines of some cells, and drops those of cells that are no longer in the table.</summary>
    public void Update(IEnumerable<CellResult> results)
    {
        foreach (var result in results)
            _lines[result.Cell.Name] = Format(result.Cell, result.Comparison.Ours, result.Comparison.Akka);
        var options = choice is null ? "--update" : $"--choice {choice.Name} --update";
        var head = $"# `./actorudp parity --simulated {options}` writes this file. Each figure is ActorUdp/Akka alone.";
        var lines = Cells.Select(cell => _lines.GetValueOrDefault(cell.Name)).OfType<string>();
        File.WriteAllLines(Files.PathOf(NameOf(choice)), lines.Prepend(head));
        Console.WriteLine($"{NameOf(choice)} now has these figures, also the worse ones.");
    }

    private static bool MovesActors(Cell cell) =>
        cell.Events.Any(one => one.Name is "deployment" or "rebalance" or "slow-journal" or "scale-down" or "shutdown");

    /// <exception cref="FormatException">The file is damaged, for example by a merge.</exception>
    private static Dictionary<string, string> Read(string name)
    {
        Dictionary<string, string> lines = [];
        foreach (var line in File.Exists(Files.PathOf(name)) ? Files.LinesOf(name) : [])
        {
            if (!Line().IsMatch(line) || !lines.TryAdd(line.Split(' ')[0], line))
                throw new FormatException($"{name} has '{line}'; each cell needs one line, such as: accounts/crash lost=84/83");
        }
        return lines;
    }

    [GeneratedRegex(@"^\S+/\S+( +[a-z-]+=\d+(\.\d)?/\d+(\.\d)?)*$")]
    private static partial Regex Line();

    private static string NameOf(Circumstance? choice) => choice is null ? "table.txt" : $"table-{choice.Name}.txt";
}
