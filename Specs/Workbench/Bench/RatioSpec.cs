using ActorUdp.Workbench.Bench.Figures;

namespace ActorUdp.Specs.Workbench.Bench;

public class RatioSpec
{
    [Fact]
    public void What_slows_both_down_causes_no_error() => Assert.Equal(new Ratio(2, 0), Ratio.Of([200, 60, 140], [100, 30, 70]));

    [Fact]
    public void One_run_has_no_known_error() => Assert.Equal(new Ratio(2, null), Ratio.Of([200], [100]));

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void The_error_is_the_spread_of_repeated_measurements_also_if_neighbouring_runs_are_alike(int alike)
    {
        var random = new Random(1);
        Ratio[] ratios = [.. Enumerable.Range(0, 2_000).Select(_ => Ratio.Of(Runs(), Runs()))];

        var spread = Math.Sqrt(ratios.Average(ratio => Math.Pow(ratio.Value - 1, 2)));
        Assert.InRange(ratios.Average(ratio => ratio.Error!.Value) / spread, 0.9, 1.1);

        double[] Runs() =>
            [.. Enumerable.Range(0, 80 / alike).SelectMany(_ => Enumerable.Repeat(1 + random.NextDouble(), alike))];
    }
}
