using System.CommandLine;
using ActorUdp.Cli.Console;
using ActorUdp.Judge.Events;
using ActorUdp.Judge.Results;
using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge;

/// <summary><c>actorudp parity --simulated</c>: chooses the cells.</summary>
internal static class JudgeCommand
{
    private const int UsualRandomCells = 20;

    private static readonly Option<string> _cell = new("--cell")
    {
        Description =
            "Runs one cell with one seed, and prints both stories. It judges nothing. Example: accounts/rebalance,crash+tcp.",
        HelpName = "CELL",
    };

    private static readonly Option<string[]> _only = new("--only")
    {
        Description = "Runs only the cells of the table that fit. Examples: accounts, '*/crash'. Can be repeated.",
        HelpName = "PATTERN",
    };

    private static readonly Option<string> _family =
        new Option<string>("--events") { Description = "The events of random cells." }
            .AcceptOnlyFromAmong([.. Event.Families.Keys]);

    private static readonly Option<string> _choice = new Option<string>("--choice")
    {
        Description = "Runs the table of a setting that is off by default, instead of that of the defaults.",
    }.AcceptOnlyFromAmong([.. Circumstance.Choices.Select(choice => choice.Name)]);

    private static readonly Option<int?> _random =
        Number("--random", $"Runs only so many random cells. The whole table has {UsualRandomCells}.", 1);
    private static readonly Option<int?> _seed =
        Number("--seed", "The seed of --cell, or of the first random cell. Default: 1.", 0);
    private static readonly Option<int?> _jobs =
        Number("--jobs", "The number of processes. Default: the number of processors.", 1);
    private static readonly Option<bool> _quick = Flag("--quick", "Runs only a cell for each fault that was ever found.");
    private static readonly Option<bool> _log = Flag("--log", "With --cell, also prints the nodes' logs.");
    private static readonly Option<bool> _update =
        Flag("--update", "Writes the figures into the committed table, instead of comparing.");
    private static readonly Option<bool> _reuse =
        Flag("--reuse-akka", "Takes the figures of Akka alone from earlier calls, if there are any.");
    private static readonly Option<bool> _calibrate =
        Flag("--calibrate", "Judges Akka alone against itself, and prints the tolerances.");

    public static async Task<int> RunAsync(string[] args)
    {
        var parity = new Command(
            "parity", "Runs ordinary applications under the same trouble with ActorUdp and with Akka alone, in virtual time. "
                + "The exit code is 1 if a cell is worse than with Akka alone, or than in the committed table.")
        {
            Flag("--simulated", "Selects this comparison, instead of that with real processes."),
            _quick, _only, _choice, _random, _family, _cell, _seed, _log, _update, _reuse, _calibrate, _jobs,
        };
        parity.SetAction(parsed => parsed.GetValue(_cell) is { } cell ? TellAsync(cell, parsed) : JudgeAsync(parsed));
        var parsed = new Command("actorudp") { parity, new System.CommandLine.Help.HelpOption() }.Parse(args);
        try
        {
            var code = await parsed.InvokeAsync(
                new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
            return parsed.Errors.Count > 0 ? ExitCode.Usage : code;
        }
        catch (FormatException e)
        {
            await Console.Error.WriteLineAsync($"actorudp: {e.Message}");
            return ExitCode.Usage;
        }
    }

    private static async Task<int> TellAsync(string cellName, ParseResult parsed)
    {
        var cell = Cell.Parse(cellName).With(ChoiceOf(parsed));
        var seed = parsed.GetValue(_seed) ?? 1;
        var ours = await TellSideAsync("ActorUdp", isAkkaAlone: false);
        var akka = await TellSideAsync("Akka alone, over simulated TCP", isAkkaAlone: true);
        Console.WriteLine(Table.Format(cell, ours, akka));
        return ExitCode.Success;

        async Task<Figures> TellSideAsync(string name, bool isAkkaAlone)
        {
            Console.WriteLine($"== {name}, seed {seed}");
            var (figures, story) = await new Run(cell, seed, isAkkaAlone)
                .PerformAsync(parsed.GetValue(_log) ? Console.WriteLine : null);
            Console.WriteLine($"{story}\n");
            return figures;
        }
    }

    private static async Task<int> JudgeAsync(ParseResult parsed)
    {
        var jobs = parsed.GetValue(_jobs) ?? Environment.ProcessorCount;
        var choice = ChoiceOf(parsed);
        var isUpdate = parsed.GetValue(_update);
        var isCalibration = parsed.GetValue(_calibrate);
        if (isUpdate && isCalibration)
            throw new FormatException("--calibrate doesn't run ActorUdp, so it can't --update the table");
        if (choice is not null && parsed.GetValue(_quick))
            throw new FormatException("--quick has its own cells, so it can't run the table of a --choice");

        var table = new Table(choice);
        var cells = CellsOf(parsed, table);
        var known = isCalibration ? [] : Files.Known();
        using var workers = new Workers(jobs, parsed.GetValue(_reuse));
        var runner = new CellRunner(workers, isUpdate || isCalibration ? null : table, known)
        {
            IsCalibration = isCalibration,
            TrustsTable = parsed.GetValue(_quick),
        };
        var report = new Report(runner, known, jobs);
        Console.WriteLine(
            $"Each figure is {(isCalibration ? "Akka alone with other seeds" : "ActorUdp")}/Akka alone over simulated TCP. "
                + "Outcomes that are 0 on both sides are left out.");
        await report.JudgeAsync(cells.Select(cell => (cell, cell.FirstSeed)), CellRunner.UsualSeeds);
        report.JudgeColumns();
        if (isUpdate)
            table.Update(report.Results);

        var isWholeTable = choice is null && !isCalibration && cells.Length == table.Cells.Count();
        var events = parsed.GetValue(_family) is { } family ? Event.Families[family] : Event.All;
        var seeds = Enumerable.Range(
            parsed.GetValue(_seed) ?? 1, parsed.GetValue(_random) ?? (isWholeTable ? UsualRandomCells : 0));
        await report.JudgeAsync(seeds.Select(seed => (Cell.Draw(seed, events).With(choice), seed)), fewestSeeds: 1);
        if (isCalibration)
            report.PrintTolerances();
        return report.Conclude();
    }

    private static Circumstance? ChoiceOf(ParseResult parsed) =>
        Array.Find(Circumstance.Choices, one => one.Name == parsed.GetValue(_choice));

    private static Cell[] CellsOf(ParseResult parsed, Table table)
    {
        if (parsed.GetValue(_random) is not null)
            return [];
        Cell[] cells = [.. parsed.GetValue(_quick) ? Files.Faults() : table.Cells];
        if (parsed.GetValue(_only) is not [_, ..] patterns)
            return cells;
        if (Array.Find(patterns, pattern => !cells.Any(cell => cell.Fits(pattern))) is { } unused)
            throw new FormatException($"no cell of the table fits '{unused}'; examples: accounts, '*/crash', accounts/crash");
        return Array.FindAll(cells, cell => patterns.Any(pattern => cell.Fits(pattern)));
    }

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    private static Option<int?> Number(string name, string description, int minimum)
    {
        const int Maximum = 1_000_000_000;
        var option = new Option<int?>(name) { Description = description, HelpName = "N" };
        option.CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (int.TryParse(text, out var number) && number >= minimum && number <= Maximum)
                return number;
            result.AddError($"invalid value '{text}' for {name}; write a number from {minimum} to {Maximum}");
            return null;
        };
        return option;
    }
}
