using System.Diagnostics;
using ActorUdp.Workbench.Lab.Acceptance;
using ActorUdp.Workbench.Lab.Messages;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.Workbench.Lab;

public class AkkaFiguresSpec
{
    [Fact]
    public void Figures_count_only_what_happened_between_two_looks()
    {
        var scenario = new AkkaScenario(new(BitsPerSecond: 200_000_000)) { Senders = 2, Flows = 2 };
        var from = LookAt(10, [500, 500, 0], [1_000, 1_000], new(1_000, 0, 900, 50));
        var to = LookAt(12, [660, 580, 0], [16_001_000, 8_001_000], new(2_000, 0, 930, 60));

        var figures = PeriodFigures.Between(from, to, new([], []), scenario);

        Assert.Equal([4e6, 8e6], figures.SendersBytesPerSecond);
        Assert.Equal([4e6, 8e6], figures.FlowsBytesPerSecond);
        Assert.Equal((0.48, 0.5, 0.04), (figures.ShareOfRate, figures.SlowestToFastest, figures.DroppedShare));
        Assert.Equal(1, figures.RatioToFairShare!.Value, tolerance: 0.01);
    }

    [Theory]
    [InlineData(36, 0, true)]
    [InlineData(36.1, 0, false)]
    [InlineData(1, 1, false)]
    public void A_policed_path_only_passes_if_all_requests_are_answered_in_time(double p99, int unanswered, bool holds)
    {
        var cell = AcceptanceTable.Rows.Single(row => row.Name == "policer").CellsOf(2).First();
        var figures = new PeriodFigures(0, 0.88, null, 0.06, [0], 1, [], new(1, unanswered, 1, p99, p99));

        var checks = cell.Judge(new AkkaReport(cell.Scenario, null!, null, new(PeriodFigures.Of([figures]), null), null));

        Assert.Equal(holds, checks.All(check => check.Holds == true));
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(50, true)]
    public void A_result_is_only_valid_if_the_machine_had_time_left(int idle, bool isValid)
    {
        var busy = new MachineTime(10 + idle, All: 300).BusyShareSince(new(10, All: 200));
        var figures = new PeriodFigures(0, 1, null, 0, [0], 1, [], new(1, 0, 1, 1, 1)) { BusyShare = busy };

        Assert.Equal(isValid, new AkkaReport(null!, null!, null, new(PeriodFigures.Of([figures]), null), null).IsValid);
    }

    [Theory]
    [InlineData(900, 0.5, true)]
    [InlineData(890, 0.5, false)]
    [InlineData(890, 0.95, null)]
    public void A_valid_path_needs_nine_tenths_of_the_rate_of_DotNetty(double rate, double busy, bool? holds)
    {
        var ours = new PeriodFigures(rate, 1, null, 0, [0], 1, [], new(1, 0, 1, 1, 1)) { BusyShare = busy };
        var rival = ours with { GoodputBytesPerSecond = 1_000 };

        var checks = AcceptanceTable.AgainstDotNetty(new(new(new()), null!, null, new(ours, null), new(rival, null)));

        Assert.Equal(holds, Assert.Single(checks).Holds);
    }

    private static Look LookAt(int second, long[] arrived, long[] flows, PacketCounts packets)
    {
        var at = second * Stopwatch.Frequency;
        return new Look(at, [new(at, arrived, 0, null, null)], new(at, flows), packets, at);
    }
}
