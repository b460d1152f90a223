using System.Globalization;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>The texts that the table and the page have in common.</summary>
internal static class Words
{
    private const string LaterStop = "With ActorUdp, a node stops later, because it waits for its last messages (actor-udp.lossless-hand-off).";

    public static string Of(ComparedFault fault) => fault == ComparedFault.SilentMachine ? "Silent machine" : $"{fault}";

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
            seeds == 1 ? "Each figure is from a single seed, so a difference may be chance." : $"Each figure is the median of {seeds} seeds, with their range.",
            $"The verdicts compare with '{result.Columns[0]}'. \"No difference\" means that it is small, or that the seeds differ as much.",
            "Each attempt counts as a request. In an outage, requests fail, or take over a second longer than usual.",
            .. StopsLater(result) ? [LaterStop] : Array.Empty<string>(),
            "Discarded messages are dead letters, and messages to a node that has ended. Those in its mailboxes don't count, and neither "
                + "do those that Akka's singleton proxy drops from a full buffer.",
            "Time is virtual, and TCP is simulated. So these aren't measurements of DotNetty, and they say nothing about throughput.",
        ];
    }

    private static bool StopsLater(ComparisonResult result) =>
        result.Runs[0].Column.IsAkkaAlone && result.Worse.Any(cell => cell.Outcome == ComparedOutcome.TimeToStop);
}
