using ActorUdp.Simulation.Scoring;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>The scenarios in which a controller can collapse: busy hosts, incast, policers, and paths that change.</summary>
[Trait("Category", "Slow")]
public class ScoreboardSpec
{
    [Theory]
    [InlineData("starved")]
    [InlineData("jitter")]
    [InlineData("ack-bunches")]
    [InlineData("incast")]
    [InlineData("gather")]
    [InlineData("pol-crowd-24")]
    [InlineData("pol-senders")]
    [InlineData("pol-lan-senders")]
    [InlineData("pol-deep-tcp")]
    [InlineData("pol-lan-tcp")]
    [InlineData("pol-fast-tcp")]
    [InlineData("pol-near-tcp")]
    [InlineData("tcp-burst")]
    [InlineData("pol-trickle")]
    [InlineData("pol-jitter")]
    public void The_default_controller_meets_its_targets(string scenario) =>
        Assert.All(
            Scoreboard.Named(scenario).Run(ProtocolSettings.Default.CongestionControl, firstSeed: 0, seeds: 12, jobs: 1),
            score => Assert.True(score.Holds, $"{score}"));

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("crowd-24")]
    [InlineData("crowd-100")]
    [InlineData("pol-crowd-100")]
    public void Many_flows_leave_room_for_TCP(string scenario) => The_default_controller_meets_its_targets(scenario);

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
        Assert.All(
            Scoreboard.Named(scenario).Run(ProtocolSettings.Default.CongestionControl, firstSeed, seeds: 40, jobs: 1),
            score => Assert.True(score.Holds, $"{score}"));
}
