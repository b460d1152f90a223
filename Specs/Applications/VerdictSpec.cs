using ActorUdp.TestKit;
using ActorUdp.TestKit.Comparisons;

namespace ActorUdp.Specs.Applications;

/// <summary>When a comparison calls a difference one.</summary>
public sealed class VerdictSpec
{
    [Theory]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 0, 1, 0 }, new double[] { 300, 350, 900 }, true)]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 10, 20, 30 }, new double[] { 40, 50, 60 }, false)]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 0, 0, 0 }, new double[] { 0, 400, 400 }, true)]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 0, 0, 0 }, new double[] { 0, 2, 1 }, false)]
    [InlineData(ComparedOutcome.LongestOutage, new double[] { 45, 52, 47 }, new double[] { 50, 214, 44 }, true)]
    [InlineData(ComparedOutcome.LongestOutage, new double[] { 8, 14, 9 }, new double[] { 16, 13, 18 }, false)]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 100, 100, 100 }, new double[] { 105, 105, 105 }, false)]
    [InlineData(ComparedOutcome.TimeToStop, new[] { 1.3, 1.4, 1.3 }, new[] { 3.1, 3.1, 3.1 }, true)]
    [InlineData(ComparedOutcome.RanTwice, new double[] { 0, 0, 0 }, new double[] { 0, 1, 0 }, true)]
    public void The_rule_is_the_same_for_both_sides(ComparedOutcome outcome, double[] lower, double[] higher, bool differ)
    {
        Assert.Equal(differ ? ComparisonVerdict.Worse : ComparisonVerdict.NoDifference, VerdictOf(higher, lower));
        Assert.Equal(differ ? ComparisonVerdict.Better : ComparisonVerdict.NoDifference, VerdictOf(lower, higher));

        ComparisonVerdict VerdictOf(double[] own, double[] reference) =>
            new ComparisonCell(default, outcome, "", own, reference).Verdict;
    }

    [Theory]
    [InlineData(new double[] { 20, 20, 0 }, new double[] { 0, 0, 0 }, "worse in 2 of 3 seeds", ComparisonVerdict.Worse)]
    [InlineData(new double[] { 0, 0, 0 }, new double[] { 0, 214, 0 }, "better in 1 of 3 seeds", ComparisonVerdict.Better)]
    [InlineData(
        new double[] { 20, 0, 0 }, new double[] { 0, 214, 0 }, "worse in 1 and better in 1 of 3 seeds", ComparisonVerdict.Worse)]
    [InlineData(new double[] { 20, 21, 22 }, new double[] { 0, 0, 0 }, "worse", ComparisonVerdict.Worse)]
    public void A_cell_says_in_how_many_seeds_it_differs(double[] own, double[] reference, string text, ComparisonVerdict verdict)
    {
        var cell = new ComparisonCell(default, ComparedOutcome.LongestOutage, "", own, reference);

        Assert.EndsWith($", {text}", $"{cell}", StringComparison.Ordinal);
        Assert.Equal(verdict, cell.Verdict);
    }

    /// <summary>The first column has 5 failed requests, and its slowest answer takes 20 s.</summary>
    [Theory]
    [InlineData(new double[] { 900, 900, 900 }, 0, "no difference")]
    [InlineData(new double[] { 5, 900, 0 }, 0, "better in 2 of 3 seeds")]
    [InlineData(new double[] { 5, 5, 5 }, 0, "better")]
    [InlineData(new double[] { 900, 900, 900 }, 90, "worse")]
    public void The_slowest_answer_is_not_better_where_more_requests_fail(double[] failed, double slowest, string text)
    {
        var result = new ComparisonResult(
        [
            .. failed.Select((_, seed) => RunOf("first", seed, failed: 5, slowest: 20)),
            .. failed.Select((count, seed) => RunOf("second", seed, count, slowest)),
        ]);

        Assert.EndsWith($", {text}", $"{result[default, ComparedOutcome.SlowestAnswer, "second"]}", StringComparison.Ordinal);

        static RunResult RunOf(string column, int seed, double failed, double slowest) => new(default, new(column, ""), seed)
        {
            Figures = new() { [ComparedOutcome.FailedRequests] = failed, [ComparedOutcome.SlowestAnswer] = slowest },
            Victims = [],
            Duration = 0,
            Events = [],
            Requests = [],
            Notes = [],
            Warnings = [],
        };
    }

    /// <summary>Each letter is a request, one in a second. An <c>x</c> times out after 5 s.</summary>
    [Theory]
    [InlineData(".x.......", 1)]
    [InlineData(".xxxxxx..", 6)]
    [InlineData(".x..x..x.", 7)]
    [InlineData(".x......x.", 2)]
    [InlineData(".x", 5)]
    public void A_failure_only_lasts_until_the_application_works_again(string requests, int seconds)
    {
        var outcomes = requests.Select((letter, second) =>
            (TimeSpan.FromSeconds(second), TimeSpan.FromSeconds(letter == 'x' ? second + 5 : second), letter == 'x'));

        Assert.Equal(seconds, FailureSpans.Of(outcomes).Sum(span => (span.To - span.From).TotalSeconds));
    }
}
