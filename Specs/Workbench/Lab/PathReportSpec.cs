using ActorUdp.Workbench.Lab;

namespace ActorUdp.Specs.Workbench.Lab;

public class PathReportSpec
{
    [Fact]
    public void Figures_are_medians_over_the_runs()
    {
        var figures = TransportFigures.Of(
            [Run(70, p99: 9, recovery: 300), Run(10, p99: 5, recovery: 100), Run(50, p99: 70, recovery: 200)]);

        Assert.Equal(50, figures.GoodputBitsPerSecond);
        Assert.Equal(9, figures.Pings[0].BesideBulk.P99Ms);
        Assert.Equal(300, figures.Pings[0].BesideBulk.Answered);
        Assert.Equal(200, figures.RecoveryAfterCutMs);
    }

    [Fact]
    public void A_run_that_did_not_recover_is_not_averaged_away() =>
        Assert.Null(TransportFigures.Of([Run(10, recovery: 100), Run(10)]).RecoveryAfterCutMs);

    [Fact]
    public void Pings_are_held_against_the_idle_ones_and_one_packet_on_the_wire()
    {
        var holds = new PathReport(new LabPath(BitsPerSecond: 100_000_000), null!, null!, Run(100, p99: 75), Run(10));

        Assert.Equal((1.5 * 50) + 0.12112, holds.PingBesideBulkBoundMs, tolerance: 1e-6);
        Assert.True(holds.PingBesideBulkHolds);
        Assert.False((holds with { ActorUdp = Run(100, p99: 76) }).PingBesideBulkHolds);
        Assert.Equal(10, holds.GoodputRatio);
    }

    [Theory]
    [InlineData(10, 10, true, 0, 0, 0, true)]
    [InlineData(10, 9, true, 0, 0, 0, false)]
    [InlineData(10, 9, false, 0, 0, 0, true)]
    [InlineData(10, 11, false, 0, 0, 0, false)]
    [InlineData(10, 10, true, 1, 0, 0, false)]
    [InlineData(10, 10, true, 0, 1, 0, false)]
    [InlineData(10, 10, true, 0, 0, 1, false)]
    public void Delivery_is_right_when_nothing_is_lost_doubled_disordered_or_damaged(
        long accepted, long received, bool drained, long doubled, long disordered, long damaged, bool right) =>
        Assert.Equal(right, new Delivery(accepted, received, drained, doubled, disordered, damaged).IsRight);

    private static TransportFigures Run(double goodput, int p99 = 60, int? recovery = null) => new(
        [goodput], null, [new PingPair("control channel", new(100, 0, 1, 50, 50), new(100, 0, 1, p99, p99))],
        null, recovery, new Delivery(1, 1, true, 0, 0, 0), []);
}
