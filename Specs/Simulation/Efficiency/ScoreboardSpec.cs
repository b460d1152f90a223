using ActorUdp.Simulation.Scoring;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>
/// Drawn paths beside TCP, and the scenarios in which a controller can collapse: busy hosts, incast and changing paths.
/// </summary>
[Trait("Category", "Slow")]
public class ScoreboardSpec
{
    [Fact]
    [Trait("Runs", "Audit")]
    public void On_drawn_paths_the_default_controller_does_what_TCP_does_in_its_place() =>
        AssertTargets("in-place-of-tcp", firstSeed: 1_000, seeds: 50);

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("starved")]
    [InlineData("jitter")]
    [InlineData("ack-bunches")]
    [InlineData("incast")]
    [InlineData("gather")]
    [InlineData("pol-senders")]
    [InlineData("tcp-burst")]
    public void The_default_controller_meets_its_targets(string scenario) => AssertTargets(scenario, firstSeed: 0, seeds: 12);

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("alone")]
    [InlineData("gc")]
    [InlineData("route")]
    [InlineData("pol-deep")]
    [InlineData("pol-shallow")]
    [InlineData("pol-slow")]
    [InlineData("pol-lan-senders")]
    public void The_default_controller_meets_its_other_targets(string scenario) =>
        AssertTargets(scenario, firstSeed: 0, seeds: 24);

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(0.1)]
    [InlineData(2)]
    [InlineData(20)]
    public void Beside_TCP_flows_a_node_gets_its_share_and_afterwards_the_link_with_a_short_queue(double rtt)
    {
        // These seeds have quiet hosts, and one or four flows.
        var trials = Array.ConvertAll([0, 6, 12], seed => new Trial(ProtocolSettings.Default.CongestionControl, seed));
        foreach (var trial in trials)
            trial.Link(trial.Draw(64e3, 1e6), rtt).BesideTcp(afterwards: true);

        Assert.InRange(Median(Figure.Share), 0.6, 1.6);
        Assert.InRange(Median(Figure.RateAfterwards), 0.9, 1.01);

        // Up to 4 ms are in flight on purpose if the hosts may be the bottleneck.
        Assert.InRange(Median(Figure.WaitAfterwards), 0, 0.5 * rtt + 5);

        double Median(Figure figure) =>
            trials.Select(trial => trial.Figures.Single(one => one.Figure == figure).Value).Order().ElementAt(1);
    }

    [Theory]
    [InlineData("wakes", 100)]
    [InlineData("recovers", 160)]
    public void A_quiet_connection_is_fast_when_it_wakes_up(string scenario, int firstSeed) =>
        AssertTargets(scenario, firstSeed, seeds: 40);

    private static void AssertTargets(string scenario, int firstSeed, int seeds)
    {
        List<string> remarks = [];
        var oneByOne = new ParallelOptions { MaxDegreeOfParallelism = 1 };
        var control = ProtocolSettings.Default.CongestionControl;
        var scores = Scoreboard.Named(scenario).Run(control, firstSeed, seeds, oneByOne, remarks.Add);
        Assert.All(scores, score => Assert.True(score.Holds, string.Join('\n', [$"{score}", .. remarks])));
    }
}
