using ActorUdp.TestKit.Comparisons;
using ActorUdp.TestKit.Outcomes;

namespace ActorUdp.TestKit;

/// <summary>What the users of an application notice of a fault. Less is better.</summary>
public enum ComparedOutcome
{
    /// <summary>
    /// HTTP requests with an exception, or with the status 408, 429 or 500 and above. Also calls of <c>Ask</c> that throw.
    /// </summary>
    FailedRequests,

    /// <summary>The most seconds in a row in which some requests failed, or waited for longer than a second.</summary>
    LongestOutage,

    /// <summary>
    /// The most seconds until a request was answered. Failed requests don't count, so a seed with more of them is never better.
    /// </summary>
    SlowestAnswer,

    /// <summary>
    /// Messages of the application that became dead letters, or were sent to a node that had ended, or across a long partition.
    /// The dead letters that it also has without a fault don't count.
    /// </summary>
    DiscardedMessages,

    /// <summary>The most seconds from SIGTERM until a node had ended. Only a deployment has it.</summary>
    TimeToStop,

    /// <summary>How often an entity or a singleton started while it still ran on another node.</summary>
    RanTwice,
}

/// <summary>How a column fares, compared with the first one.</summary>
public enum ComparisonVerdict
{
    /// <summary>
    /// The seeds differ as much as the columns, or the difference is small. The first column has this verdict, too.
    /// </summary>
    NoDifference,

    /// <summary>Some or all seeds are clearly better than in the first column, and none is worse.</summary>
    Better,

    /// <summary>At least one seed is clearly worse than in the first column.</summary>
    Worse,
}

/// <summary>One outcome of one fault, in one column.</summary>
public sealed class ComparisonCell
{
    // A single seed has no spread to compare with, so it needs a difference that chance hardly causes.
    private const double FactorOfOneSeed = 3;

    /// <param name="fault">The fault.</param>
    /// <param name="outcome">The outcome.</param>
    /// <param name="column">The name of the column.</param>
    /// <param name="values">One for each seed.</param>
    /// <param name="reference">Those of the first column.</param>
    /// <param name="incomplete">The indexes of the seeds whose values may lack harm, so that they can't be better.</param>
    internal ComparisonCell(
        ComparedFault fault, ComparedOutcome outcome, string column, double[] values,
        double[] reference, int[]? incomplete = null)
    {
        Fault = fault;
        Outcome = outcome;
        Column = column;
        Values = values;
        Median = MedianOf(values);
        WorseSeeds = Exceeding(values, reference).Count();
        BetterSeeds = Exceeding(reference, values).Except(incomplete ?? []).Count();
        if (WorseSeeds > 0)
            Verdict = ComparisonVerdict.Worse;
        else if (BetterSeeds > 0)
            Verdict = ComparisonVerdict.Better;
    }

    /// <summary>The fault.</summary>
    public ComparedFault Fault { get; }

    /// <summary>The outcome.</summary>
    public ComparedOutcome Outcome { get; }

    /// <summary>The name of the column.</summary>
    public string Column { get; }

    /// <summary>A count or seconds, for each seed.</summary>
    public IReadOnlyList<double> Values { get; }

    /// <summary>The median of the <see cref="Values"/>.</summary>
    public double Median { get; }

    /// <summary>How it compares with the first column.</summary>
    public ComparisonVerdict Verdict { get; }

    /// <summary>In how many seeds it is clearly worse than the first column.</summary>
    public int WorseSeeds { get; }

    /// <summary>In how many seeds it is clearly better than the first column.</summary>
    public int BetterSeeds { get; }

    private double Allowed => Outcome switch
    {
        ComparedOutcome.FailedRequests => Tolerance.OfRequests,
        ComparedOutcome.DiscardedMessages => Tolerance.OfMessages,
        ComparedOutcome.TimeToStop => Tolerance.OfShutdowns,
        ComparedOutcome.RanTwice => 0,
        _ => Tolerance.OfWaits,
    };

    /// <summary>All of it, in one line.</summary>
    public override string ToString() =>
        $"{Words.Of(Fault)}, {Words.Of(Outcome)}, {Column}: {Words.FigureOf(this)}, {Words.VerdictOf(this)}";

    private static double MedianOf(double[] values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    // The rule is the same for both sides. A single seed must exceed the other side's run with that seed, and its usual run.
    private IEnumerable<int> Exceeding(double[] higher, double[] lower)
    {
        var usual = MedianOf(lower);
        var seeds = Enumerable.Range(0, higher.Length);
        if (AllExceed(higher, lower))
            return seeds;
        return seeds.Where(seed => FarExceeds(higher[seed], Math.Max(lower[seed], usual)));
    }

    private bool AllExceed(double[] higher, double[] lower)
    {
        var gap = higher.Min() - lower.Max();
        var spread = Math.Min(higher.Max() - higher.Min(), lower.Max() - lower.Min());
        return gap > spread && Tolerance.Excess(higher.Min(), lower.Max()) > Allowed;
    }

    private bool FarExceeds(double higher, double lower) =>
        higher > FactorOfOneSeed * lower && Tolerance.Excess(higher, lower) > FactorOfOneSeed * Allowed;
}
