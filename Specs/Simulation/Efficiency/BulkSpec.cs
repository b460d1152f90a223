namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>Goodput, control latency and retransmissions on a saturated bottleneck.</summary>
public class BulkSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(100, 1, 1, null)]
    [InlineData(100, 10, 1, null)]
    [InlineData(100, 20, 1, 5.0)]
    [InlineData(100, 20, 4, null)]
    [InlineData(10, 20, 1, null)]
    [InlineData(1_000, 2, 1, 3.5)]
    public void A_transfer_uses_ninety_percent_of_a_bottleneck_and_keeps_its_queue_short(
        double megabits, double milliseconds, double queue, double? packetsPerAcknowledgement)
    {
        for (var seed = 1; seed <= 2; seed++)
        {
            var run = new BulkRun(megabits, milliseconds, 0, queue, seed).Run(1).Mark().Run(2);
            if (seed == 1 && packetsPerAcknowledgement is { } packets)
                AssertAcknowledgementsCover(packets, run);
            run.Run(1);
            var datagram = 1_200 * 8 / (megabits * 1e3);
            Assert.True(run.Goodput >= 0.9, $"seed {seed}: {run}");
            var queued = Math.Max(milliseconds / 2 + 4 * datagram, 5);
            Assert.True(run.ControlRoundTrip(0.99) <= milliseconds + queued, $"seed {seed}: {run}");
            Assert.True(run.Overflow < 0.005, $"seed {seed}: {run}");
        }
    }

    /// <summary>The control message every 7.3 ms ends a flight. The spec above checks two paths with smaller flights.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Acknowledgements_cover_more_packets_when_more_are_in_flight() =>
        AssertAcknowledgementsCover(6, new BulkRun(1_000, 20, 0, 1, seed: 1).Run(1).Mark().Run(2));

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0.05, 0.8)]
    [InlineData(0.1, 0.7)]
    public void With_a_fixed_window_random_loss_costs_little_goodput_at_fifty_milliseconds(double loss, double goodput)
    {
        for (var seed = 1; seed <= 3; seed++)
        {
            var run = new BulkRun(100, 50, loss, 1, seed, CongestionControl.Fixed);
            AssertLossCostsLittle(run.Run(2).Mark().Run(4), goodput, seed);
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void One_percent_loss_at_fifty_milliseconds_costs_a_fixed_window_far_less_than_CUBIC(int seed)
    {
        var steady = new BulkRun(100, 50, 0.01, 1, seed, CongestionControl.Fixed).Run(2).Mark().Run(4);
        AssertLossCostsLittle(steady, 0.85, seed);
        Assert.True(steady.GoodputIncludingStart >= 0.7, $"{steady.GoodputIncludingStart:p1} including the start; {steady}");
        if (seed > 1)
            return;

        steady.Run(2);
        var cubic = new BulkRun(100, 50, 0.01, 1, seed).Run(2).Mark().Run(6);
        // Like Reno it has an average window of about 1.2/√p packets at a loss rate p: here 12, while the path holds 520.
        Assert.InRange(cubic.Goodput, 0.01, 0.1);
        Assert.True(steady.Goodput >= 5 * cubic.Goodput, $"{steady}; {cubic}");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(1)]
    [InlineData(20)]
    [InlineData(100)]
    public void Thirty_percent_loss_leaves_a_fixed_window_a_third_of_the_bandwidth(double milliseconds)
    {
        var run = new BulkRun(100, milliseconds, 0.3, 1, 1, CongestionControl.Fixed).Run(6).Mark().Run(6);
        Assert.True(run.Goodput >= 0.33, $"{run}");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(10)]
    [InlineData(20)]
    [InlineData(50)]
    public void A_short_queue_rarely_overflows(double milliseconds)
    {
        for (var seed = 1; seed <= 2; seed++)
        {
            var run = new BulkRun(100, milliseconds, 0, 0.25, seed).Run(1).Mark().Run(5);
            Assert.True(run.Overflow < 0.02, $"seed {seed}: {run}");
            Assert.True(run.Goodput >= 0.85, $"seed {seed}: {run}");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Control_messages_take_at_most_three_round_trips_and_five_milliseconds_beside_bulk()
    {
        for (var seed = 1; seed <= 4; seed++)
        {
            var run = new BulkRun(100, 10, 0, 0.25 * seed, seed).Run(4);
            Assert.True(run.ControlRoundTrip(1) - 5 <= 3 * 10 + 5, $"seed {seed}: {run}");
        }
    }

    private static void AssertAcknowledgementsCover(double packets, BulkRun run) =>
        Assert.True(
            run.DatagramsPerAnswer >= packets && run.DatagramsPerAnswer <= 8.5, $"{run.DatagramsPerAnswer:f2} packets; {run}");

    private static void AssertLossCostsLittle(BulkRun run, double goodput, int seed)
    {
        Assert.True(run.Goodput >= goodput, $"seed {seed}: {run}");
        Assert.True(run.Repair <= 1.15, $"seed {seed}: {run.Repair:f2} times the lost bytes were retransmitted; {run}");
        Assert.True(run.ProbeTimeouts == 0, $"seed {seed}: {run}");
    }
}
