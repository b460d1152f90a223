using ActorUdp.Remote.Statistics;

namespace ActorUdp.Specs.Remote.Statistics;

/// <summary>The rule for requests that fail much more often than before, with drawn requests.</summary>
public sealed class FailureTrendSpec
{
    private readonly Random _random = new((int)SpecSeed.Value);
    private FailureTrend _trend = new();
    private long _second;

    [Theory]
    [InlineData(0.001)]
    [InlineData(0.02)]
    [InlineData(0.1)]
    [InlineData(0.5)]
    [InlineData(0.9)]
    [InlineData(1)]
    public void A_steady_share_is_no_problem_at_any_rate_and_age(double share)
    {
        for (var node = 0; node < 30; node++)
        {
            _trend = new();
            for (var phase = 0; phase < 20; phase++)
                Assert.Equal(0, Run(_random.Next(1, 60), perSecond: Math.Pow(10, (3 * _random.NextDouble()) - 1), share));
        }
    }

    [Fact]
    public void A_share_that_doubles_and_single_batches_of_failures_are_no_problem()
    {
        Run(seconds: 120, perSecond: 50, share: 0.05);
        for (var phase = 0; phase < 50; phase++)
        {
            Assert.Equal(0, Run(seconds: 60, perSecond: 50, share: 0.05 * _random.Next(1, 3)));
            Assert.Equal(0, Run(seconds: 1, perSecond: 500, share: 1));
        }
    }

    [Theory]
    [InlineData(100, 0, 0.9, 5)]
    [InlineData(100, 0, 0.2, 10)]
    [InlineData(100, 0.3, 0.9, 6)]
    [InlineData(100, 0.5, 1, 5)]
    [InlineData(1, 0, 0.9, 40)]
    public void A_much_higher_share_is_a_problem_while_it_lasts(double perSecond, double usual, double raised, int seconds)
    {
        Run(seconds: 600, perSecond, usual);

        Run(seconds, perSecond, raised);

        Assert.Equal(1_800, Run(seconds: 1_800, perSecond, raised));
        Assert.InRange(Read()!.Value.Usual, usual - 0.05, usual + 0.05);
        Run(seconds: 2 * seconds, perSecond, usual);
        Assert.Equal(0, Run(seconds: 600, perSecond, usual));
    }

    [Theory]
    [InlineData(0.25, false)]
    [InlineData(1, true)]
    public void After_an_hour_a_raised_share_is_usual_unless_most_requests_fail(double raised, bool stays)
    {
        Run(seconds: 60, perSecond: 20, share: 0);

        Run(seconds: 3_700, perSecond: 20, raised);

        Assert.Equal(stays ? 600 : 0, Run(seconds: 600, perSecond: 20, raised));
    }

    [Fact]
    public void The_problem_ends_a_minute_after_the_last_failure()
    {
        Run(seconds: 60, perSecond: 20, share: 0);
        Run(seconds: 10, perSecond: 20, share: 1);

        Assert.InRange(Run(seconds: 100, perSecond: 0, share: 0), 55, 60);
    }

    [Fact]
    public void Local_actors_leave_room_for_other_recipients_and_idle_ones_are_forgotten()
    {
        var trends = new FailureTrends();
        var kept = Enumerable.Range(0, FailureTrends.Maximum)
            .Count(number => Of($"{number}", isLocal: true, second: 0) is not null);

        Assert.Equal(FailureTrends.Maximum / 2, kept);
        Assert.NotNull(Of("orders", isLocal: false, second: 0));
        Assert.NotNull(Of("later", isLocal: true, second: 700));

        FailureTrend? Of(string recipient, bool isLocal, long second) =>
            trends.Of(new("Order", recipient, "a:1"), isLocal, second * MonotonicNanos.PerSecond);
    }

    private (double Lately, double Usual)? Read() => _trend.Read(_second * MonotonicNanos.PerSecond);

    /// <returns>After how many of the seconds there was a problem.</returns>
    private int Run(int seconds, double perSecond, double share)
    {
        var problems = 0;
        for (var end = _second + seconds; _second < end;)
        {
            for (var left = (int)(perSecond + _random.NextDouble()); left > 0; left--)
                _trend.Add(hasFailed: _random.NextDouble() < share, trials: 1, _second * MonotonicNanos.PerSecond);
            _second++;
            problems += Read() is null ? 0 : 1;
        }
        return problems;
    }
}
