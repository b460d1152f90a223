using System.Globalization;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>The texts that the table and the page have in common.</summary>
internal static class Words
{
    private const string LaterStop =
        "With ActorUdp, a node can stop later, because it waits for its last messages (actor-udp.lossless-hand-off).";

    public static string Of(ComparedFault fault) => fault switch
    {
        ComparedFault.SilentMachine => "Silent machine",
        ComparedFault.CrashAndRestart => "Crash and restart",
        ComparedFault.LongPartition => "Long partition",
        _ => $"{fault}",
    };

    public static string Of(ComparedOutcome outcome) => outcome switch
    {
        ComparedOutcome.FailedRequests => "failed requests",
        ComparedOutcome.LongestOutage => "longest outage",
        ComparedOutcome.SlowestAnswer => "slowest answer",
        ComparedOutcome.DiscardedMessages => "discarded messages",
        ComparedOutcome.TimeToStop => "time to stop",
        _ => "actors that ran twice",
    };

    public static string Of(ComparisonVerdict verdict) => verdict switch
    {
        ComparisonVerdict.Better => "better",
        ComparisonVerdict.Worse => "worse",
        _ => "no difference",
    };

    /// <summary>The verdict, and in how many seeds it holds if they disagree.</summary>
    public static string VerdictOf(ComparisonCell cell)
    {
        var seeds = cell.Values.Count;
        return (cell.WorseSeeds, cell.BetterSeeds) switch
        {
            ( > 0 and var worse, > 0 and var better) => $"worse in {worse} and better in {better} of {seeds} seeds",
            var (worse, better) when worse + better is var count and > 0 && count < seeds =>
                $"{Of(cell.Verdict)} in {count} of {seeds} seeds",
            _ => Of(cell.Verdict),
        };
    }

    /// <summary>The result of a column, in one sentence.</summary>
    public static string SummaryOf(ComparisonResult result, string column)
    {
        var verdicts = result.Cells.Where(cell => cell.Column == column).ToLookup(cell => cell.Verdict);
        return $"{column} is better than {result.Columns[0]} in {verdicts[ComparisonVerdict.Better].Count()} "
            + $"of {verdicts.Sum(cells => cells.Count())} rows, and worse in {verdicts[ComparisonVerdict.Worse].Count()}.";
    }

    /// <summary>The rows in which a column differs: first the worse ones, then the better ones.</summary>
    public static IEnumerable<ComparisonCell> DifferencesOf(ComparisonResult result, string column) => result.Cells
        .Where(cell => cell.Column == column && cell.Verdict != ComparisonVerdict.NoDifference)
        .OrderBy(cell => cell.Verdict == ComparisonVerdict.Better);

    /// <summary>A row that differs, with the figures of both sides.</summary>
    public static string DifferenceOf(ComparisonResult result, ComparisonCell cell)
    {
        var reference = result[cell.Fault, cell.Outcome, result.Columns[0]];
        return $"{Of(cell.Fault)}, {Of(cell.Outcome)}: {FigureOf(cell)} instead of {FigureOf(reference)}, {VerdictOf(cell)}";
    }

    /// <summary>Names runs by their fault, column and seeds.</summary>
    public static string PlacesOf(IEnumerable<RunResult> runs) => string.Join("; ", runs
        .GroupBy(run => (run.Fault, run.Column.Name), run => run.Seed)
        .Select(seeds => $"{Of(seeds.Key.Fault)}, {seeds.Key.Name}, seed {string.Join(", ", seeds)}"));

    /// <summary>The fault, with the nodes that it hits.</summary>
    public static string HeadingOf(RunResult run) => $"{Of(run.Fault)} of "
        + (run.Fault == ComparedFault.Deployment ? string.Join(", ", run.Victims) : run.Victims[0]);

    /// <summary>The median, and the range of the seeds if they differ.</summary>
    public static string FigureOf(ComparisonCell cell)
    {
        var isTime = cell.Outcome is ComparedOutcome.LongestOutage or ComparedOutcome.SlowestAnswer or ComparedOutcome.TimeToStop;
        var format = isTime ? "0.0" : "0.#";
        var median = cell.Median.ToString(format, CultureInfo.InvariantCulture) + (isTime ? " s" : "");
        var least = cell.Values.Min().ToString(format, CultureInfo.InvariantCulture);
        var most = cell.Values.Max().ToString(format, CultureInfo.InvariantCulture);
        return least == most ? median : $"{median} ({least} to {most})";
    }

    /// <summary>How to read the table, in sentences.</summary>
    public static string[] ExplanationOf(ComparisonResult result)
    {
        var seeds = result.Cells[0].Values.Count;
        return
        [
            seeds == 1
                ? "Each figure is from a single seed, so a difference may be chance."
                : $"Each figure is the median of {seeds} seeds, with their range.",
            $"The verdicts compare with '{result.Columns[0]}'. \"No difference\" means that it is small, "
                + "or that the seeds differ as much.",
            "A single seed has a verdict of its own if one side has over three times as much harm as the other, "
                + "and more than a little.",
            "Each attempt counts as a request. In an outage, requests fail, or take over a second longer than usual.",
            .. StopsLater(result) ? [LaterStop] : Array.Empty<string>(),
            "Discarded messages are dead letters, and messages to a node that has ended, or across a long partition. "
                + "Those in mailboxes don't count, and neither do those that Akka's singleton proxy drops from a full buffer.",
            "Dead letters that also come without a fault only count where they clearly exceed their usual rate.",
            "Time is virtual, and TCP is simulated. So these aren't measurements of DotNetty, "
                + "and they say nothing about throughput.",
        ];
    }

    private static bool StopsLater(ComparisonResult result) =>
        result.Runs[0].Column.IsAkkaAlone && result.Worse.Any(cell => cell.Outcome == ComparedOutcome.TimeToStop);
}
