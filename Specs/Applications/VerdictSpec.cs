using ActorUdp.TestKit;

namespace ActorUdp.Specs.Applications;

/// <summary>When a comparison calls a difference one.</summary>
public sealed class VerdictSpec
{
    [Theory]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 0, 1, 0 }, new double[] { 300, 350, 900 }, true)]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 10, 20, 30 }, new double[] { 40, 50, 60 }, false)]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 0, 0, 0 }, new double[] { 0, 400, 400 }, false)]
    [InlineData(ComparedOutcome.FailedRequests, new double[] { 100, 100, 100 }, new double[] { 105, 105, 105 }, false)]
    [InlineData(ComparedOutcome.TimeToStop, new[] { 1.3, 1.4, 1.3 }, new[] { 3.1, 3.1, 3.1 }, true)]
    [InlineData(ComparedOutcome.RanTwice, new double[] { 0, 0, 0 }, new double[] { 0, 1, 0 }, true)]
    public void The_rule_is_the_same_for_both_sides(ComparedOutcome outcome, double[] lower, double[] higher, bool differ)
    {
        Assert.Equal(differ ? ComparisonVerdict.Worse : ComparisonVerdict.NoDifference, VerdictOf(higher, lower));
        Assert.Equal(differ ? ComparisonVerdict.Better : ComparisonVerdict.NoDifference, VerdictOf(lower, higher));

        ComparisonVerdict VerdictOf(double[] own, double[] reference) => new ComparisonCell(default, outcome, "", own, reference).Verdict;
    }
}
